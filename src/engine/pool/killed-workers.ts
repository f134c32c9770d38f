/** Tools such as `time` count the CPU time of a child process only if its parent has waited for its exit. */
import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';

/** A worker that is blocked in the kernel must not hold up the command. */
const EXIT_WAIT_MS_MAX = 1000;

const pendingExits = new Set<Promise<unknown>>();

export function killWorker(child: ChildProcess): void {
  if (!child.kill('SIGKILL')) return;
  const exit = new Promise((resolve) => child.once('exit', resolve));
  pendingExits.add(exit);
  void exit.then(() => pendingExits.delete(exit));
}

export async function waitForKilledWorkers(waitMsMax = EXIT_WAIT_MS_MAX): Promise<void> {
  if (pendingExits.size === 0) return;
  await Promise.race([Promise.all(pendingExits), setTimeout(waitMsMax, undefined, { ref: false })]);
}

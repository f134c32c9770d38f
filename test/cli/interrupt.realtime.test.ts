/** Ctrl-C during a run on real processes leaves none of them behind. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { linuxTest } from '../platform.ts';
import { recorded } from './recorded.ts';
import { User } from './user.ts';

linuxTest('Ctrl-C ends real processes too', async () => {
  const user = new User();
  // The first kill must not come before the interrupt: it might leave no process to look for.
  const running = user.start('test raft --nemesis kill --nemesis-interval 100 --on local -t 500 --no-report');
  await recorded(user);
  expect(processesOf(user)).not.toEqual([]);
  running.kill('SIGINT');
  const { exitCode, stdout } = await running;
  expect(stdout).toMatch(/raft register on local/);
  expect(exitCode).toBe(2);
  expect(processesOf(user)).toEqual([]);
});

/** Processes whose working directory is the user's. */
function processesOf(user: User): string[] {
  return readdirSync('/proc')
    .filter((pid) => /^\d+$/.test(pid))
    .filter((pid) => commandLine(pid).some((word) => word.includes(user.dir)));
}

function commandLine(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(1);
  } catch {
    return [];
  }
}

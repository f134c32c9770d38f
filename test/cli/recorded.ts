/** Lets a test interrupt a command only after its run has started. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { User } from './user.ts';

/** Waits until the run has recorded something, and returns the path of its history. */
export async function recorded(user: User): Promise<string> {
  const runs = path.join(user.dir, 'runs');
  for (;;) {
    const name = existsSync(runs) ? user.runs()[0] : undefined;
    const history = path.join(runs, name ?? '', 'history.jsonl');
    if (name !== undefined && existsSync(history) && readFileSync(history).length > 0) return history;
    await sleep(20);
  }
}

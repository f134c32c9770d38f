/**
 * Shows the race without faultline: `node race.mjs`. In each round, four processes try once to take the same
 * stale lock, and hold it until all have reported. It needs at least two cores.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lock } from 'proper-lockfile';

const ROUNDS = 200;

if (process.send === undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'stale-lock-'));
  const children = Array.from({ length: 4 }, () => fork(fileURLToPath(import.meta.url)));
  const replies = () => Promise.all(children.map(async (child) => (await once(child, 'message'))[0]));
  await replies();
  let violations = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const file = join(directory, String(round));
    mkdirSync(`${file}.lock`);
    utimesSync(`${file}.lock`, 0, 0);
    for (const child of children) child.send(file);
    if ((await replies()).filter((isHolder) => isHolder).length > 1) violations++;
  }
  for (const child of children) child.kill();
  await Promise.all(children.map((child) => once(child, 'exit')));
  rmSync(directory, { recursive: true });
  console.log(`several processes held the lock at once in ${violations} of ${ROUNDS} rounds`);
} else {
  process.on('message', (file) =>
    lock(file, { realpath: false, stale: 600_000 }).then(
      () => process.send(true),
      () => process.send(false),
    ),
  );
  process.send('ready');
}

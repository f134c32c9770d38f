import { spawn } from 'node:child_process';
import { expect, it } from 'vitest';
import { killWorker, waitForKilledWorkers } from './killed-workers.ts';

const HOUR_MS = 3_600_000;

it('waits for the exit of a killed worker, but not for one that had already exited', async () => {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
  killWorker(child);
  await waitForKilledWorkers(HOUR_MS);
  expect(child.signalCode).toBe('SIGKILL');

  killWorker(child);
  await expect(waitForKilledWorkers(HOUR_MS)).resolves.toBeUndefined();
});

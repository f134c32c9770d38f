import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { isAlive, refOf } from '../proc.ts';
import { MARKER_VARIABLE, removeResources } from './resources.ts';

it('marked processes have exited when their removal returns', async () => {
  const marker = randomUUID();
  // A process with much memory is slow to exit.
  const program = 'const kept = Buffer.alloc(2 ** 27, 1); console.log("up"); setInterval(() => kept, 1000)';
  const child = spawn(process.execPath, ['-e', program], {
    env: { ...process.env, [MARKER_VARIABLE]: marker },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child.stdout, 'data');
  const ref = refOf(child.pid);
  expect(removeResources([{ kind: 'marked-processes', marker }])).toEqual([`killed process ${child.pid}`]);
  expect(isAlive(ref)).toBe(false);
});

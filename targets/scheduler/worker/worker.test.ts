import { expect, it } from 'vitest';
import type { Env } from '../../../src/index.ts';
import { ManualEnv } from '../../raft/testing/manual-env.ts';
import type { Message } from '../messages.ts';
import { Worker } from './worker.ts';

it.each([
  [900, 1],
  [1100, 0],
])('a first lease of one second that arrives after %i ms starts %i jobs', (lateMs, running) => {
  const env = new ManualEnv();
  const options = { leaseMs: 1000, leader: () => 'n1', tasks: { wait: () => () => {} } };
  const worker = new Worker(env as unknown as Env<Message>, options);
  worker.start();
  env.advance(lateMs);
  const { nonce } = env.sent[0]!.message as unknown as { nonce: number };
  const start = [{ token: 1, job: 'j', task: 'wait', input: '', failures: 0 }];
  worker.onInstructions({ nonce, registration: 1, index: 1, heartbeatMs: 0, start, stop: [], gone: [] });
  expect(worker.running).toBe(running);
});

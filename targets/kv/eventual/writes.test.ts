import { expect, it } from 'vitest';
import type { ClientFactory } from '../../../src/index.ts';
import { Stage } from '../../shared/testing/stage.ts';
import { Caller, READ } from '../caller.ts';
import kv from '../index.ts';
import type { Message } from '../messages.ts';

/** The value of an operation is W; it gives the status of the reply. */
const writer: ClientFactory<Message> = (env, node) => {
  const caller = new Caller(env, node);
  return {
    invoke: ({ key, value }, done) =>
      caller.ask([{ ...READ, f: 'put', key: String(key), copies: Number(value) }], (outcome) =>
        done({ type: 'ok', value: typeof outcome === 'string' ? outcome : outcome[0]!.status }),
      ),
    onMessage: (from, message) => caller.onMessage(from, message),
    close: () => caller.close(),
  };
};

it.each([
  [2, 3],
  [3, 2],
])('waits for as many copies as a write asks for, after one for %i', async (first, second) => {
  const stage = new Stage({ ...kv, clients: { writer } }, { workload: 'writer' });
  await stage.pass(1000);
  const ask = stage.client('n1');
  expect(await ask('put', 'k', first)).toMatchObject({ value: 'ok' });
  stage.cluster.faults.process.pause(['n3']);
  expect(await ask('put', 'k', second)).toMatchObject({ value: second === 3 ? 'unknown' : 'ok' });
});

import { expect, it, vi } from 'vitest';
import { rejected } from '../requests.ts';
import { Writes } from './produce.ts';

it('rejects a transaction marker while the producer state is being rebuilt', () => {
  const leader = { validate: () => ({ verdict: 'not-ready' }), await: ({ done }) => done({ offset: 0 }) };
  const writes = new Writes({ get: () => ({ leader, log: { end: 0 } }) }, { batchBytes: 1000 });
  const respond = vi.fn();
  writes.mark({ kind: 'mark', partition: 1, producer: { id: 9, epoch: 2 }, commits: true }, 0, respond);
  expect(respond.mock.calls).toEqual([[rejected('busy')]]);
});

import { expect, it } from 'vitest';
import { ProducerStates } from '../storage/producer-states.ts';
import { Fetches } from './fetches.ts';

it('lists an aborted transaction even if the log forgets it during the read', () => {
  const producers = new ProducerStates();
  for (const [baseOffset, kind] of ['transactional', 'abort'].entries())
    producers.apply({ kind, producer: { id: 7, epoch: 0 }, baseOffset, span: 1, sequence: 0, timeMs: 0 });
  const reads = [];
  const log = {
    start: 0,
    end: 2,
    purgeCount: 0,
    producers,
    read: (_from, _limits, done) => reads.push(done),
  };
  const replica = { leader: {}, state: { epoch: 1 }, committed: 2, log };
  const fetches = new Fetches({ monotonic: () => 0 }, undefined, { get: () => replica });
  const replies = [];
  const fetch = { positions: [{ partition: 0, offset: 0 }], isStable: true, bytesMax: 100, seen: null };
  fetches.fetch(fetch, (reply) => replies.push(reply));
  fetches.endTurn();

  // After a truncation, the replay of the producer state starts again at the head of the segment.
  producers.reset(0);
  reads[0](new Uint8Array(1));
  expect(replies[0].partitions[0].aborted).toEqual([{ producer: 7, first: 0, last: 1 }]);
});

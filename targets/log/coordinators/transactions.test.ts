import { afterEach, expect, it, vi } from 'vitest';
import { StateLog } from './state-log.ts';
import { Transactions } from './transactions.ts';

afterEach(() => vi.restoreAllMocks());

it('repeats the reply to a delayed commit, and leaves the next transaction open', () => {
  vi.spyOn(StateLog.prototype, 'isReady', 'get').mockReturnValue(true);
  vi.spyOn(StateLog.prototype, 'write').mockImplementation((records, _, done) => {
    for (const record of records) coordinator.set(record);
    done('written');
  });
  const markers = [];
  const calls = {
    toLeader(_, { partition, producer, commits }, done) {
      markers.push({ partition, epoch: producer.epoch, commits });
      acknowledgements.push(done);
    },
  };
  const acknowledgements = [];
  const acknowledge = () => {
    for (const done of acknowledgements.splice(0)) done({ kind: 'done' });
  };
  const coordinator = new Transactions({ now: () => 0, newProducerId: () => 9 }, {}, calls);
  const replies = [];
  const send = (kind, epoch, fields) =>
    coordinator[kind]({ kind, name: 't', producer: { id: 9, epoch }, ...fields }, (r) => replies.push(r));

  send('claim');
  send('enlist', 1, { partitions: [4] });
  send('end', 1, { commits: true });
  acknowledge();
  send('enlist', 2, { partitions: [5] });
  send('end', 1, { commits: true });
  expect(replies.at(-1)).toEqual({ kind: 'producer', producer: { id: 9, epoch: 2 } });
  acknowledge();
  send('end', 2, { commits: true });

  expect(markers).toEqual([
    { partition: 4, epoch: 2, commits: true },
    { partition: 5, epoch: 3, commits: true },
  ]);
});

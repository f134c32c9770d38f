import { expect, it } from 'vitest';
import { assignOffset, encodeBatch } from '../batch.ts';
import type { Position } from '../requests.ts';
import { Consumer } from './consumer.ts';

/** A broker whose one partition returns one batch per fetch. A null value stands for a commit marker. */
function brokerWith(values: (number | null)[], fetched: number[]) {
  const request = (_: unknown, { positions }: { positions: Position[] }, done: (reply: object) => void) => {
    const { offset } = positions[0]!;
    const value = values[offset];
    fetched.push(offset);
    if (value === undefined) return done({ kind: 'fetched', partitions: [] });
    const origin = { kind: value === null ? 'commit' : 'data', producer: { id: 1, epoch: 0 }, sequence: 0 };
    const records = [{ key: null, value: Uint8Array.of(value ?? 0) }];
    const batches = encodeBatch({ ...origin, timeMs: 0 } as never, records as never);
    assignOffset(batches, { baseOffset: offset, epoch: 1 });
    done({ kind: 'fetched', partitions: [{ partition: 1, aborted: [], batches, seen: 0 }] });
  };
  return { leaderOf: () => () => 1, request } as never;
}

it.each([
  [true, [0, 1, 2, 3, 4, 4, 0]],
  [false, [0, 1, 2, 3, 4, 1, 2, 3, 4, 0]],
])('with skipsScanned %s, polls fetch the offsets %j and miss no record', (skipsScanned, expected) => {
  const [values, fetched]: [(number | null)[], number[]] = [[7, null, null, null], []];
  const consumer = new Consumer(brokerWith(values, fetched), { waitMs: 0, skipsScanned });
  const offsets: number[] = [];
  const poll = (offset: number) =>
    consumer.poll([{ partition: 1, offset }], (polled) => {
      offsets.push(...polled.flatMap(({ records }) => records.map((record) => record.offset)));
    });
  poll(0);
  poll(1);
  values.push(8);
  poll(1);
  poll(0);
  expect({ fetched, offsets }).toEqual({ fetched: expected, offsets: [0, 4, 0] });
});

it('a poll with a small fetch size requests more after a long series of markers', () => {
  const broker = brokerWith([...Array(20).fill(null), 7], []);
  const sizes: number[] = [];
  const request = (to, fetch, done) => {
    sizes.push(fetch.bytesMax);
    broker.request(to, fetch, done);
  };
  const consumer = new Consumer({ ...broker, request }, { waitMs: 0, bytesMax: 50 });
  consumer.poll([{ partition: 1, offset: 0 }], () => {});
  expect(sizes).toEqual([...Array(16).fill(50), ...Array(5).fill(1 << 20)]);
});

import { expect, it } from 'vitest';
import { Reader, Writer } from '../../../src/index.ts';
import { LEAVES, PARTITIONS } from './merkle-tree.ts';
import { ReadAhead } from './read-ahead.ts';
import { eachRecord, RecordView, writeRecord } from './records.ts';
import { Store } from './store.ts';

const STATE = {
  seen: [300, 2],
  siblings: [0, 1].map((node) => ({ node, seq: 2, value: new Uint8Array(9), dependencies: [1, 200] })),
};

/** The records of these keys, and where each ends. */
function recordsOf(keys: readonly string[]): { records: Uint8Array; ends: number[] } {
  const to = new Writer();
  const ends = keys.map((key) => {
    writeRecord(key, STATE, to);
    return to.length;
  });
  return { records: to.bytesCopy(), ends };
}

function storeOf(keys: readonly string[]): Store {
  const store = new Store();
  const { records } = recordsOf(keys);
  const record = new RecordView();
  for (let at = 0; at < records.length; at = record.end) store.set(record.at(records, at), 1);
  return store;
}

const keysOf = (count: number) => Array.from({ length: count }, (_, i) => `k${i}`);

it('steps through a batch by whole records, whether their keys exist or not', () => {
  const keys = keysOf(100);
  const readAhead = new ReadAhead(storeOf(keys.slice(0, 50)), 0);
  const { records, ends } = recordsOf(keys);
  expect(readAhead.records(records, 0)).toBe(ends[63]);
  expect(readAhead.records(records, ends[63]!)).toBe(records.length);
  const requests = keys.map((key) => ({ key }));
  expect([readAhead.requests(requests, 0), readAhead.requests(requests, 64)]).toEqual([64, 100]);
});

it('leaves a malformed record to the merge', () => {
  const { records } = recordsOf(keysOf(3));
  expect(new ReadAhead(new Store(), 0).records(records.subarray(0, -1), 0)).toBe(records.length - 1);
});

it('lists every key of leaves that are large enough to be prefetched', () => {
  const store = new Store();
  const keys = keysOf(80_000).filter((key) => store.partitionOf(key) === PARTITIONS - 1);
  const large = storeOf(keys);
  const to = new Writer();
  for (let leaf = (PARTITIONS - 1) * LEAVES; leaf < PARTITIONS * LEAVES; leaf++) large.writeLeaf(leaf, 0, to);
  const listed: string[] = [];
  eachRecord(new Reader(to.bytesView()), (key) => listed.push(key));
  expect(listed.sort()).toEqual(keys.sort());
});

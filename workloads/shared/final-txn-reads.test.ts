import { describe, expect, it } from 'vitest';
import { clients, type Ending, type Invocation, limit, play, type Workload } from '../../src/index.ts';
import append from '../append.ts';
import predicate from '../predicate.ts';
import rwRegister from '../rw-register.ts';
import { OPTIONS } from '../testing/run-workload.ts';

type MicroOp = readonly [f: string, key: number, value: unknown];

const OK: Ending = { type: 'ok', latencyNs: 1e6 };
const REFUSED: Ending = { type: 'fail', error: 'unavailable', latencyNs: 1e3 };
const isRead = ([f]: MicroOp) => f === 'r' || f === 'rp';

function finalReads(workload: Workload, end: (op: Invocation, slot: { node: string }) => Ending) {
  const options = { ...OPTIONS, maxWritesPerKey: 3 };
  const load = play(clients(limit(200, workload.generator(options))));
  const written = [...load].flatMap(({ value }) => (value as MicroOp[]).filter((each) => !isRead(each)));
  const nodes = ['n1', 'n2', 'n3'];
  const reads = [...play(clients(workload.finalGenerator!(options, load)), { concurrency: 3, nodes, end })];
  return { keys: [...new Set(written.map(([, key]) => key))].sort(), reads };
}

describe.each([append, rwRegister, predicate])('the final reads of $name', (workload) => {
  it('read every written key once, although one node rejects requests and another drops them', () => {
    const { keys, reads } = finalReads(workload, (_, { node }) =>
      node === 'n1' ? OK : node === 'n2' ? REFUSED : null,
    );
    const read = reads.filter(({ type }) => type === 'ok').flatMap(({ value }) => value as MicroOp[]);
    expect(keys.length).toBeGreaterThan(40);
    expect(read.every(isRead)).toBe(true);
    expect(read.map(([, key]) => key).sort()).toEqual(keys);
  });

  it('give up after ten seconds without a success', () => {
    const { reads } = finalReads(workload, () => REFUSED);
    expect(reads.at(-1)!.timeNs / 1e9).toBeCloseTo(10, 0);
  });
});

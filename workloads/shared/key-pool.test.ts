import { describe, expect, it } from 'vitest';
import { clients, KeyedRandom, limit, play, type Workload, type WorkloadOptions } from '../../src/index.ts';
import append from '../append.ts';
import predicate from '../predicate.ts';
import rwRegister from '../rw-register.ts';
import { OPTIONS } from '../testing/run-workload.ts';
import { KeyPool, zipf } from './key-pool.ts';

type MicroOp = readonly [f: string, key: number, value: unknown];

it.each([1, 2, 5, 8, 100])('zipf(%i) yields k with probability proportional to 1/k', (max) => {
  const random = new KeyedRandom(1, 'zipf');
  const samples = 20_000;
  const counts = new Array<number>(max).fill(0);
  for (let i = 0; i < samples; i++) counts[zipf(max, random.at(i)) - 1]!++;
  expect(counts).toHaveLength(max);
  const harmonic = counts.reduce((sum, _, i) => sum + 1 / (i + 1), 0);
  for (const [i, count] of counts.entries()) {
    const expected = samples / (i + 1) / harmonic;
    expect(Math.abs(count - expected), `k = ${i + 1}`).toBeLessThan(4 * Math.sqrt(expected));
  }
});

/** The values written to each key. */
function writesByKey(workload: Workload, options: Partial<WorkloadOptions>): unknown[][] {
  const history = play(clients(limit(3000, workload.generator({ ...OPTIONS, ...options }))));
  const writes: unknown[][] = [];
  for (const { type, value } of history) {
    for (const [f, key, written] of type === 'invoke' ? (value as MicroOp[]) : []) {
      if (['append', 'w', 'i'].includes(f)) writes[key] = [...(writes[key] ?? []), written];
    }
  }
  return writes.filter(Boolean);
}

describe.each([append, rwRegister, predicate])('$name', (workload) => {
  const counts = (options: Partial<WorkloadOptions>) =>
    writesByKey(workload, options).map(({ length }) => length);

  it('retires a key after maxWritesPerKey writes', () => {
    const all = counts({ maxWritesPerKey: 7, keyCount: 4 });
    expect(Math.max(...all)).toBe(7);
    expect(all.filter((count) => count < 7).length).toBeLessThanOrEqual(4);
  });

  it('has many short-lived and a few long-lived keys under zipf, and writes each value once', () => {
    const writes = writesByKey(workload, { keyDist: 'zipf', maxWritesPerKey: 32 });
    const all = writes.map(({ length }) => length);
    // 1 / H(32) is 0.246.
    expect(all.filter((count) => count === 1).length / all.length).toBeCloseTo(0.246, 1);
    expect(Math.max(...all)).toBeGreaterThan(24);
    expect(Math.max(...all)).toBeLessThanOrEqual(32);
    for (const values of writes) expect(new Set(values).size).toBe(values.length);
  });
});

it.each([
  ['uniform', 1],
  ['zipf', 8],
  ['exponential', Math.exp(21 / 8)],
] as const)('under %s the first of eight keys is %d times as likely as the last', (keyDist, ratio) => {
  const pool = KeyPool.of({ ...OPTIONS, keyDist }, { keyCount: 8, keyDist: 'uniform', writeRatio: 1 });
  const random = new KeyedRandom(1, 'keys');
  const indices = Array.from({ length: 20_000 }, (_, i) => pool.pickIndex(random.at(i)));
  const count = (index: number) => indices.filter((each) => each === index).length;
  expect(Math.abs(count(0) / count(7) / ratio - 1)).toBeLessThan(0.15);
  const others = Array.from({ length: 1000 }, (_, i) => pool.pickIndex(random.at(i), 3));
  expect(new Set(others)).toEqual(new Set([0, 1, 2, 4, 5, 6, 7]));
});

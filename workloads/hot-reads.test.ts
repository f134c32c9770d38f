import { expect, it } from 'vitest';
import type { Completion, Invocation, Key } from '../src/index.ts';
import hotReads from './hot-reads.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

/** A one-node cache. With `isShared`, reads are served from an earlier load. */
function cache(isShared: boolean) {
  const copies = new Map<Key, { readonly value: unknown; readonly load: number }>();
  let loads = 0;
  return ({ f, key = 0, value }: Invocation): Completion => {
    const known = copies.get(key);
    if (f === 'write' || known === undefined || !isShared)
      copies.set(key, { value: f === 'write' ? value : (known?.value ?? null), load: ++loads });
    return { type: 'ok', value: f === 'write' ? value : { node: 'n1', ...copies.get(key) } };
  };
}

/** All threads read concurrently. */
const HIGH_RATE = { ...OPTIONS, gapNs: 20_000 };

it('passes a cache whose readers share a load', () => {
  expect(checkHistory(hotReads, runAgainst(hotReads, cache(true), HIGH_RATE)).valid).toBe(true);
});

it('finds a cache that loads for each reader', () => {
  const { valid, results } = checkHistory(hotReads, runAgainst(hotReads, cache(false), HIGH_RATE));
  expect(valid).toBe(false);
  expect(results['shared-loads']!.anomalies[0]!.type).toBe('stampede');
});

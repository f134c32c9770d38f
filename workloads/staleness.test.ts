import { expect, it } from 'vitest';
import { type Completion, type Invocation, type Key, NS_PER_MS } from '../src/index.ts';
import staleness from './staleness.ts';
import { checkHistory, finalReadKeys, OPTIONS, runAgainst } from './testing/run-workload.ts';

const GAP_NS = 5 * NS_PER_MS;

/** Registers that return values from some time ago. */
function registers(behindMs: number) {
  const writes = new Map<Key, { readonly atNs: number; readonly value: unknown }[]>();
  return ({ f, key = 0, value }: Invocation, _process: number, timeNs: number): Completion => {
    const known = writes.get(key) ?? [];
    if (f === 'write') writes.set(key, [...known, { atNs: timeNs, value }]);
    const shown = known.findLast(({ atNs }) => atNs <= timeNs - behindMs * NS_PER_MS);
    return { type: 'ok', value: f === 'write' ? value : (shown?.value ?? null) };
  };
}

it.each([0, 900])('passes registers that lag by %i ms', (behindMs) => {
  const history = runAgainst(staleness, registers(behindMs), { ...OPTIONS, gapNs: GAP_NS });
  expect(checkHistory(staleness, history).valid).toBe(true);
});

it('finds registers that lag by more than a read allows', () => {
  const history = runAgainst(staleness, registers(1500), { ...OPTIONS, gapNs: GAP_NS });
  const { valid, results } = checkHistory(staleness, history);
  expect(valid).toBe(false);
  expect(results.staleness!.anomalies[0]!.type).toBe('stale-read');
});

it('reads every key on every thread at the end', () => {
  const keys = finalReadKeys(staleness);
  expect([...keys.values()]).toEqual(Array.from({ length: OPTIONS.concurrency }, () => [0, 1, 2, 3, 4]));
});

import { expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import sequence from './sequence.ts';
import { insertionIndexOf } from './shared/sequence-positions.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

/** One list for all replicas. In the faulty variant, every second reader sees it reversed. */
function lists(isTurned = false) {
  const byKey = new Map<unknown, unknown[]>();
  let reads = 0;
  return ({ f, key, value }: Invocation, process: number): Completion => {
    const list = byKey.get(key) ?? [];
    byKey.set(key, list);
    const replica = `n${1 + (process % OPTIONS.nodeCount)}`;
    if (f === 'add') list.splice(insertionIndexOf(Number(value)), 0, value);
    if (f === 'remove' && list.includes(value)) list.splice(list.indexOf(value), 1);
    if (f !== 'read') return { type: 'ok', value: { replica } };
    const shown = isTurned && ++reads % 2 === 0 ? list.toReversed() : list.slice();
    return { type: 'ok', value: { value: shown, replica } };
  };
}

it('passes lists that all replicas see in the same order', () => {
  const { valid, results } = checkHistory(sequence, runAgainst(sequence, lists()));
  expect(valid).toBe(true);
  expect(results['list-order']!.summary).toMatch(/one order agrees with all$/);
});

it('finds replicas that disagree on the order', () => {
  const { valid, results } = checkHistory(sequence, runAgainst(sequence, lists(true)));
  expect(valid).toBe(false);
  expect(results['list-order']!.anomalies[0]!.type).toBe('order-cycle');
});

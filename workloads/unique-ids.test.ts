import { expect, it } from 'vitest';
import { checkHistory, runAgainst } from './testing/run-workload.ts';
import uniqueIds from './unique-ids.ts';

/** Ids made of a node name and a counter; the node occasionally loses its counter. */
function ids(forgets: boolean) {
  let count = 0;
  let next = 0;
  return () => {
    if (forgets && ++count % 500 === 0) next = Math.max(0, next - 20);
    return { type: 'ok', value: `n1-${next++}` } as const;
  };
}

it('passes unique ids', () => {
  expect(checkHistory(uniqueIds, runAgainst(uniqueIds, ids(false))).valid).toBe(true);
});

it('finds a generator that restarts its sequence', () => {
  const { valid, results } = checkHistory(uniqueIds, runAgainst(uniqueIds, ids(true)));
  expect(valid).toBe(false);
  expect(results['unique-ids']!.anomalies[0]!.type).toBe('duplicate-id');
});

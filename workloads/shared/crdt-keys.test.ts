import { expect, it } from 'vitest';
import crdt from '../crdt.ts';
import { OPTIONS, runAgainst } from '../testing/run-workload.ts';

it.each([true, false])('counters keep their keys and have small amounts: %s', (smallCounters) => {
  const options = { ...OPTIONS, keyCount: 2, opCount: 200, smallCounters };
  const history = runAgainst(
    crdt,
    ({ f }) => (f === 'read' ? { type: 'ok', value: 0 } : { type: 'info', error: 'timeout' }),
    options,
  );
  const updates = [...history].filter(({ type, f }) => type === 'invoke' && f !== 'read');
  expect(new Set(updates.map(({ key }) => key)).size === 2).toBe(smallCounters);
  expect(updates.every(({ value }) => value <= 5)).toBe(smallCounters);
});

import { expect, it } from 'vitest';
import { chooseCut, faultValue } from '../../../nemeses/partition/shapes.ts';
import { faultsOf, History } from '../../../src/index.ts';
import { faultSummaries } from '../../../src/text/faults.ts';
import { victimsText } from './bands.ts';

it.each([
  ['bridge', 3, 'n1 n3', 'n1 ↔ n3'],
  ['bridge', 5, 'n1 n2 n4 n5', 'n1, n2, n4, n5 (bridged by n3)'],
  ['one', 3, 'n1', 'n1'],
])('the shape %s of %i nodes is said to hit %s', (shape, length, onConsole, inReport) => {
  const nodes = Array.from({ length }, (_, i) => ({ id: `n${i + 1}`, state: 'up' }));
  const value = faultValue(chooseCut(shape, { cluster: { nodes }, random: { shuffle: (all) => all } }));
  const op = { process: 'nemesis', f: 'cut', timeNs: 0 };
  const history = History.of([
    { ...op, type: 'invoke', value },
    { ...op, type: 'info', value: { ...value, effect: { count: 1 } } },
  ]);
  const faults = faultsOf(history, [{ name: 'partition', faults: [{ begin: 'cut', end: 'heal' }] }]);
  expect(faultSummaries(faults)[0].text).toBe(`1 fault took effect; on ${onConsole}`);
  expect(victimsText(faults[0])).toBe(inReport);
});

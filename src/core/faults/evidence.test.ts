import { expect, test } from 'vitest';
import { evidenceTotals } from './evidence.ts';

test('counts are summed, times take the maximum, and other values are omitted', () => {
  const faults = [
    { evidence: { packetsDropped: 3, killed: ['n1', 'n2'], pids: [7, 8], driftRatio: 0.01 } },
    { evidence: { packetsDropped: 4, 'start.started': ['n1'], offsetsMs: { n1: 5, n2: -900 } } },
    { evidence: { offsetsMs: { n1: 20 }, offsetsBeforeMs: { n1: 1e6 }, isRight: true, stallMs: 12 } },
  ];
  expect(evidenceTotals(faults)).toEqual([
    { what: 'packets dropped', value: 7, unit: '' },
    { what: 'killed', value: 2, unit: '' },
    { what: 'started', value: 1, unit: '' },
    { what: 'offsets up to', value: 900, unit: 'ms' },
    { what: 'stall up to', value: 12, unit: 'ms' },
  ]);
});

test("a clock's skews at the injection and at the heal give one maximum", () => {
  const evidence = { skewsMs: { n1: 0 }, 'reset.lastSkewsMs': { n1: -9748 } };
  expect(evidenceTotals([{ evidence }])).toEqual([{ what: 'skews up to', value: 9748, unit: 'ms' }]);
});

test('says what a late crash is', () => {
  const totals = evidenceTotals([{ evidence: { crashed: ['n1'], crashedLate: ['n2'] } }]);
  expect(totals.map(({ what }) => what)).toEqual(['crashed', 'crashed when the fault ended']);
});

test('a restart that waited for a dependency is described in words', () => {
  const evidence = { 'start.heldForDependencies': ['api'], awaitedDependencies: ['db'] };
  expect(evidenceTotals([{ evidence }])).toEqual([
    { what: 'nodes whose restart had to wait for a dependency:', value: 1, unit: '' },
  ]);
});

import { expect, it } from 'vitest';
import { TRAITS } from '../../../src/core/verdict/anomaly-traits.ts';
import { showsBug } from './finding.ts';

it.each([
  ['log', 'overdue', true],
  ['linearizable', 'inconsistent', true],
  ['set', 'lost', true],
  ['node-exits', 'exit', false],
  ['availability', 'outage', false],
  ['assertions', 'assertion', false],
])('for a bug that log catches, an anomaly of %s (%s) counts: %s', (checker, traits, expected) => {
  expect(showsBug([{ checker, type: 'any', ...TRAITS[traits] }], 'log')).toBe(expected);
});

/** The first screen of a failure of each checker of data says what was expected and what was observed. */
import { expect, it } from 'vitest';
import { expectFirstScreen } from '../testing/first-screen.ts';
import { type ExhibitName, exhibit } from '../testing/gallery.ts';

it.each<[ExhibitName, string, string]>([
  ['stale-read', '2 or 9', '1'],
  ['lost-write', '2', '1'],
  ['transaction-cycle', 'contains 20', 'lacks 20 (0 elements in all)'],
  ['two-orders', '3', '2'],
  ['register-cycle', '1 or a later value', 'null'],
  ['phantom-skew', 'contains 10', 'lacks 10 (0 elements in all)'],
  ['long-fork', 'key 1 only together with key 0', 'key 1 without key 0'],
  ['causal-violation', '59 or a later value', '57'],
  ['session-violation', '59 or a later value', '57'],
  [
    'too-stale',
    'a value within the staleness bound of 100 ms',
    '1, which 2 had replaced: 300 ms and 1 version behind',
  ],
  ['divergence', 'contains 2', 'lacks 2 (2 elements in all)'],
  ['list-reordered', '1 before 2', '2 before 1'],
  ['sibling-lost', 'contains 1', 'lacks 1 (1 element in all)'],
  ['final-read-lacks', 'contains 2', 'lacks 2 (1 element in all)'],
  ['lost-element', 'contains 2', 'lacks 2 (2 elements in all)'],
  ['queue-lost', 'contains 2', 'lacks 2'],
  ['queue-overtaken', '1 before 2', '2 while 1 was still in the queue'],
  ['wrong-total', '80', '77'],
  ['counter-too-low', '5', '2'],
  ['counter-goes-back', 'at least 4', '3'],
  ['id-twice', 'an id other than 5, which op 0 returned', '5'],
])('%s: expected %s, observed %s', async (name, expected, observed) => {
  expect(await expectFirstScreen(exhibit(name))).toEqual({ expected, observed });
});

import { expect, it } from 'vitest';
import { lostCopiesCause } from './followed-original.ts';

const diagnosis = { stage: 'durable', defect: 'missing' };

function causeWithHolders(count) {
  const lanes = ['n1', 'n2', 'n3'].map((node, i) => ({
    node,
    held: i < count ? [{ state: 'written' }] : [],
  }));
  const conclusion = ['n1 lost a write.', 'The read lacks it.'];
  return { conclusion, diagnosis, copies: { lanes, faults: [] } };
}

it.each([
  [3, 1, ['n1 lost a write.']],
  [3, 3, undefined],
  [1, 1, undefined],
])('with %i copies and %i nodes after shrinking, quotes of the same cause: %j', (copies, nodes, expected) => {
  expect(lostCopiesCause(causeWithHolders(copies), { diagnosis }, [], nodes)).toEqual(expected);
});

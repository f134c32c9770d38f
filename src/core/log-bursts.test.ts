import { expect, it } from 'vitest';
import { startsOfBursts } from './log-bursts.ts';

const LINES = [
  ['n1', 0, 'peer down'],
  ['n1', 5000, 'demoted'],
  ['n2', 5001, 'full sync'],
  ['n1', 5002, 'flushing'],
  ['n1', 5003, 'rewriting'],
  ['n1', 5900, 'renamed'],
];
const shown = (count) =>
  startsOfBursts(LINES, count, ([node, atMs]) => ({ node, atMs })).map((line) => line[2]);

it('keeps the first lines of the bursts of each node, and prefers later bursts', () => {
  expect(shown(4)).toEqual(['peer down', 'demoted', 'full sync', 'flushing']);
  expect(shown(2)).toEqual(['demoted', 'full sync']);
  expect([shown(-1).length, shown(9).length]).toEqual([0, 6]);
});

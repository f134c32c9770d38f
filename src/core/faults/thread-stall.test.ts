import { expect, it } from 'vitest';
import { leastTriedSites, matchesSite } from './thread-stall.ts';

const site = (id, calls, onlyDuring = [], tries = {}) => ({ id, calls, onlyDuring, tries });

it('orders call sites by their tries, then by maintenance and rarity', () => {
  const sites = [
    site('tried', 3, ['compact'], { 'before delay': 1, 'after delay': 1 }),
    site('frequent', 4000),
    site('rare', 3, [], { 'after delay': 5 }),
    site('of-task', 3, ['compact']),
  ];
  const ordered = leastTriedSites(sites, 'before delay', () => 0);
  expect(ordered.map(({ id }) => id)).toEqual(['of-task', 'rare', 'frequent', 'tried']);
});

it('matches a call site by its id, or by a whole name on its stack', () => {
  const sync = { id: 's0000001', frames: ['syscall.Fsync', 'example.org/wal.(*Log).sync'] };
  const patterns = ['*', 's0000001', 'sync', '(*Log).sync', 'wal.(*Log).sync', 'ync', 'Log', 's0000002'];
  expect(patterns.filter((each) => matchesSite(each, sync))).toEqual(patterns.slice(0, 5));
});

import { expect, it } from 'vitest';
import { migration } from './migration.ts';
import { contextOf, historyOf, type Told } from './testing/history.ts';

const COMPLETE = {
  wanted: { size: 1 },
  said: { isReady: true },
  members: [],
  volumes: [],
  migrations: [[2, true]],
};
/** One increment is over when the scan begins, another one is under way. */
const BEFORE: readonly Told[] = [
  { process: 0, f: 'increment', value: 7, fromMs: 0, toMs: 1 },
  { process: 0, f: 'observe', gave: COMPLETE, fromMs: 2, toMs: 3 },
  { process: 1, f: 'increment', value: 7, fromMs: 4, toMs: 20 },
];

it.each([
  [2, [[7, 1]], []],
  [3, [[7, 2]], []],
  [2, [[7, 4]], ['wrong-count']],
  [2, [[7, 1.5]], ['wrong-count']],
  [2, [], ['wrong-count']],
  [2, [[7, null]], ['half-migrated']],
  [1, [[7, 1]], ['version-gone']],
])('a reader of version %i finds %j: %j', (version, rows, types) => {
  const scan = { process: 2, f: 'scan', gave: { version, rows }, fromMs: 10, toMs: 11 };
  const { valid, anomalies } = migration().check(historyOf([...BEFORE, scan]), contextOf({}));
  expect(anomalies.map(({ type }) => type)).toEqual(types);
  expect(valid).toBe(types.length === 0);
});

it('says nothing where nothing was migrated', () => {
  expect(migration().check(historyOf(BEFORE), contextOf({})).valid).toBe('unknown');
});

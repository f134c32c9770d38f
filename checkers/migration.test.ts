import { expect, it } from 'vitest';
import { isUntested } from '../src/core/verdict/examined.ts';
import { migration } from './migration.ts';
import { contextOf, historyOf, type OpSpec } from './testing/history.ts';

const COMPLETE = {
  wanted: { size: 1 },
  said: { isReady: true },
  members: [],
  volumes: [],
  migrations: [[2, true]],
};
/** One increment has completed when the scan starts, and another is pending. */
const BEFORE: readonly OpSpec[] = [
  { process: 0, f: 'increment', value: 7, fromMs: 0, toMs: 1 },
  { process: 0, f: 'observe', output: COMPLETE, fromMs: 2, toMs: 3 },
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
  const scan = { process: 2, f: 'scan', output: { version, rows }, fromMs: 10, toMs: 11 };
  const { valid, anomalies } = migration().check(historyOf([...BEFORE, scan]), contextOf({}));
  expect(anomalies.map(({ type }) => type)).toEqual(types);
  expect(valid).toBe(types.length === 0);
});

it('is unknown when nothing was migrated', () => {
  expect(migration().check(historyOf(BEFORE), contextOf({})).valid).toBe('unknown');
});

it('leaves a run without a migration to other seeds, unless no scan has succeeded', () => {
  const scan = { process: 0, f: 'scan', output: { version: 0, rows: [] }, fromMs: 0, toMs: 1 };
  const results = [[scan], []].map((ops) => migration().check(historyOf(ops), contextOf({})));
  expect(results.map(({ valid }) => valid)).toEqual(['unknown', 'unknown']);
  expect(results.map(isUntested)).toEqual([true, false]);
});

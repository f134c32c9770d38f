import { expect, it } from 'vitest';
import { migration } from '../../checkers/migration.ts';
import { contextOf, historyOf } from '../../checkers/testing/history.ts';
import { unlessWrittenAfterBackup } from './final-backup.ts';

const BACK_UP = { process: 1, f: 'back-up', fromMs: 10, toMs: 20 };
const REBUILD = { process: 1, f: 'rebuild', fromMs: 30, toMs: 40 };
const EMPTY_SCAN = { process: 1, f: 'scan', output: { version: 1, rows: [] }, fromMs: 50, toMs: 60 };

it.each([
  ['before the backup is an anomaly', 9, [BACK_UP, REBUILD], false],
  ['during the backup proves nothing', 11, [BACK_UP, REBUILD], 'unknown'],
  ['after the backup proves nothing', 25, [BACK_UP, REBUILD], 'unknown'],
  ['after the backup is an anomaly without a rebuild', 25, [BACK_UP], false],
])('a lost write that ends %s', (_, toMs, steps, valid) => {
  const history = historyOf([
    { process: 0, f: 'increment', value: 7, fromMs: 0, toMs },
    ...steps,
    EMPTY_SCAN,
  ]);
  expect(unlessWrittenAfterBackup(migration(), 'increment').check(history, contextOf()).valid).toBe(valid);
});

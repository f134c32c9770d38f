/**
 * A table of counters whose column is given another name and another unit again and again, while it is read
 * and written, and while an operator changes the database itself: see `shared/operated.ts`.
 */
import { migration as migrationChecker } from '../checkers/migration.ts';
import type { Context, Invocation, Workload } from '../src/index.ts';
import { operated, untilDone } from './shared/operated.ts';

const ROWS = 12;
const MIGRATE_RATIO = 0.05;
const SCAN_RATIO = 0.5;

const SCAN: Invocation = { f: 'scan', value: null };

function next({ random }: Context): Invocation {
  if (random.chance(MIGRATE_RATIO)) return { f: 'migrate', value: null };
  return random.chance(SCAN_RATIO) ? SCAN : { f: 'increment', value: random.int(ROWS) };
}

const migration: Workload = operated({
  name: 'migration',
  summary: 'the schema of a table changes once for each migration, and no reader or writer notices',
  operations: [
    {
      f: 'migrate',
      takes: 'null',
      gives: 'the version that the table is to have',
      doc: 'Asks for the next migration. It is ok when that is written down, and may fail while others are open.',
    },
    {
      f: 'increment',
      takes: 'a whole number, the row',
      gives: 'the same',
      doc: 'Adds one to the count of the row.',
    },
    {
      f: 'scan',
      takes: 'null',
      gives: '{version, rows: [[row, count], …]}',
      doc: 'Reads all rows as a reader of some version does. A count is null where its column is missing.',
    },
  ],
  generator: () => next,
  finalGenerator: () => untilDone(SCAN),
  checkers: () => [migrationChecker()],
});

export default migration;

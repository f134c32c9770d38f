/** A service with a native database stays within its budget of simulated work. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { isInstalled } from '../installed.ts';
import { CAN_TRACE } from '../tracer.ts';
import { runWithin } from './work.ts';

const TARGET = fileURLToPath(new URL('../../examples/postgres-service/target.yaml', import.meta.url));
const canRun = CAN_TRACE && isInstalled('/usr/lib/postgresql/*/bin/postgres');
const suffix = canRun ? '' : ': NOT TESTED, needs PostgreSQL and a C compiler on Linux x86-64';

it.runIf(canRun)(`a test of a service with PostgreSQL${suffix}`, { timeout: 600_000 }, async () => {
  // The margin is wider here, because the counts depend on the installed version of PostgreSQL.
  const budget = { boots: 1, events: 4000, systemCalls: 6000 };
  const test = `test ${TARGET} --on sim -t 1 --seed 1 --set rowLock=on --no-report`;
  expect(await runWithin(new InProcessUser(), test, budget)).toMatchObject({ valid: true });
});

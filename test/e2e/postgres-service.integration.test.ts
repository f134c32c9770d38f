/** The example of docs/guides/a-service-with-its-database.md, on a real PostgreSQL in the simulator. */

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { expectTrueConclusion } from '../../reports/testing/conclusion/true-conclusion.ts';
import { Catalog } from '../../src/catalog.ts';
import { observe, stepsOfReplay } from '../../src/engine/explain/observed-replay.ts';
import { conclusionOf } from '../../src/rca/conclusion/conclusion.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { runStepLines } from '../../src/text/explain/steps.ts';
import { InProcessUser } from '../cli/in-process.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const VERSIONS = '/usr/lib/postgresql';
const TARGET = path.join(ROOT, 'examples/postgres-service/target.yaml');
const NAME = 'a service on PostgreSQL loses an update, which the steps show as SQL, unless it locks the row';

const canRun =
  process.arch === 'x64' &&
  existsSync(path.join(ROOT, 'dist/src/runtimes/native/tracer/tracer.node')) &&
  existsSync(VERSIONS) &&
  readdirSync(VERSIONS).some((version) => existsSync(path.join(VERSIONS, version, 'bin/postgres')));
const name = canRun ? NAME : `${NAME}: NOT TESTED, needs PostgreSQL and a C compiler on Linux x86-64`;

it.runIf(canRun)(name, { timeout: 600_000 }, async () => {
  const catalog = new Catalog();
  const replayWith = async (rowLock) => {
    const input = { target: TARGET, on: 'sim', timeLimitS: 1, seed: 1, settings: { rowLock } };
    const failure = { checker: 'counter', type: 'read-too-low' };
    const scenario = await resolveScenario(input, catalog);
    return observe({ scenario, failure }, catalog, { hasActions: true });
  };

  const replay = await replayWith('off');
  expect(replay.anomaly?.type).toBe('read-too-low');
  const run = stepsOfReplay(replay, ['db-1', 'api-1']);
  const text = runStepLines(run).join('\n');
  expect(text).toMatch(/api-1 → db-1 +\[\d+\] UPDATE accounts .* \[-?\d+, \d\].*server\.mjs:\d+ deposit/);
  const marked = run.steps.filter(({ isWitness }) => isWitness).map(({ title }) => title);
  expect(marked.join('\n')).toMatch(/^write PostgreSQL's write-ahead log pg\/pg_wal\/\w+ \(\d+ bytes\)/m);
  expect(run.steps.filter(({ title, notes }) => /bytes\)/.test(title) && /not synced/.test(notes))).toEqual(
    [],
  );
  expect(text).not.toMatch(/db-1 +(read|log:) /);
  const input = { ...replay, logs: replay.lines, nodes: ['db-1', 'api-1'] };
  const conclusion = conclusionOf(input);
  expectTrueConclusion(conclusion, input);
  expect(conclusion.join(' ')).toMatch(
    /^An update was lost.* got (\d+) from `SELECT .*server\.mjs:29.* got \1 .*`UPDATE .*server\.mjs:31/,
  );

  const user = new InProcessUser();
  const fixed = await user.runJson(`test ${TARGET} --on sim --time-limit 1 --seed 1 --set rowLock=on`);
  expect(fixed).toMatchObject({ valid: true });
  const { stderr } = await user.run(`debug latest --node db-1 --module ${TARGET}`);
  expect(stderr).toContain('no debugger can attach to a native program (db-1)');
});

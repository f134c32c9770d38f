/** A user's nemesis awaits the system and runs commands on its nodes, alike on every deployment. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { scratchDirectory } from '../setup/scratch.ts';

const FIXTURES = path.join(import.meta.dirname, '../fixtures');
export const COMMANDS = path.join(FIXTURES, 'nemeses/commands.mjs');
const KILLED = { exitCode: null, stdout: '' };

/** The file of a nemesis that makes one call of this function's source. */
export function nemesisFile(inject, fields = {}) {
  const file = path.join(scratchDirectory('faultline-nemesis-'), 'nemesis.mjs');
  const once = JSON.stringify(path.join(FIXTURES, 'nemeses/once.mjs'));
  const imports = `import net from 'node:net'; import { once } from ${once};`;
  writeFileSync(file, `${imports} export default once(${inject}, ${JSON.stringify(fields)});`);
  return file;
}

export async function runNemesis(nemesis, input = {}) {
  const catalog = new Catalog();
  const target = path.join(FIXTURES, 'nemeses/target.ts');
  // On a real deployment, a slow response must not be an outage.
  const checkerOptions = { 'availability.boundMs': 60_000 };
  const defaults = { target, on: 'sim', seed: 1, rate: 20, timeLimitS: 1, recoveryS: 0.5, checkerOptions };
  const scenario = await resolveScenario({ ...defaults, nemeses: [nemesis], ...input }, catalog);
  const logs = [];
  const recorder = { dir: scratchDirectory('faultline-run-'), op() {}, log: (line) => logs.push(line) };
  const outcome = await run({ scenario, catalog, recorder });
  const injected = [...outcome.history].find(({ f, type }) => f === 'inject' && type === 'info');
  const replay = () => run({ scenario, catalog, plan: planOfRun(outcome, scenario) });
  return { ...outcome, logs, seen: injected?.value.effect?.evidence, replay };
}

/** What `fixtures/nemeses/commands.mjs` sees everywhere. */
export const COMMAND_RESULTS = {
  output: { exitCode: 3, stdout: 'out\n', stderr: 'err\n' },
  missing: { exitCode: 127, stdout: '', stderr: expect.stringContaining('no-such-program') },
  overdue: KILLED,
  daemon: { exitCode: 0 },
  paused: KILLED,
  resumed: { exitCode: 0, stdout: 'ran\n' },
  killed: KILLED,
};

export function commandTest(on) {
  it('a nemesis runs commands on a node that is up, paused or down', async () => {
    const { seen, logs, results, trace, replay } = await runNemesis(COMMANDS, { on });
    expect(seen).toMatchObject({ ...COMMAND_RESULTS, down: { exitCode: 0, stdout: 'saved\n' } });
    expect(results.filter(({ valid }) => valid === false)).toEqual([]);
    expect(logs.filter(({ text }) => /^(out|err|ran)$/.test(text))).toEqual([]);
    if (trace !== undefined) expect((await replay()).trace.hash).toBe(trace.hash);
  });
}

/** A server syncs its file and its new data directory, but not the parent of that directory. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { expectTrueConclusion } from '../../reports/testing/conclusion/true-conclusion.ts';
import { conclusionOf } from '../../src/rca/conclusion/conclusion.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';
import { catalog, observe, stepsOfReplay } from './gateway-store.ts';

const SERVER = tutorial
  .synced()
  .replace('existsSync,', 'existsSync, mkdirSync,')
  .replaceAll("'registers.", "'data/registers.")
  .replace("const directory = openSync('.',", "mkdirSync('data', { recursive: true });\n$&")
  .replace("openSync('.',", "openSync('data',");
const OPS = [
  { thread: 0, timeNs: 0.1e9, f: 'write', key: 0, value: 7 },
  { thread: -1, timeNs: 0.2e9, f: 'cut-power', value: { nodes: ['n1'] } },
  { thread: -1, timeNs: 0.3e9, f: 'restore-power', value: { nodes: ['n1'] } },
  // The first read meets the broken connection.
  { thread: 0, timeNs: 0.6e9, f: 'read', key: 0, value: null },
  { thread: 0, timeNs: 0.7e9, f: 'read', key: 0, value: null },
];
/** A power failure may keep an unsynced name. */
const SEEDS_MAX = 20;

/** `stored` replaces fields of the resolved scenario. */
async function lostWrite(options, stored = {}) {
  const { dir } = new InProcessUser({ 'server.mjs': SERVER, 'my-server.ts': tutorial.target() });
  const input = { target: path.join(dir, 'my-server.ts'), on: 'sim', nemeses: ['power'], concurrency: 1 };
  const failure = { checker: 'linearizable', type: 'nonlinearizable' };
  for (let seed = 0; seed < SEEDS_MAX; seed++) {
    const scenario = { ...(await resolveScenario({ ...input, ...options, seed }, catalog)), ...stored };
    const reproduction = { scenario, plan: { version: 1, ops: OPS }, failure };
    const replay = await observe(reproduction, catalog, { hasActions: true });
    if (replay.valid === false) return replay;
  }
  return undefined;
}

it('the steps and the conclusion blame the parent, and not the directory that was synced', async () => {
  const replay = await lostWrite({ testsFirstStart: true });
  const losses = stepsOfReplay(replay, ['n1']).steps.filter(({ kind }) => kind === 'loss');
  expect(losses.map(({ title }) => title)).toEqual([
    'loses the file data/registers.json: the parent of the directory data was not synced',
  ]);
  const input = { ...replay, logs: replay.lines, nodes: ['n1'] };
  const conclusion = conclusionOf(input);
  expectTrueConclusion(conclusion, input);
  expect(conclusion[1]).toContain('because the parent of the new directory data was not synced');
});

it('the directory is durable by default, because the first start has created it', async () => {
  expect(await lostWrite({})).toBeUndefined();
});

it('a reproduction of a release without that sync still loses the directory', async () => {
  expect(await lostWrite({}, { testsFirstStart: undefined })).toMatchObject({ valid: false });
});

it('--test-first-start is stored, and is part of the command that reproduces the run', async () => {
  const user = new InProcessUser({ 'server.mjs': SERVER, 'my-server.ts': tutorial.target() });
  await user.run('test ./my-server.ts --on sim -t 0.2 --test-first-start --no-report');
  const { scenario } = readRun(path.join(user.dir, 'runs/latest'));
  expect(reproduceCommand(scenario)).toContain('--test-first-start');
});

/** A seed that needs a longer recovery period gets it within its first run. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { quietContext } from '../../src/engine/context.ts';
import { runRecorded } from '../../src/engine/seeds/recorded-seed.ts';
import { runSeed } from '../../src/engine/seeds/seed.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { parseRecoveryPeriod } from '../../src/run/resolve/earlier-recoveries.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly } from '../tiers.ts';

const catalog = new Catalog();
const target = fileURLToPath(new URL('../fixtures/slow-ledger.ts', import.meta.url));
/** With this interval, the recovery periods are 10, 20 and 30 s. */
const LOAD = {
  target,
  nemeses: ['pause'],
  nemesisIntervalS: 8,
  timeLimitS: 8,
  rate: 4,
  concurrency: 2,
  seed: 1,
};

async function soaked(settings, given = {}, options = {}) {
  const scenario = await resolveScenario({ ...LOAD, settings, ...given }, catalog);
  const seen = { boot: 0, read: 0 };
  const count = (event) => seen[event]++;
  subscribe('slow-ledger', count);
  const result = await runSeed(
    { scenario, isRecoveryOpen: true },
    { catalog, storesFailure: true, ...options },
  ).finally(() => unsubscribe('slow-ledger', count));
  return { ...result, seen };
}

const withoutProgram = (command) => command.replace(/.*?faultline /, '');

it.each([
  [{}, true, 10, 1],
  [{ downS: 15 }, true, 20, 1],
  [{ downS: 25 }, true, 30, 1],
  [{ downS: 999 }, false, 30, 60],
  [{ hiddenS: 15 }, true, 20, 2],
  [{ downS: 15, hiddenS: 25 }, true, 30, 2],
  [{ hiddenS: 999 }, false, 30, 3],
  [{ hiddenS: 15, invents: true }, false, 10, 1],
])(
  '%j is %s after one boot, %i s of recovery and %i reads, and replays',
  async (settings, valid, recoveryS, read) => {
    const result = await soaked(settings);
    expect(result).toMatchObject({ valid, scenario: { recoveryS }, seen: { boot: 1, read } });
    expect(result.slowestRecovery !== undefined).toBe(valid && recoveryS > 10);
    const { scenario, traceHash } = result;
    const again = await run({ scenario, catalog });
    const planned = await run({ scenario, catalog, plan: planOfRun(again, scenario) });
    for (const each of [again, planned]) expect([each.valid, each.trace.hash]).toEqual([valid, traceHash]);
  },
);

it('does not extend a run that has missed a declared bound', async () => {
  const result = await soaked({ downS: 15 }, { recoverWithinS: 3 });
  expect(result).toMatchObject({ valid: false, scenario: { recoveryS: 10 }, seen: { boot: 1 } });
});

it('runs the seed again if an added checker would see the earlier reads', async () => {
  const result = await soaked({ hiddenS: 15 }, { extraCheckers: ['client-errors'] });
  expect(result).toMatchObject({ valid: true, seen: { boot: 2, read: 2 } });
});

it.each([
  ['deadline', 'anomaly'],
  ['signal', 'unconfirmed'],
])('a %s during an extension drops no failure', async (by, code) => {
  const stop = new AbortController();
  const options = { [by]: stop.signal, onProvisional: () => stop.abort() };
  const { causes, reproduce, seen } = await soaked({ downS: 999 }, {}, options);
  expect([causes[0].code, seen.boot]).toEqual([code, 1]);
  expect(reproduce).toContain('--recovery 30');
});

it('a signal during the extension of a recorded seed leaves its outage unconfirmed', async () => {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'extended-'));
  onTestFinished(() => rmSync(runsDir, { recursive: true }));
  const stop = new AbortController();
  const context = quietContext(stop.signal, (note) => note.includes('within 20 s') && stop.abort());
  const scenario = await resolveScenario({ ...LOAD, settings: { downS: 25 } }, catalog);
  const { result } = await runRecorded({ spec: { scenario, isRecoveryOpen: true } }, { runsDir }, context);
  expect(result).toMatchObject({ valid: 'unknown', causes: [{ code: 'unconfirmed' }], anomalies: [] });
  expect(result.reasons[0]).toContain('no successful response');
  expect(result.reproduce).toContain('--recovery 30');
});

nightly(() => {
  it('one command reproduces an extended run, which can be checked and shrunk', async () => {
    const { reproduce, traceHash } = await soaked({ downS: 15, hiddenS: 999 }, { recoveryRate: 2 });
    expect(reproduce).toContain('--recovery 30 --recovery-rate 2 --earlier-recovery 10@2,20@2+reads');
    const user = new InProcessUser({});
    expect(await user.runJson(`${withoutProgram(reproduce)} --no-report`)).toMatchObject({
      valid: false,
      traceHash,
    });
    const { reasons } = await user.runJson(`check latest --no-report --module ${target}`);
    expect(reasons).toEqual([expect.stringMatching(/^exactly-once/)]);
    const { file } = await user.runJson(`shrink latest --module ${target}`);
    const { stdout } = await user.run(`test ${file} --module ${target} --no-report`);
    expect(stdout).toContain('lost-effect');
  });
});

it('names excused data with a command that fails', async () => {
  const { slowestRecovery: slow } = await soaked({ hiddenS: 25 });
  expect(slow).toMatchObject({ durationMs: 20_000, isLowerBound: true });
  const { exitCode } = await new InProcessUser({}).run(`${withoutProgram(slow.reproduce)} --no-report`);
  expect([exitCode, slow.reproduce]).toEqual([1, expect.stringContaining('--earlier-recovery 10+reads')]);
});

it.each([
  ['soon', {}, 'takes periods such as'],
  ['20', {}, 'up to the 10 s of --recovery'],
  ['5@x', {}, 'takes rates from'],
  ['5+reads', { target: 'raft', workload: 'register' }, 'cannot repeat the final reads of register'],
  ['5', { on: 'local' }, 'works only in the simulator'],
  ['5', { nemeses: [] }, 'needs faults'],
])('rejects --earlier-recovery %s with %j', async (text, given, message) => {
  const resolve = async () =>
    resolveScenario({ ...LOAD, ...given, earlierRecoveries: [parseRecoveryPeriod(text)] }, catalog);
  await expect(resolve()).rejects.toThrow(message);
});

/** Verdicts of real runs on a busy machine. The simulator poses as `local`, so no real time passes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Catalog } from '../catalog.ts';
import { FaultlineError } from '../core/errors.ts';
import { startLimitS } from '../deployments/linux/start-timeout.ts';
import { quietContext } from '../engine/context.ts';
import { recheck } from '../engine/recheck.ts';
import { recordedRun } from '../engine/recorded-run.ts';
import { readRun } from '../store/stored-run.ts';
import { resolveScenario } from './resolve.ts';

const SCENARIO = {
  target: 'raft',
  on: 'local',
  nodes: 1,
  rate: 10,
  timeLimitS: 6,
  recoveryS: 2,
  opTimeoutS: 0.5,
};

/** `alter` may change each cluster. Also checks that the stored run gets the same verdict again. */
async function storedRun(input, alter) {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'busy-'));
  // Outside a repository, storing a run does not start git.
  const cwd = process.cwd();
  process.chdir(runsDir);
  onTestFinished(() => {
    process.chdir(cwd);
    rmSync(runsDir, { recursive: true, force: true });
  });
  const catalog = new Catalog();
  const find = catalog.find.bind(catalog);
  catalog.find = async (kind, name) => {
    if (kind !== 'deployment') return find(kind, name);
    const { plugin, file } = await find(kind, 'sim');
    const start = async (spec) => {
      const cluster = await plugin.start(spec);
      alter(cluster, spec);
      return cluster;
    };
    return { file, plugin: { ...plugin, name, deterministic: name === 'sim', start } };
  };
  const scenario = await resolveScenario({ ...SCENARIO, ...input }, catalog);
  const { dir } = await recordedRun({ scenario, runsDir, report: false }, { ...quietContext(), catalog });
  const stored = readRun(dir);
  expect((await recheck(stored, catalog)).causes).toEqual(stored.result.causes);
  return stored.result;
}

/** The requests that are invoked at the selected times, in seconds, get no response. */
const silent = (isSilentAt) => (cluster) => {
  const open = cluster.client.bind(cluster);
  cluster.client = (process, node) => {
    const client = open(process, node);
    return {
      invoke: (op, done) => isSilentAt(cluster.time.nowNs() / 1e9) || client.invoke(op, done),
      close: () => client.close(),
    };
  };
};

const timesOut = (cluster, spec) => {
  cluster.ready = () => {
    throw new FaultlineError('start-timeout', `node n1 did not start within ${startLimitS(spec)} s`);
  };
};

it.each([
  ['never responded', { nemeses: ['kill'] }, () => true],
  ['never responded', { recoveryS: 60 }, () => true],
  ['responded too late', {}, (s) => s < 3],
])('a real system that %s is unknown, with advice: %j', async (what, input, isSilentAt) => {
  const { valid, causes } = await storedRun(input, silent(isSilentAt));
  expect(valid).toBe('unknown');
  expect(causes[0].code).toBe('no-response');
  expect(causes[0].message).toMatch(new RegExp(`${what}, with no fault injected.*--rate.*--recovery`));
});

it.each([
  ['never responds in the simulator', { on: 'sim' }, () => true],
  ['stops responding', {}, (s) => s > 2],
  ['stops responding after a slow start', { timeLimitS: 9 }, (s) => s < 3 || s > 5],
  ['does not recover from a fault', { nemeses: ['kill'], nemesisIntervalS: 1 }, (s) => s > 2],
])('a system that %s is invalid', async (_, input, isSilentAt) => {
  const { valid, causes } = await storedRun(input, silent(isSilentAt));
  expect(valid).toBe(false);
  expect(causes[0]).toMatchObject({ code: 'anomaly', subject: 'availability' });
});

/** Pretends that the machine has starved the run between these seconds. */
const starved = (fromS, untilS, alter) => (cluster) => {
  cluster.evidence = () => ({ stored: { starved: [{ fromNs: fromS * 1e9, untilNs: untilS * 1e9 }] } });
  alter?.(cluster);
};
const stalls = silent((s) => s > 2);
const endsUnhealthy = (cluster) => {
  cluster.health = async () => [{ node: 'n1', probe: 'port', problem: 'does not accept connections' }];
};
const KILLS = { nemeses: ['kill'], nemesisIntervalS: 1 };

it.each([
  ['stops responding', {}, stalls],
  ['does not recover from a fault', KILLS, stalls],
  ['is unhealthy at the end', KILLS, endsUnhealthy],
])('a starved system that %s is unknown', async (_, input, alter) => {
  const { valid, reasons } = await storedRun(input, starved(3, 60, alter));
  expect(valid).toBe('unknown');
  expect(reasons[0]).toMatch(/other programs starved the run of CPU for \d+% of the time from/);
});

it.each([
  ['before the outage', 0, 2],
  ['only at the start of the outage', 2, 3.5],
])('starvation %s is no excuse', async (_, fromS, untilS) => {
  expect((await storedRun({}, starved(fromS, untilS, stalls))).valid).toBe(false);
});

it('starvation leaves a crash and a wrong result invalid, and a correct run valid', async () => {
  const crashes = (cluster) =>
    Object.defineProperty(cluster, 'exits', { value: [{ node: 'n1', timeNs: 1e9, reason: 'exit code 1' }] });
  const misreads = (cluster) => {
    cluster.client = () => ({
      invoke: ({ f, value }, done) => done({ type: 'ok', value: f === 'read' ? 99 : value }),
      close() {},
    });
  };
  const verdicts = [];
  for (const alter of [crashes, misreads, undefined])
    verdicts.push((await storedRun({ rate: 50 }, starved(0, 60, alter))).valid);
  expect(verdicts).toEqual([false, false, true]);
});

it('a node that exceeds --start-timeout gives an unknown verdict, which is stored', async () => {
  const { valid, reasons, reproduce } = await storedRun({ startTimeoutS: 7 }, timesOut);
  expect(valid).toBe('unknown');
  expect(reasons).toEqual([
    'node n1 did not start within 7 s; if the machine is busy, raise --start-timeout',
  ]);
  expect(reproduce).toContain('--start-timeout 7');
});

it('a node that crashes while another is slow to start is a failure', async () => {
  const { valid, causes } = await storedRun({}, (cluster, spec) => {
    timesOut(cluster, spec);
    Object.defineProperty(cluster, 'exits', { value: [{ node: 'n2', timeNs: 0, reason: 'exit code 1' }] });
  });
  expect(valid).toBe(false);
  expect(causes[0].subject).toBe('node-exits');
});

it("--start-timeout replaces a target's limit, and leaves a simulated scenario as it is", async () => {
  expect([startLimitS({ startTimeoutS: 7 }, 9), startLimitS({}, 9), startLimitS({})]).toEqual([7, 9, 60]);
  const simulated = { ...SCENARIO, on: 'sim' };
  expect(await resolveScenario({ ...simulated, startTimeoutS: 7 })).toEqual(await resolveScenario(simulated));
  await expect(resolveScenario({ ...simulated, startTimeoutS: 0 })).rejects.toThrow(
    /--start-timeout must be/,
  );
});

it('a node that crashes during its first start is a failure, and not an error of the harness', async () => {
  const { valid, causes } = await storedRun({}, (cluster) => {
    cluster.ready = () => {
      throw new FaultlineError('node-died', 'node n1 ended while it was starting (exit code 1)');
    };
    Object.defineProperty(cluster, 'exits', { value: [{ node: 'n1', timeNs: 0, reason: 'exit code 1' }] });
  });
  expect(valid).toBe(false);
  expect(causes[0].subject).toBe('node-exits');
});

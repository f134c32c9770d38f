/** The load and the outages of real runs. The simulator poses as `local`, so no real time passes. */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import { FaultlineError } from '../core/errors.ts';
import { scenarioOf } from '../engine/seeds/seed.ts';
import { CellSearches } from '../engine/suite/cell-searches.ts';
import { run } from '../run.ts';
import { FittedRate } from './fitted-rate.ts';
import { reproduceCommand } from './reproduce.ts';
import { resolveScenario } from './resolve.ts';

const RAFT = { target: 'raft', on: 'local', nodes: 1 };

async function realRun(input, clusterFields = {}) {
  const catalog = new Catalog();
  const find = catalog.find.bind(catalog);
  catalog.find = async (kind, name) => {
    if (kind !== 'deployment') return find(kind, name);
    const { plugin, file } = await find(kind, 'sim');
    const start = async (spec) => Object.assign(await plugin.start(spec), clusterFields);
    return { file, plugin: { ...plugin, name, deterministic: false, defaultRate: 400, start } };
  };
  return run({ scenario: await resolveScenario({ ...RAFT, ...input }, catalog), catalog });
}

describe('the fitted rate', () => {
  it.each([
    [{}, true],
    [{ rate: 5000 }, false],
    [{ rate: 5000, fitsRate: true }, true],
    [{ rate: 5000, fitsRate: true, on: 'sim' }, false],
  ])('applies to %j: %s', async (input, expected) => {
    const scenario = await resolveScenario({ ...RAFT, ...input });
    expect(reproduceCommand(scenario).includes('--fit-rate')).toBe(expected);
  });

  it('settles near the capacity of the machine, and follows it', () => {
    let [capacity, timeNs] = [0, 0];
    const rate = new FittedRate(10_000, () => rate.current > capacity);
    const settledAt = (given) => {
      capacity = given;
      for (const endNs = timeNs + 20e9; timeNs < endNs; timeNs += 1e9 / Math.min(capacity, rate.current))
        rate.onInvocation(timeNs);
      return rate.current;
    };
    expect(Math.abs(settledAt(1000) - 1000)).toBeLessThanOrEqual(251);
    expect(settledAt(10)).toBe(200);
    expect(settledAt(20_000)).toBe(10_000);
  });

  it("lowers the default load of a saturated machine, and not the user's", async () => {
    const load = { timeLimitS: 5, concurrency: 20 };
    const fitted = await realRun(load, { isSaturated: true });
    const given = await realRun({ ...load, rate: 400 }, { isSaturated: true });
    expect(fitted.evidence.fittedRate).toBeLessThan(300);
    expect(given.evidence.fittedRate).toBeUndefined();
    expect(fitted.history.length).toBeLessThan(0.75 * given.history.length);
  });
});

it.each([
  [['kill'], 1],
  [['kill', 'pause'], 1],
])(
  '%j at an interval of %d s leaves the system up for most of the run',
  async (nemeses, nemesisIntervalS) => {
    const load = { rate: 15, timeLimitS: 60, recoveryS: 3, opTimeoutS: 1 };
    const { history, faults } = await realRun({ ...load, nemeses, nemesisIntervalS });
    let [downS, servedS] = [0, 0];
    for (let i = 0; i < history.length; i++) {
      if (!history.isClient(i) || history.typeAt(i) !== 'ok') continue;
      const nowS = history.timeNsAt(i) / 1e9;
      if (nowS - servedS > 0.7) downS += nowS - servedS;
      servedS = nowS;
    }
    expect(downS).toBeLessThan(load.timeLimitS / 2);
    expect(faults.at(-1).atMs).toBeGreaterThan(30_000);
  },
);

it('a real cell of a suite follows recipes, unless it fixes its faults and its load', async () => {
  const catalog = new Catalog();
  const specs = async (given) => {
    const work = { input: { ...RAFT, nodes: 3, ...given }, firstSeed: 0 };
    const searches = await CellSearches.of([{ id: 'cell', work, seeds: 4 }], catalog);
    return [0, 1, 2, 3].map((place) => searches.specOf({ cell: 'cell', place, work }));
  };
  const scenarios = await Promise.all((await specs({})).map((spec) => scenarioOf(spec, catalog)));
  expect(scenarios.map(({ pace }) => pace)).toContain('adaptive');
  expect(scenarios.filter(({ triggers }) => triggers !== undefined)).toEqual([]);
  const fixed = await specs({ nemeses: ['kill'], nemesisIntervalS: 3, rate: 100 });
  expect(fixed.map(({ open }) => open)).toEqual(Array(4).fill('sampled'));
});

it('a real cell replaces a seed whose sampled faults the machines lack, once', async () => {
  const work = { input: { ...RAFT, on: 'docker' }, firstSeed: 0 };
  const searches = await CellSearches.of([{ id: 'cell', work, seeds: 4 }], new Catalog());
  const unit = { cell: 'cell', place: 1, work };
  expect(searches.specOf(unit).open.lacking).toBeUndefined();
  const errors = ['no-image', 'no-packet-queue', 'no-packet-queue'].map(
    (code) => new FaultlineError(code, ''),
  );
  expect(errors.map((error) => searches.replace(unit, error))).toEqual([false, true, false]);
  expect(searches.specOf(unit)).toMatchObject({
    seed: 1,
    open: { lacking: expect.arrayContaining(['net.reset']) },
  });
});

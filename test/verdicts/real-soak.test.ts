/** Soaks on real deployments. Where seeds run, the simulator poses as `docker`, so no real time passes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { provenanceFacts } from '../../reports/html/views/facts.ts';
import { Catalog } from '../../src/catalog.ts';
import { soakInput } from '../../src/cli/options/bug-hints.ts';
import { Options } from '../../src/cli/options/option.ts';
import { FaultlineError } from '../../src/core/errors.ts';
import { quietContext } from '../../src/engine/context.ts';
import { recheck } from '../../src/engine/recheck.ts';
import { variationsOf } from '../../src/engine/scout/variations.ts';
import { operatorFacts } from '../../src/engine/search/operator-recipes.ts';
import { realDeployment, unmetNeeds } from '../../src/engine/search/real-deployment.ts';
import { recipeName } from '../../src/engine/search/recipe-name.ts';
import { RECIPES } from '../../src/engine/search/recipes.ts';
import { OrderedSearch, Search } from '../../src/engine/search/search.ts';
import { scenarioOf } from '../../src/engine/seeds/seed.ts';
import { soak } from '../../src/engine/soak.ts';
import { transfer } from '../../src/engine/transfer.ts';
import { assemble } from '../../src/run/assemble.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { Painter } from '../../src/text/painter.ts';
import { findingLines } from '../../src/text/run.ts';
import { runJson } from '../../src/text/run-json.ts';
import { searchLines } from '../../src/text/search.ts';
import { soakJson, soakLines } from '../../src/text/soak.ts';
import { ManualClock } from '../inline-workers.ts';

/** Each deployment keeps its capabilities. `alter` may change each cluster. */
function posingCatalog(alter = (_cluster) => {}) {
  const catalog = new Catalog();
  const find = catalog.find.bind(catalog);
  const start = async (spec) => {
    const cluster = await (await find('deployment', 'sim')).plugin.start(spec);
    Object.defineProperty(cluster, 'trace', { value: undefined });
    alter(cluster);
    return cluster;
  };
  const available = () => ({ available: true });
  catalog.find = async (kind, name) => {
    const found = await find(kind, name);
    if (kind !== 'deployment') return found;
    const without = { whyNotServer: undefined, overlapObstacle: undefined };
    return { ...found, plugin: { ...found.plugin, start, available, ...without } };
  };
  return catalog;
}

const LOST = Symbol('no response');
/** `reply` may answer a request in place of the system. */
const intercepted = (reply) => (cluster) => {
  const open = cluster.client.bind(cluster);
  cluster.client = (process, node) => {
    const client = open(process, node);
    return {
      invoke(op, done) {
        const completion = reply(op, cluster.time.nowNs() / 1e9);
        if (completion === LOST) return;
        return completion ? done(completion) : client.invoke(op, done);
      },
      close: () => client.close(),
    };
  };
};
const downBetween = (fromS, untilS) =>
  intercepted((_, atS) => atS > fromS && atS < untilS && { type: 'fail', error: 'unavailable' });

const RAFT = { target: 'raft', on: 'docker', nodes: 1, nemeses: ['kill'], rate: 10, timeLimitS: 10 };

/** `work` gets a directory for its runs. */
function inRunsDir(work) {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'real-soak-'));
  // Outside a repository, storing a run does not start git.
  const cwd = process.cwd();
  process.chdir(runsDir);
  onTestFinished(() => rmSync(runsDir, { recursive: true, force: true }));
  return work(runsDir).finally(() => process.chdir(cwd));
}

function oneSeed(input, alter?, firstSeed = 0, { clock, observer, ...more } = {}) {
  const given = Object.entries({ ...RAFT, ...input }).filter(([, value]) => value !== undefined);
  const request = { input: Object.fromEntries(given), open: 'sampled', firstSeed, seeds: 1, ...more };
  const context = {
    ...quietContext(),
    catalog: posingCatalog(alter),
    ...(clock && { clock }),
    ...(observer && { observer }),
  };
  return inRunsDir((runsDir) => soak({ ...request, recording: { runsDir, report: false } }, context));
}

describe('recipes', () => {
  const catalog = posingCatalog();
  const [one, two] = [['n1'], ['n2']];
  const facts = { calls: [['n1', 'n2']], replicas: one, dependencies: two, stores: two, workers: one };

  it.each(['local', 'docker'])('each recipe whose needs %s meets can run there', async (on) => {
    const input = { target: 'etcd', on };
    const real = await realDeployment(input, catalog);
    const possible = RECIPES.filter((recipe) => unmetNeeds(recipe, input, real).length === 0);
    expect(possible.length).toBeGreaterThan(10);
    const known = { ...facts, ...operatorFacts((await catalog.target('etcd')).plugin, 3), rareCalls: [] };
    for (const { name } of possible)
      for (const turn of [0, 1]) {
        const open = { recipe: name, count: turn, turn, misses: 0, facts: known };
        const scenario = await scenarioOf({ input, open, seed: turn }, catalog);
        expect(scenario.triggers).toBeUndefined();
        await assemble(scenario, catalog);
      }
  });

  it("a real seed and its variations keep to their workload's rate, unless the user gives one", async () => {
    const open = { recipe: 'random-faults', count: 0, turn: 0, misses: 0 };
    const input = { target: 'scheduler', workload: 'jobs', on: 'docker' };
    const sampled = (more) => scenarioOf({ input: { ...input, ...more }, open, seed: 0 }, catalog);
    const scenario = await sampled({});
    expect([scenario.rate, (await sampled({ rate: 300 })).rate]).toEqual([50, 300]);
    const limits = { input, target: (await catalog.target('scheduler')).plugin, realRateMax: 50 };
    expect(variationsOf(scenario, limits, { pick: ([first]) => first }).filter(({ rate }) => rate)).toEqual(
      [],
    );
  });

  function chosen(real, wallMs = (_recipe) => 1000) {
    const search = new Search({ target: 'any' }, { kind: 'server', nodeCount: 3 }, 0, Infinity, real);
    return Array.from({ length: 100 }, (_, seed) => {
      const spec = search.next(seed);
      const result = { valid: true, scenario: { nemeses: [] }, counts: { ok: 1 } };
      search.learn(spec, { result, wallMs: wallMs(recipeName(spec)) });
      return recipeName(spec);
    });
  }

  it('a seed does not wait for the seeds in flight, each of which can be replaced', () => {
    const real = { capabilities: [], overlaps: true };
    const search = new OrderedSearch(new Search({ target: 'any' }, { kind: 'env' }, 0, 20, real));
    const jobs = search.jobs(0, 20);
    const inFlight = Array.from({ length: 20 }, () => jobs.next().value);
    for (const seed of [19, 3]) {
      expect(search.replace(inFlight[seed], ['net.steps'])).toBe(true);
      expect(jobs.next().value.spec).toMatchObject({ seed, open: { lacking: ['net.steps'] } });
    }
  });

  it('a capability alone adds its recipes', () => {
    expect(chosen({ capabilities: [] })).not.toContain('racing-steps');
    expect(chosen({ capabilities: ['net.steps'] })).toContain('racing-steps');
  });

  it('no seed uses a capability that the machines have turned out to lack', async () => {
    const input = { target: 'etcd', on: 'docker' };
    const real = await realDeployment(input, catalog);
    const search = new Search(input, (await catalog.target('etcd')).plugin, 0, Infinity, real);
    search.leaveOut(['net.steps', 'net.reset']);
    for (let seed = 0; seed < 30; seed++)
      expect((await scenarioOf(search.next(seed), catalog)).nemeses.join()).not.toMatch(/step|reset/);
    expect(search.summary.omitted).toContainEqual({ name: 'racing-steps', needs: ['net.steps'] });
  });

  it.each([
    [undefined, 2],
    [['kill'], 1],
  ])('with the nemeses %j, a seed whose machine lacks NFQUEUE gets %i starts', async (nemeses, expected) => {
    let startCount = 0;
    const fail = (cluster) => {
      startCount++;
      cluster.ready = () => Promise.reject(new FaultlineError('no-packet-queue', 'no NFQUEUE'));
    };
    await expect(oneSeed({ nemeses }, fail)).rejects.toThrow('no NFQUEUE');
    expect(startCount).toBe(expected);
  });

  it('a recipe that takes long gets few seeds, and none if it would overrun the budget', () => {
    const count = (names) => names.filter((name) => name === 'very-long-faults').length;
    expect(count(chosen({ capabilities: [] }))).toBeGreaterThan(5);
    expect(count(chosen({ capabilities: [] }, (name) => (name === 'very-long-faults' ? 1e6 : 1000)))).toBe(1);
    expect(count(chosen({ capabilities: [], budget: { leftMs: 60_000 } }))).toBe(0);
  });

  it('a soak draws the settings that the simulator would, and names what it leaves out', async () => {
    const settings = { reads: 'round' };
    const soaked = await oneSeed({ settings });
    const values = (scenario) => Object.values(scenario.settings).map(({ value }) => value);
    const [{ scenario, reproduce }] = soaked.results;
    expect(values(scenario)).toEqual(values(await resolveScenario({ target: 'raft', settings })));
    expect(scenario).toMatchObject(RAFT);
    expect(reproduce).toMatch(/--set reads=round,\w+=/);
    expect(searchLines(soaked).at(-1)).toContain('left out on this deployment: branch (no simulator)');
  });

  it.each([
    ['sim', ['power', 'crash-point'], 'random', []],
    ['docker', ['power'], 'guided', [expect.stringContaining('the nemesis "crash-point"')]],
    ['local', undefined, 'guided', [expect.stringContaining('the nemesis "power"')]],
  ])('on %s, a planted bug keeps the nemeses %j', async (on, nemeses, search, expectedNotes) => {
    const given = Object.entries({ target: 'cache', bug: 'flush-unsynced', on });
    const options = new Options(given.map(([name, text]) => [name, { text, where: name }]));
    const notes = [];
    const hinted = await soakInput(options, catalog, (text) => notes.push(text));
    expect([hinted.input.nemeses, hinted.search, notes]).toEqual([nemeses, search, expectedNotes]);
  });
});

describe('recovery', () => {
  const LONG = { nemesisIntervalS: 8 };

  it.each([
    ['ends soon after the system responds', {}, 0, true],
    ['is whole in some seeds', {}, 1, false],
    ['is whole if the final reads cannot be repeated', { workload: 'queue' }, 0, false],
    ['ends soon if the final reads lack nothing', { workload: 'set' }, 0, true],
    ['is whole if the user has given it', { recoveryS: 10 }, 0, false],
  ])('%s', async (_, input, seed, isShort) => {
    const { valid, results } = await oneSeed({ ...LONG, ...input }, undefined, seed);
    expect([valid, results[0].durationMs < 20_000]).toEqual([true, isShort]);
  });

  it('is not extended for the operations that a slow system has in flight', async () => {
    // The system responds once a second, to all requests at once.
    const inBatches = (cluster) => {
      const open = cluster.client.bind(cluster);
      const wakeAt = cluster.time.wakeAt.bind(cluster.time);
      const held = [];
      cluster.client = (process, node) => {
        const client = open(process, node);
        const invoke = (op, done) => client.invoke(op, (completion) => held.push(() => done(completion)));
        return { invoke, close: () => client.close() };
      };
      cluster.time.wakeAt = (timeNs, wake) => {
        const batchNs = (Math.floor(cluster.time.nowNs() / 1e9) + 1) * 1e9;
        if (timeNs < batchNs) return wakeAt(timeNs, wake);
        wakeAt(batchNs, () => {
          for (const respond of held.splice(0)) respond();
          wake();
        });
      };
    };
    const input = { ...LONG, timeLimitS: 10.9, concurrency: '30', opTimeoutS: 3 };
    const { valid, results } = await oneSeed(input, inBatches, 1);
    expect([valid, results[0].scenario.recoveryS]).toEqual([true, 10]);
  });

  it('continues after long faults, and the stored run gets the same verdict again', async () => {
    const { valid, results, runs } = await oneSeed(LONG, downBetween(9, 24));
    expect([valid, results[0].scenario.recoveryS]).toEqual([true, 20]);
    expect(results[0].slowestRecovery).toBeDefined();
    expect((await recheck(readRun(runs.get(0).dir), new Catalog())).valid).toBe(true);
  });

  it('fails if the longest period does not help', async () => {
    const { valid, results } = await oneSeed(LONG, downBetween(9, Infinity));
    expect([valid, results[0].scenario.recoveryS]).toEqual([false, 30]);
  });

  it.each([
    [2, 'long', false, 2],
    [1, 'long', 'unknown', 2],
    [1, 'short', false, 1],
    [1, 'stretched', false, 1],
  ])(
    'a message that %i runs with %s faults lose makes the seed %s',
    async (lossyRuns, length, ...expected) => {
      // An interval of 7.9 s justifies no longer period, although some of its faults last over 10 s.
      const faults = {
        long: { nemesisIntervalS: 30, timeLimitS: 150 },
        short: LONG,
        stretched: { nemesisIntervalS: 7.9, timeLimitS: 150 },
      }[length];
      let runCount = 0;
      const lose = intercepted(({ f }, atS) => f === 'enqueue' && atS < 2 && { type: 'ok' });
      const alter = (cluster) => ++runCount <= lossyRuns && lose(cluster);
      const { valid } = await oneSeed({ ...faults, workload: 'queue' }, alter);
      expect([valid, runCount]).toEqual(expected);
    },
  );
});

describe('overload', () => {
  const LOAD = { rate: 30, fitsRate: true, concurrency: '30', opTimeoutS: 1, nemesisIntervalS: 8 };

  /** From 9 s on, each request waits for all earlier ones, even for those whose clients have left. */
  function slowDisk(requestsPerS) {
    let freeS = 0;
    return intercepted((_, atS) => {
      if (atS < 9) return;
      freeS = Math.max(freeS, atS) + 1 / requestsPerS;
      return freeS - atS > LOAD.opTimeoutS && LOST;
    });
  }

  it.each([
    ['is no outage at a fitted rate', LOAD, 8, true],
    ['is an outage at a rate that the user has given', { ...LOAD, fitsRate: false }, 8, false],
    ['does not excuse a system that is stuck', LOAD, 0, false],
  ])('%s', async (_, input, requestsPerS, expected) => {
    const { valid, reasons } = await oneSeed(input, slowDisk(requestsPerS));
    expect(valid, reasons[0]).toBe(expected);
  });

  it.each([
    [14, true],
    [Infinity, false],
  ])('a stall of %d s that begins with the final reads is valid: %s', async (stallS, expected) => {
    let untilS: number | undefined;
    const stall = intercepted(({ f }, atS) => {
      if (f === 'effects') untilS ??= atS + stallS;
      return atS < (untilS ?? 0) && LOST;
    });
    const input = { workload: 'effects', nemesisIntervalS: 8, opTimeoutS: 1 };
    expect((await oneSeed(input, stall)).valid).toBe(expected);
  });
});

it.each([
  ['recovery period', 1, 3, 15_000],
  ['final reads', 15, 17, 25_000],
])('a run that has failed before its %s ends there', async (skipped, fromS, untilS, endMsMax) => {
  const input = { workload: 'set', nemesisIntervalS: 8, extraCheckers: ['stats'] };
  const misread = intercepted(
    ({ f }, atS) => f === 'read' && atS > fromS && atS < untilS && { type: 'ok', value: [-1] },
  );
  const [failed, passed] = [await oneSeed(input, misread), await oneSeed(input)];
  expect([failed.valid, passed.valid]).toEqual([false, true]);
  expect(failed.failure.result.evidence.incomplete).toContain(`skipped its ${skipped}`);
  expect(failed.failure.result.durationMs).toBeLessThan(endMsMax);
});

it.each([
  ['waits while reads are stale', 25, 30],
  ['waits for one period without a stale read', 9, 20],
  ['does not wait if no read was stale', 0, 10],
])('a failed run that lacks data %s', async (_, staleUntilS, recoveryS) => {
  // Element 0 is lost after 3 s. Until `staleUntilS`, reads also lack the latest 2 s of later adds.
  const addedAtS = new Map();
  const splitBrain = intercepted(({ f, value }, atS) => {
    if (f === 'add') {
      if (!addedAtS.has(value)) addedAtS.set(value, atS);
      return { type: 'ok', value };
    }
    const isHidden = ([element, sinceS]) =>
      element === 0 ? atS > 3 : atS < staleUntilS && sinceS > 5 && atS - sinceS < 2;
    return { type: 'ok', value: [...addedAtS].filter((each) => !isHidden(each)).map(([each]) => each) };
  });
  const { failure } = await oneSeed({ workload: 'set', nemesisIntervalS: 8, rate: 50 }, splitBrain);
  const lost = failure.result.results.flatMap(({ anomalies }) => anomalies).filter((a) => a.type === 'lost');
  expect(new Set(lost.map(({ detail }) => detail.element))).toEqual(new Set([0]));
  expect(failure.result.scenario.recoveryS).toBe(recoveryS);
});

it('a system that is still down after the longest period gets no final reads', async () => {
  const { valid, failure } = await oneSeed(
    { target: 'log', workload: 'log', nodes: 3 },
    downBetween(5, Infinity),
  );
  expect([valid, failure.result.scenario.recoveryS]).toEqual([false, 30]);
  expect(failure.result.durationMs).toBeLessThan(60_000);
});

describe('the budget', () => {
  const CRDT = { target: 'crdt', workload: 'crdt', nodes: 3, nemeses: ['pause'], timeLimitS: undefined };

  /** The clock of the budget follows the virtual time of the only cluster. */
  async function timedSoak(input, budgetMs, reply = () => undefined) {
    const [clock, notes] = [new ManualClock(), []];
    const alter = intercepted((op, atS) => {
      clock.advance(Math.max(0, 1000 * atS - clock.nowMs()));
      return reply(op, atS);
    });
    const observer = { ...quietContext().observer, note: (text) => notes.push(text) };
    const result = await oneSeed(input, alter, 0, { clock, observer, budgetMs, roundsPerSeed: 'fitted' });
    return { ...result, notes, endMs: clock.nowMs() };
  }

  it('has room for long final reads, which replace most of the recovery period', async () => {
    const { valid, results, endMs, notes } = await timedSoak(CRDT, 60_000);
    expect([valid, results[0].scenario.shortRecovery, notes]).toEqual([true, true, []]);
    expect(results[0].rounds.length).toBeGreaterThan(2);
    expect(endMs).toBeLessThan(60_000);
  });

  it('states a limit for a seed that overruns it, which then reaches its verdict', async () => {
    const down = (_, atS) => atS > 5 && { type: 'fail', error: 'unavailable' };
    const { valid, notes } = await timedSoak({}, 20_000, down);
    expect(valid).toBe(false);
    expect(
      notes.filter((text) => /the budget is spent.* 30 s after.* within 3\d\d s/.test(text)),
    ).toHaveLength(1);
  });

  it('stops final reads at that limit, and the soak is unknown', async () => {
    let open = 1e6;
    const backlog = ({ f }) =>
      f === 'ledger' && { type: 'ok', value: { open: open--, jobs: [], leases: [], charged: {} } };
    const { valid, endMs } = await timedSoak(
      { target: 'scheduler', workload: 'jobs', nodes: 3 },
      20_000,
      backlog,
    );
    expect(valid).toBe('unknown');
    expect(endMs).toBeLessThan(400_000);
  });
});

it.each([
  [3, true],
  [Infinity, 'unknown'],
])('a member that takes %d attempts to rejoin makes the seed %s', async (attemptCount, expected) => {
  const slowJoin = (cluster) => {
    let [attempts, isAway] = [0, false];
    const leave = () => {
      isAway = true;
      return { count: 1, evidence: {} };
    };
    const join = () => {
      if (cluster.time.nowNs() > 10e9 && ++attempts >= attemptCount) isAway = false;
      return { count: 0, evidence: {}, ...(isAway && { error: 'timeout' }) };
    };
    Object.assign(cluster.faults.members, { leave, join });
  };
  const input = { nodes: 3, nemeses: ['membership'], nemesisTargets: ['kept'], rate: 3, recoveryS: 3 };
  expect((await oneSeed({ ...input, nemesisIntervalS: 2 }, slowJoin)).valid).toBe(expected);
});

it.each([
  ['drops a seed that overruns it', 0, [true, 1]],
  ['does not drop a seed that is far slower than the others', 60_000, ['unknown', 2]],
])('the end of the budget %s', async (_, delayMs, expected) => {
  const timeIsUp = new AbortController();
  let [nowMs, runCount] = [0, 0];
  const overrun = intercepted((_op, atS) => {
    if (atS < 1 || timeIsUp.signal.aborted) return;
    nowMs += delayMs;
    timeIsUp.abort();
  });
  const clock = { nowMs: () => nowMs, timeout: () => timeIsUp.signal };
  const alter = (cluster) => ++runCount === 2 && overrun(cluster);
  const { valid, results } = await oneSeed({}, alter, 0, { clock, budgetMs: 60_000, seeds: Infinity });
  expect([valid, results.length]).toEqual(expected);
});

it.each([
  ['ends once nothing is missing', 0, 'passed', 10],
  ['continues while an effect is missing', 35, 'passed', 40],
  ['fails only after the whole period', Infinity, 'same', 130],
])('the recovery of a real replay %s', async (_, missingUntilS, outcome, recoveryS) => {
  const input = {
    ...RAFT,
    on: 'sim',
    workload: 'effects',
    rate: 5,
    recoveryS: 130,
    recoveryRate: 1,
    seed: 0,
  };
  const scenario = await resolveScenario(input);
  const plan = { version: 1, ops: [{ thread: -1, timeNs: 1e9, f: 'kill', value: { nodes: ['n1'] } }] };
  const known = {
    scenario,
    plan,
    failure: { checker: 'exactly-once', type: 'lost-effect' },
    source: 'a.json',
  };
  const hide = intercepted(
    ({ f }, atS) => f === 'effects' && atS < missingUntilS && { type: 'ok', value: [] },
  );
  const request = { known, destination: { on: 'docker' }, count: 1, form: 'scenario', onRun() {} };
  const context = { ...quietContext(), catalog: posingCatalog(hide) };
  const { runs } = await inRunsDir((runsDir) => transfer({ ...request, runsDir }, context));
  const stored = readRun(runs[0].run.dir);
  expect([runs[0].outcome, stored.scenario.recoveryS]).toEqual([outcome, recoveryS]);
});

it('several nemeses leave a real system that is down alone, until it has served for as long', async () => {
  const catalog = posingCatalog(downBetween(5, 12));
  const faultsS = async (on) => {
    const input = { ...RAFT, on, nemeses: ['kill', 'pause'], nemesisIntervalS: 0.5, timeLimitS: 25 };
    const { faults } = await run({ scenario: await resolveScenario(input, catalog), catalog });
    return faults.map(({ atMs, untilMs }) => [atMs / 1000, untilMs / 1000]);
  };
  const isInRest = ([fromS, untilS]) => untilS > 11 && fromS < 18;
  const real = await faultsS('docker');
  expect(real.filter(isInRest)).toEqual([]);
  expect(real.at(-1)[0]).toBeGreaterThan(18);
  expect((await faultsS('sim')).some(isInRest)).toBe(true);
});

it.each([undefined, 'adaptive'])(
  'at the pace %s, a system with a slow failover serves under faults',
  async (pace) => {
    // Each change of the network takes the system down for five intervals.
    const slowFailover = (cluster) => {
      let changedS = -Infinity;
      cluster.observe = ({ process, timeNs }) => {
        if (process === 'nemesis') changedS = timeNs / 1e9;
      };
      intercepted((_, atS) => atS < changedS + 5 && { type: 'fail', error: 'unavailable' })(cluster);
    };
    const input = {
      nodes: 3,
      nemeses: ['partition'],
      nemesisIntervalS: 1,
      timeLimitS: 60,
      recoveryS: 15,
      pace,
    };
    const { coverage, faultTime } = await oneSeed(input, slowFailover);
    expect(coverage.underFaultsMs - coverage.downMs).toBeGreaterThan(5000);
    expect(faultTime.prolongedMs).toBeGreaterThan(5000);
  },
);

it('every summary says for how long faults were withheld', async () => {
  const input = { nemesisIntervalS: 0.5, timeLimitS: 20, recoveryS: 10 };
  const soaked = await oneSeed(input, downBetween(3, 10));
  const stored = soaked.runs.get(0);
  const { withheldMs } = soaked.faultTime;
  expect(soaked.reasons).toEqual([]);
  expect(withheldMs).toBeGreaterThan(10_000);
  expect(soaked.summary.warningDetails.map(({ code }) => code)).toContain('faults-withheld');
  expect([soakJson(soaked).faultTime, runJson(stored).faultDelays]).toMatchObject([
    { withheldMs },
    { withheldMs },
  ]);
  const text = `faults were withheld for ${(withheldMs / 1000).toFixed(1)} s`;
  expect(soakLines(soaked, new Painter(false), false).join('\n')).toContain(text);
  expect(findingLines(stored.result, new Painter(false)).join('\n')).toContain(text);
  expect(JSON.stringify(provenanceFacts(stored.result))).toContain(text);
});

describe('the scout', () => {
  const anomaly = {
    checker: 'linearizable',
    type: 'nonlinearizable',
    message: 'stale',
    reproduce: 'COMMAND',
  };
  const LEAD = 1_000_000;

  /** The scout has one lead at once. Each real seed takes 20 s of a budget of a minute. */
  async function scoutedSoak({ leadFails = false, dies = false, failedSeeds = [LEAD], ...more } = {}) {
    const scenario = await resolveScenario({ ...RAFT, seed: LEAD });
    const lead = { id: LEAD, scenario, anomalies: [anomaly], runCount: failedSeeds.length, failedSeeds };
    const workers = new Set();
    const start = (_module, { onMessage, onExit }) => {
      const report = () => onMessage({ kind: 'interim', result: { seeds: 7, lead } });
      const worker = {
        send: () => (dies ? onExit('SIGSEGV') : report()),
        kill: () => workers.delete(worker),
      };
      queueMicrotask(() => onMessage({ kind: 'ready' }));
      return dies ? worker : workers.add(worker) && worker;
    };
    const clock = new ManualClock();
    const catalog = posingCatalog((cluster) => {
      const isLead = clock.nowMs() === 20_000;
      clock.advance(isLead && leadFails ? 0 : 20_000);
      if (isLead && leadFails) intercepted(({ f }) => f === 'read' && { type: 'ok', value: 99 })(cluster);
    });
    const notes = [];
    const quiet = quietContext(undefined, (note) => notes.push(note));
    const context = { ...quiet, catalog, clock, launcher: { workersMax: 1, start } };
    const request = { input: RAFT, open: 'sampled', firstSeed: 0, seeds: Infinity, budgetMs: 60_000 };
    const options = { workers: 1, scouts: true, ...more };
    const soaked = await inRunsDir((runsDir) =>
      soak({ ...request, ...options, recording: { runsDir, report: false } }, context),
    );
    expect(workers.size).toBe(0);
    return { ...soaked, notes, seeds: soaked.results.map(({ seed }) => seed) };
  }

  it('a lead that fails on the real deployment decides the verdict', async () => {
    const { valid, seeds, scout, results } = await scoutedSoak({ leadFails: true });
    expect([valid, seeds, scout.failures[0].hasRecurred]).toEqual([false, [0, LEAD], true]);
    expect(results[1].reproduce).toContain('--on docker');
  });

  it('a lead starts although its ending may not fit', async () => {
    const { valid, seeds } = await scoutedSoak({ leadFails: true, budgetMs: 39_000 });
    expect([valid, seeds]).toEqual([false, [0, LEAD]]);
  });

  it('a simulated failure that does not recur is a warning with its command', async () => {
    const soaked = await scoutedSoak();
    expect([soaked.valid, soaked.seeds]).toEqual([true, [0, LEAD, 1]]);
    expect(soakJson(soaked).scout).toEqual({
      seeds: 7,
      failures: [{ ...anomaly, realSeeds: [LEAD], hasRecurred: false }],
    });
    expect(soakLines(soaked, new Painter(false)).join('\n')).toMatch(
      /did not recur in 1 seed on docker.*COMMAND/,
    );
  });

  it('a seed ends after its round for a reliable lead, which is then repeated in rounds', async () => {
    const { timeLimitS: _, ...input } = RAFT;
    const { results } = await scoutedSoak({
      input,
      roundsPerSeed: 2,
      failedSeeds: [LEAD, LEAD + 1],
      budgetMs: 70_000,
    });
    const rounds = results.slice(0, 2).map(({ seed, scenario }) => [seed, scenario.rounds.length]);
    expect(rounds).toEqual([
      [0, 1],
      [LEAD, 2],
    ]);
  });

  it.each([{ scouts: false }, { seeds: 3 }, { search: 'random' }, { dies: true }])(
    'with %j, the soak runs only its own seeds, and says nothing of a scout',
    async (options) => {
      const { valid, seeds, scout, notes } = await scoutedSoak(options);
      expect([valid, seeds, scout, notes]).toEqual([true, [0, 1, 2], undefined, []]);
    },
  );
});

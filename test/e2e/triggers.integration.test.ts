/** Triggers, branches and the guided soak. */

import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { SentMessage } from '../../src/core/sent-message.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import type { Op } from '../../src/index.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { register } from '../cli/faulty-register.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { requireFindingsPackages } from '../findings-packages.ts';
import { nightly } from '../tiers.ts';

const BASE = {
  target: 'raft',
  nodes: 3,
  rate: 20,
  timeLimitS: 6,
  recoveryS: 3,
  nemesisIntervalS: 0.5,
  seed: 1,
};

async function test(input: Partial<ScenarioInput>) {
  const scenario = await resolveScenario({ ...BASE, ...input });
  const ops: Op[] = [];
  const logs: { node: string; timeNs: number; text: string }[] = [];
  const sent: SentMessage[] = [];
  const recorder = { dir: '', op: (op: object) => ops.push(op as Op), log: logs.push.bind(logs) };
  const outcome = await run({ scenario, recorder, observers: { onSend: (message) => sent.push(message) } });
  const triggered = ops
    .filter(({ type, process }) => type === 'invoke' && process === 'nemesis')
    .map(({ f, timeNs, value }) => ({
      f,
      timeNs,
      ...(value as { trigger?: string; nodes: string[]; links?: unknown[] }),
    }))
    .filter(({ trigger }) => trigger !== undefined);
  return { ...outcome, scenario, ops, logs, sent, triggered };
}

describe('a trigger', () => {
  it('injects a fault right after its event, and a plan replays it', async () => {
    const outcome = await test({ nemeses: ['partition', 'kill'], triggers: ['log:became-leader'] });
    const { triggered, logs, scenario } = outcome;
    const eventAt = (timeNs: number) =>
      logs.find((line) => line.timeNs === timeNs - 1 && line.text.startsWith('became-leader'));
    expect(triggered.length).toBeGreaterThan(0);
    for (const [index, { f, timeNs, nodes, trigger }] of triggered.entries()) {
      // The second fault of a pair is of another kind, and comes within 0.75 s.
      const first = triggered
        .slice(0, index)
        .findLast((other) => other.f !== f && nodes.includes(eventAt(other.timeNs)?.node ?? ''));
      const event = eventAt(timeNs) ?? (timeNs - first!.timeNs < 0.75e9 ? eventAt(first!.timeNs) : undefined);
      expect(nodes).toContain(event?.node);
      expect(trigger).toBe('log:became-leader');
    }
    expect(outcome.valid).toBe(true);
    expect(outcome.faults.every(({ untilMs }) => untilMs !== null)).toBe(true);
    const replay = await run({ scenario, plan: planOfRun(outcome, scenario) });
    expect(replay.trace!.hash).toBe(outcome.trace!.hash);
  });

  it('may add a clock jump to a partition of the same node, and both are recorded as healed', async () => {
    const outcome = await test({ nemeses: ['partition', 'clock'], triggers: ['send'], timeLimitS: 12 });
    const { triggered, faults, ops, scenario, trace } = outcome;
    const isPair = ({ f, trigger, nodes }: (typeof triggered)[number], index: number) => {
      const next = triggered[index + 1];
      return next?.f !== f && next?.trigger === trigger && next?.nodes.includes(nodes[0]!);
    };
    expect(triggered.filter(isPair).length).toBeGreaterThan(1);
    // A reset ends the skew of every clock, whichever fault it was scheduled for.
    const resetsMs = ops.filter(({ f }) => f === 'reset-clocks').map(({ timeNs }) => timeNs / 1e6);
    for (const { atMs, untilMs } of faults.filter(({ nemesis }) => nemesis === 'clock'))
      expect(untilMs).toBe(resetsMs.find((ms) => ms >= atMs));
    expect((await run({ scenario, plan: planOfRun(outcome, scenario) })).trace!.hash).toBe(trace!.hash);
  });

  it('replays if its event is caused by another fault at the same instant', async () => {
    const outcome = await test({ nemeses: ['kill'], triggers: ['start'] });
    const { scenario, triggered, trace } = outcome;
    expect(triggered.length).toBeGreaterThan(0);
    expect((await run({ scenario, plan: planOfRun(outcome, scenario) })).trace!.hash).toBe(trace!.hash);
  });

  it('cuts the power while the write behind a message is unsynced', async () => {
    const { triggered, faults } = await test({ nemeses: ['power'], triggers: ['unsynced-send:append'] });
    const hits = faults.filter(({ atMs }) => triggered.some(({ timeNs }) => timeNs / 1e6 === atMs));
    const losses = hits.filter(({ evidence }) => Number(evidence.unsyncedBytesLost) > 0);
    expect(losses.length).toBeGreaterThan(hits.length / 2);
  });

  it('delays single links, and covers several kinds of events', async () => {
    const { triggered } = await test({ nemeses: ['packet'], triggers: ['send', 'role'], timeLimitS: 12 });
    expect(triggered.some(({ links }) => links?.length === 1)).toBe(true);
    expect(new Set(triggered.map(({ trigger }) => trigger)).size).toBeGreaterThan(3);
  });

  it('fires on the file operations and packets of an unmodified Node program', async () => {
    requireFindingsPackages();
    const target = fileURLToPath(new URL('../../examples/npm/write-file-atomic/target.ts', import.meta.url));
    const triggers = ['file:rename', 'send', 'start'];
    const outcome = await test({ target, on: 'sim', nodes: 1, nemeses: ['kill'], triggers, recoveryS: 1 });
    const { scenario, triggered, trace } = outcome;
    expect(new Set(triggered.map(({ trigger }) => trigger))).toEqual(
      new Set(['file:rename', 'send:http', 'send:tcp-data', 'start']),
    );
    expect((await run({ scenario, plan: planOfRun(outcome, scenario) })).trace!.hash).toBe(trace!.hash);
  });

  it.each([
    [['start'], 1],
    [['any'], 4],
  ])('%j hits a server while a heal waits for it, and the plan replays', async (triggers, seeds) => {
    const target = fileURLToPath(new URL('../../examples/http-service/target.ts', import.meta.url));
    let starts = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const input = { target, on: 'sim', nemeses: ['kill', 'pause'], triggers, seed, rate: 5, recoveryS: 2 };
      const outcome = await test({ ...input, nodes: 1 });
      const { scenario, triggered, trace, valid } = outcome;
      starts += triggered.filter(({ trigger }) => trigger === 'start').length;
      expect(valid).toBe(true);
      expect((await run({ scenario, plan: planOfRun(outcome, scenario) })).trace!.hash).toBe(trace!.hash);
    }
    expect(starts).toBeGreaterThan(0);
  });

  it('spares the nodes that --nemesis-targets excludes', async () => {
    const { triggered } = await test({ nemeses: ['kill'], triggers: ['send'], nemesisTargets: ['n2'] });
    expect(new Set(triggered.flatMap(({ nodes }) => nodes))).toEqual(new Set(['n2']));
  });

  it.each([undefined, 'brief'])('leaves a nemesis with options alone, at the pace %s', async (pace) => {
    const faults = { nemeses: ['clock', 'kill'], nemesisOptions: { 'clock.offset': '5s' } };
    const { triggered } = await test({ ...faults, triggers: ['send'], pace, timeLimitS: 12 });
    expect(triggered.length).toBeGreaterThan(0);
    expect(triggered.filter(({ f }) => f.includes('clock'))).toEqual([]);
  });

  it('that never fires makes a run and a soak unknown', async () => {
    const { valid, reasons } = await test({ nemeses: ['kill'], triggers: ['log:became-laeder'] });
    expect({ valid, reasons }).toEqual({
      valid: 'unknown',
      reasons: ['the trigger "log:became-laeder" injected no fault'],
    });
    const words = 'soak raft --nemesis kill --trigger log:typo,send --nodes 3 --rate 20 -t 3 --seeds 2 -j 1';
    expect(await new InProcessUser().runJson(words)).toMatchObject({
      valid: 'unknown',
      reasons: ['the trigger "log:typo" injected no fault in any seed'],
    });
  });
});

it('a branch repeats its parent up to its time, and then differs in operations and latencies', async () => {
  const faults = { nemeses: ['kill', 'partition'], triggers: ['any'] };
  const atNs = 3e9;
  const [parent, branch] = [await test(faults), await test({ ...faults, forks: [{ atNs, seed: 9 }] })];
  const past = ({ ops, sent }: typeof parent) => [
    ops.filter(({ timeNs }) => timeNs < atNs),
    sent.filter(({ sentNs }) => sentNs < atNs),
  ];
  const later = ({ ops }: typeof parent) =>
    ops.filter(({ timeNs, type }) => timeNs > atNs && type === 'invoke');
  expect(past(branch)).toEqual(past(parent));
  expect(later(branch).slice(0, 5)).not.toEqual(later(parent).slice(0, 5));
  const replay = await run({ scenario: branch.scenario, plan: planOfRun(branch, branch.scenario) });
  expect(replay.trace!.hash).toBe(branch.trace!.hash);
});

it('a soak samples no network faults for one node, and bit rot for a Node program only if asked to', async () => {
  const target = fileURLToPath(new URL('../../examples/npm/lowdb/target.ts', import.meta.url));
  const catalog = new Catalog();
  const sampled = async (input: Partial<ScenarioInput>) => {
    const seeds = Array.from({ length: 20 }, (_, seed) =>
      swarm({ target, on: 'sim', ...input }, seed, catalog),
    );
    return new Set((await Promise.all(seeds)).flatMap(({ nemeses }) => nemeses));
  };
  const [open, all] = [await sampled({}), await sampled({ nemeses: ['all'] })];
  expect([...all].filter((name) => !open.has(name)).sort()).toEqual(['disk-corrupt']);
  expect([...all].filter((name) => ['packet', 'partition'].includes(name))).toEqual([]);
});

it('the recovery rate applies after the time limit', async () => {
  const { ops } = await test({
    nemeses: ['clock'],
    rate: 200,
    recoveryRate: 10,
    timeLimitS: 2,
    recoveryS: 4,
  });
  const count = (fromS: number, toS: number) =>
    ops.filter(({ type, timeNs }) => type === 'invoke' && timeNs >= fromS * 1e9 && timeNs < toS * 1e9).length;
  expect(count(1, 2)).toBeGreaterThan(150);
  expect(count(3, 6)).toBeGreaterThan(15);
  expect(count(3, 6)).toBeLessThan(50);
});

it('a soak says how it searched, and which workloads it left out', async () => {
  const words = 'soak raft --nemesis kill --trigger any --nodes 3 --rate 20 -t 2 --seeds 1 -j 1 --verbose';
  const { stdout } = await new InProcessUser().run(words);
  expect(stdout).toMatch(
    /\n {2}not run: \d+ other workloads of this target \([\w, -]+\); add --workload all\n/,
  );
  expect(stdout).toMatch(/\nrecipes .*docs\/reference\/search\.md lists them\n +ran: random-faults\n/);
});

it.each([
  ['test raft --nemesis kill --trigger lgo', /trigger "lgo".*log/s],
  ['test raft --nemesis kill --trigger start:now', /write "start" without a name/],
  ['test raft --nemesis disk-full --trigger any', /--trigger needs a fault to inject; add one of .*kill/],
  ['test raft --nemesis kill --trigger any --on local', /--trigger works only in the simulator/],
  ['test raft --branch 5', /--branch must be a time in seconds and a seed/],
  ['test raft --branch 5:1,2:2', /ascending order/],
  ['test raft --recovery-rate 0', /--recovery-rate must be/],
  ['soak raft --search smart', /search "smart".*guided/s],
])('rejects %s', async (words, message) => {
  const { exitCode, stderr } = await new InProcessUser().run(words);
  expect({ exitCode, stderr }).toEqual({ exitCode: 254, stderr: expect.stringMatching(message) });
});

nightly(() => {
  // Too many faults at once would keep the cluster down, and a cluster that is down reads nothing stale.
  it('a guided soak finds the stale read that the guides use, within 20 seeds', async () => {
    const soak = 'soak raft --bug stale-read --seeds 20 --keep-going -j 1 --no-report';
    const { seeds } = await new InProcessUser().runJson(soak);
    const checkers = seeds.flatMap(({ anomalies }) => anomalies.map(({ checker }) => checker));
    expect(checkers).toContain('linearizable');
  });

  it('a guided soak outlasts a failover timeout of 15 s in a Node program', async () => {
    const target = fileURLToPath(new URL('../fixtures/slow-failover/target.ts', import.meta.url));
    const soak = `soak ${target} --on sim --nemesis partition --seeds 10 -j 1 --no-report`;
    const { seeds } = await new InProcessUser().runJson(soak);
    expect(seeds.at(-1).anomalies[0]?.checker).toBe('linearizable');
  });
});

// On this seed's slow network, a timeout of 1 s expires for two operations in five even without faults.
it('a soak of stream samples no timeout that is shorter than a checkpoint', async () => {
  for (const workload of ['counter', 'bank', 'effects']) {
    const scenario = await swarm({ target: 'stream', workload }, 2015, new Catalog());
    expect(scenario.opTimeoutS).toBeGreaterThanOrEqual(3);
  }
});

it('a soak of limiter lets an acquire wait for longer than the lease of a slot', async () => {
  for (let seed = 0; seed < 10; seed++) {
    const scenario = await swarm({ target: 'limiter', workload: 'slots' }, seed, new Catalog());
    expect(scenario.opTimeoutS).toBeGreaterThanOrEqual(3);
  }
});

// The cluster is down for most of the run, and each later cancel finds its job finished.
it('a seed records that its only gap is a function that was served but always rejected', async () => {
  const { runSeed } = await import('../../src/engine/seeds/seed.ts');
  const rejecting = register()
    .replace(' && value[0] !== old', '')
    .replace('precondition-failed', 'txn-conflict')
    .replace("writeFileSync('started', '');", '');
  const user = new InProcessUser({ 't.mjs': rejecting });
  const target = `${user.dir}/t.mjs`;
  const scenario = await resolveScenario({ target, rate: 20, timeLimitS: 3, seed: 1 });
  expect(await runSeed({ scenario }, { catalog: new Catalog() })).toMatchObject({
    isOnlyRejected: true,
    reasons: [expect.stringMatching(/^stats: cas never succeeded/)],
  });
});

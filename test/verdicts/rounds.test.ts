/** A run with rounds injects several kinds of faults in turn on one cluster. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { inlineSchedule } from '../../src/core/faults/fault-schedule.ts';
import { roundIndexAt } from '../../src/core/scenario-rounds.ts';
import { runSeed } from '../../src/engine/seeds/seed.ts';
import { failoverCommand } from '../../src/run/failover-schedule.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { InProcessUser } from '../cli/in-process.ts';

const catalog = new Catalog();
const LEDGER = fileURLToPath(new URL('../fixtures/slow-ledger.ts', import.meta.url));
const MIXED = [
  { nemeses: ['partition', 'power'], pace: 'adaptive', triggers: ['any'], rate: 40, timeLimitS: 3 },
  { nemeses: ['pause'], nemesisTargets: ['n2'], rate: 200, timeLimitS: 2 },
  { schedule: inlineSchedule([{ atS: 0.5, forS: 1, fault: 'kill', on: ['n1'] }]), timeLimitS: 2 },
  { nemeses: ['packet'], nemesisOptions: { delay: '20ms' }, pace: 'brief', timeLimitS: 2 },
];
const RAFT = { target: 'raft', nodes: 3, rate: 20, nemesisIntervalS: 0.3, recoveryS: 4, seed: 1 };

async function ran(input, options = {}) {
  return run({ scenario: await resolveScenario(input, catalog), catalog, ...options });
}

async function traceHashOf(command) {
  const words = command.match(/'[^']*'|\S+/g).map((word) => word.replace(/^'|'$/g, ''));
  const { stdout } = await new InProcessUser().runHere([...words.slice(3), '--no-report', '--json']);
  return JSON.parse(stdout).traceHash;
}

function faultsOfRound({ faults, evidence }, index) {
  return faults.filter(({ atMs }) => roundIndexAt(evidence.rounds, atMs) === index);
}

function invocationsMs({ history }) {
  return [...history]
    .filter(({ type, process }) => type === 'invoke' && process !== 'nemesis')
    .map(({ timeNs }) => timeNs / 1e6);
}

it('gives each round its own faults, victims and rate, and heals them before the next', async () => {
  const outcome = await ran({ ...RAFT, rounds: MIXED });
  expect(outcome.valid).toBe(true);
  const spans = outcome.evidence.rounds;
  const nemesesOf = (index) =>
    [...new Set(faultsOfRound(outcome, index).map(({ nemesis }) => nemesis))].sort();
  expect([0, 1, 2, 3].map(nemesesOf)).toEqual([['partition', 'power'], ['pause'], ['kill'], ['packet']]);
  expect(new Set(faultsOfRound(outcome, 1).flatMap(({ nodes }) => nodes))).toEqual(new Set(['n2']));
  for (const [index, { healedMs }] of spans.entries())
    for (const { untilMs } of faultsOfRound(outcome, index)) expect(untilMs).toBeLessThanOrEqual(healedMs);
  const countIn = ({ beginMs, healedMs }) =>
    invocationsMs(outcome).filter((ms) => ms >= beginMs && ms < healedMs).length;
  expect(countIn(spans[1])).toBeGreaterThan(2 * countIn(spans[3]));
});

it.each([1, 2, 3, 4])(
  'replays a run that ends after round %i from its command and its plan',
  async (count) => {
    let begun = 1;
    const outcome = await ran({ ...RAFT, rounds: MIXED }, { mayBeginRound: () => begun++ < count });
    const { scenario, trace } = outcome;
    expect(scenario.rounds).toHaveLength(count);
    expect(outcome.evidence.nemeses).toEqual(scenario.nemeses);
    const planned = await run({ scenario, catalog, plan: planOfRun(outcome, scenario) });
    expect(planned.trace.hash).toBe(trace.hash);
    expect(await traceHashOf(reproduceCommand(scenario))).toBe(trace.hash);
  },
);

it('omits a round, and replays without it', async () => {
  const outcome = await ran(
    { ...RAFT, rounds: MIXED },
    { mayBeginRound: ({ nemeses }) => nemeses[0] === 'packet' },
  );
  const { scenario, trace } = outcome;
  expect(scenario.nemeses).toEqual(['partition', 'power', 'packet']);
  expect((await run({ scenario, catalog })).trace.hash).toBe(trace.hash);
});

const PAUSES = Array(3).fill({ nemeses: ['pause'], nemesisIntervalS: 1, timeLimitS: 5 });

it.each([
  ['a prompt recovery', {}, true, 3],
  ['a recovery within the period', { downS: 6 }, true, 3],
  ['a recovery after the period', { downS: 15 }, true, 1],
  ['no recovery', { downS: 999 }, false, 1],
  ['a loss that only the final read shows', { hiddenS: 999 }, false, 3],
])('boots once, and handles %s', async (_, settings, valid, roundCount) => {
  let boots = 0;
  const count = (event) => (boots += Number(event === 'boot'));
  subscribe('slow-ledger', count);
  onTestFinished(() => unsubscribe('slow-ledger', count));
  // The long interval of the last round justifies recovery periods of 20 and 30 s.
  const rounds = [...PAUSES.slice(1), { ...PAUSES[0], nemesisIntervalS: 8 }];
  const scenario = await resolveScenario(
    { target: LEDGER, rate: 4, concurrency: 2, settings, rounds },
    catalog,
  );
  const result = await runSeed({ scenario, isRecoveryOpen: true }, { catalog, storesFailure: true });
  expect([result.valid, result.rounds.length, boots]).toEqual([valid, roundCount, 1]);
  expect((await run({ scenario: result.scenario, catalog })).trace.hash).toBe(result.traceHash);
});

it('replays a run that did not serve after a round, and whose recovery was then extended', async () => {
  const schedule = inlineSchedule([{ atS: 1, forS: 1, fault: 'pause', on: [] }]);
  // After a brief pace, the extension has a lower rate, so the trace shows when it began.
  const brief = { nemeses: ['disk-slow'], pace: 'brief', nemesisIntervalS: 1, timeLimitS: 3 };
  const rounds = [brief, { schedule, timeLimitS: 3 }];
  const input = { target: LEDGER, rate: 4, concurrency: 2, settings: { downS: 999 }, rounds, seed: 1 };
  const scenario = await resolveScenario(input, catalog);
  const result = await runSeed({ scenario, isRecoveryOpen: true }, { catalog, storesFailure: true });
  expect(result.scenario.recoveryS).toBeGreaterThan(scenario.recoveryS);
  expect((await run({ scenario: result.scenario, catalog })).trace.hash).toBe(result.traceHash);
});

it('gives a nemesis that found no turn in its round a make-up fault', async () => {
  const rounds = [{ nemeses: ['kill', 'pause', 'clock'], nemesisIntervalS: 1000, timeLimitS: 4 }, MIXED[1]];
  const outcome = await ran({ ...RAFT, rounds });
  const [{ beginMs }] = outcome.evidence.rounds;
  const late = faultsOfRound(outcome, 0).filter(({ atMs }) => atMs >= beginMs + 4000);
  expect([outcome.valid, ...late.map(({ nemesis }) => nemesis)]).toEqual([true, 'kill', 'pause', 'clock']);
});

it('reports an anomaly once it is known, and begins no further round', async () => {
  const stale = { nemeses: ['partition'], pace: 'adaptive', rate: 100, timeLimitS: 5 };
  const notes = [];
  const outcome = await ran(
    { ...RAFT, bug: 'stale-read', invariants: false, rounds: Array(20).fill(stale) },
    { onNote: (text) => notes.push(text) },
  );
  const [anomaly] = outcome.results.flatMap(({ anomalies }) => anomalies);
  expect(notes).toEqual([`anomaly found, finishing the run: ${anomaly.message}`]);
  const provenMs = outcome.history.timeNsAt(Math.max(...anomaly.ops)) / 1e6;
  expect(outcome.scenario.rounds.length).toBeLessThan(20);
  expect(roundIndexAt(outcome.evidence.rounds, provenMs)).toBe(outcome.scenario.rounds.length - 1);
});

it('is not valid if a round that the user wrote never ran, and says why', async () => {
  const input = { target: LEDGER, rate: 4, concurrency: 2, settings: { downS: 15 }, rounds: PAUSES };
  const { valid, reasons } = await runSeed({ input, seed: 0, open: 'default' }, { catalog });
  expect(valid).not.toBe(true);
  expect(reasons).toContain(
    'the run ended after round 1 of the 3 that were given, because some client node did not serve within 10 s',
  );
});

it('prints a command for a failed soak that has the same trace, final reads included', async () => {
  const user = new InProcessUser();
  const options = '--bug stale-read --workload set --no-invariants --nodes 3 --no-report';
  const soaked = await user.runJson(
    `soak raft ${options} --search guided --recipe leader-partitions --rounds-per-seed 2 --seeds 5`,
  );
  const { reproduce } = soaked.seeds.find(({ valid }) => valid === false);
  expect(reproduce).toContain('--rounds');
  expect(await traceHashOf(reproduce)).toBe(soaked.traceHash);
});

it('suggests a command without rounds to test the failover', async () => {
  const { scenario } = await ran({ ...RAFT, rounds: MIXED.slice(1, 2) });
  const command = failoverCommand(scenario, { withinS: 2, nodeCountMin: 3 });
  expect(command).toMatch(/--schedule/);
  expect(command).not.toContain('--rounds');
});

it('keeps the finished rounds of a seed when the budget ends', async () => {
  const budget = new AbortController();
  const recorder = { dir: '', log() {}, op: ({ timeNs }) => timeNs > 9e9 && budget.abort() };
  const scenario = await resolveScenario(
    { target: LEDGER, rate: 4, concurrency: 2, rounds: PAUSES },
    catalog,
  );
  const result = await runSeed({ scenario }, { catalog, recorder, deadline: budget.signal });
  expect([result.valid, result.rounds.length]).toEqual([true, 2]);
});

it('wipes the disks of one minority in all rounds', async () => {
  const rounds = Array(8).fill({ nemeses: ['lost-disk'], timeLimitS: 1 });
  const { faults, evidence } = await ran({
    target: 'raft',
    rate: 20,
    nemesisIntervalS: 0.2,
    nodes: 3,
    rounds,
  });
  expect(evidence.rounds).toHaveLength(8);
  expect(new Set(faults.flatMap(({ nodes }) => nodes)).size).toBe(1);
});

it.each([
  [{ rounds: [] }, '--rounds must have 1 to 100 rounds'],
  [{ rounds: [{ nemeses: ['kill'] }] }, 'round 1: "time-limit" is missing'],
  [{ rounds: [MIXED[1], { timeLimitS: 1 }] }, 'round 2: it has no faults'],
  [{ rounds: [{ nemeses: ['kil'], timeLimitS: 1 }] }, /round 1: .*"kill"/],
  [{ rounds: [{ ...MIXED[1], nemesisTargets: ['n9'] }] }, /round 1: .*"n9"/],
  [{ rounds: MIXED, nemeses: ['kill'] }, 'leave --nemesis out'],
  [{ rounds: MIXED, timeLimitS: 5 }, 'leave --time-limit out'],
  [{ rounds: MIXED, pace: 'brief' }, '--pace cannot be combined with --rounds'],
  [
    { rounds: ['membership', 'lost-disk'].map((name) => ({ nemeses: [name], timeLimitS: 1 })) },
    'more than a system can survive',
  ],
])('rejects %j before the cluster starts', async (input, message) => {
  const onCluster = () => expect.unreachable();
  await expect(ran({ ...RAFT, ...input }, { onCluster })).rejects.toThrow(message);
});

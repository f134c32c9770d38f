import { expect, it } from 'vitest';
import { firstCandidates } from './first-candidates.ts';
import { outlastedNs, withoutRecovery } from './recovery-period.ts';
import { shrink } from './shrink.ts';

const PAIRS = [
  { begin: 'kill', end: 'start' },
  { begin: 'wipe', end: 'restore' },
];
const op = (thread, f, s) => ({ thread, f, timeNs: s * 1e9, value: thread < 0 ? { nodes: ['n1'] } : 0 });
const ORIGINAL = {
  scenario: { seed: 1, nodes: 1, concurrency: 1, nemeses: ['kill'], timeLimitS: 6, recoveryS: 130 },
  failure: { checker: 'exactly-once', type: 'lost-effect' },
  plan: {
    ops: [
      ...[op(0, 'submit', 1), op(-1, 'wipe', 2), op(-1, 'restore', 3), op(-1, 'kill', 4), op(-1, 'start', 6)],
      ...[op(0, 'submit', 50), op(0, 'effects', 136), op(0, 'effects', 140)],
    ],
    endNs: 140e9,
  },
};
const timesOf = ({ plan }) => plan.ops.map(({ timeNs }) => timeNs / 1e9);

/** A wipe loses the submission. A kill only delays it, by a lease. */
async function shrunk({ leaseS, recoveryNs }) {
  const lengthsS = [];
  const firstFailing = async (candidates) => {
    for (const [index, run] of [...candidates].entries()) {
      const { ops } = run.plan;
      const [submit, wipe, kill, read] = ['submit', 'wipe', 'kill', 'effects'].map((name) =>
        name === 'effects' ? ops.findLast(({ f }) => f === name) : ops.find(({ f }) => f === name),
      );
      if (!submit || !read) continue;
      lengthsS.push(read.timeNs / 1e9);
      if (!wipe && !(kill && read.timeNs - kill.timeNs < leaseS * 1e9)) continue;
      const witness = [ops.indexOf(submit), ops.indexOf(read)];
      return { reproduction: run, index, trial: { fails: true, provenNs: read.timeNs, witness } };
    }
    return null;
  };
  const [start] = withoutRecovery(ORIGINAL, { witness: [0, 7] });
  const trials = { isOver: false, firstFailing };
  const input = { reproduction: ORIGINAL, start, pairs: PAIRS, simplifiers: [], trials, recoveryNs };
  const { reproduction } = await shrink(input);
  return { fs: reproduction.plan.ops.map(({ f }) => f), longRuns: lengthsS.filter((s) => s > 100).length };
}

it('cuts a long recovery period, but no operation of the witness', () => {
  expect(withoutRecovery(ORIGINAL, { witness: [0, 7] }).map(timesOf)).toEqual([
    [1, 2, 3, 4, 6, 8],
    [1, 2, 3, 4, 6, 8, 12],
  ]);
  expect(withoutRecovery(ORIGINAL, { witness: [5, 7] }).map(timesOf)).toEqual([[1, 2, 3, 4, 6, 8, 94, 98]]);
});

it('requires the recovery period only of an anomaly that outlasted it', () => {
  expect([outlastedNs(ORIGINAL, 140e9), outlastedNs(ORIGINAL, 51e9)]).toEqual([130e9, 0]);
  const withShortPeriod = { ...ORIGINAL, scenario: { ...ORIGINAL.scenario, recoveryS: 10 } };
  expect(outlastedNs(withShortPeriod, 140e9)).toBe(130e9);
});

it('replays the recovery period once, to confirm its result', async () => {
  expect(await shrunk({ leaseS: 0, recoveryNs: 130e9 })).toEqual({
    fs: ['submit', 'wipe', 'restore', 'effects'],
    longRuns: 1,
  });
});

it('does not shrink a lost effect to one that is merely late', async () => {
  expect((await shrunk({ leaseS: 60, recoveryNs: 0 })).fs).toEqual(['submit', 'kill', 'start', 'effects']);
  expect((await shrunk({ leaseS: 60, recoveryNs: 130e9 })).fs).toEqual([
    'submit',
    'wipe',
    'restore',
    'effects',
  ]);
});

it('does not shrink a loss to the late write of the other side of a split brain', async () => {
  // An early read lacks the later write. Once the brains have merged, a read lacks the earlier one.
  const ops = [
    op(-1, 'kill', 1),
    op(0, 'doomed', 2),
    op(-1, 'start', 3),
    op(0, 'late', 4),
    op(0, 'read', 43),
  ];
  const original = { ...ORIGINAL, plan: { ops, endNs: 43e9 } };
  const firstFailing = async (candidates) => {
    for (const [index, run] of [...candidates].entries()) {
      const at = (name) => run.plan.ops.findIndex(({ f }) => f === name);
      if (at('read') < 0 || at('start') < 0) continue;
      const { timeNs } = run.plan.ops[at('read')];
      const missing = at(timeNs - run.plan.ops[at('start')].timeNs < 20e9 ? 'late' : 'doomed');
      const trial = { fails: true, provenNs: timeNs, witness: [missing, at('read')] };
      if (missing >= 0) return { reproduction: run, index, trial };
    }
    return null;
  };
  const [start] = withoutRecovery(original, { witness: [1, 4] });
  const trials = { isOver: false, firstFailing };
  const input = { reproduction: original, start, pairs: PAIRS, simplifiers: [], trials, recoveryNs: 40e9 };
  const { plan } = (await shrink(input)).reproduction;
  expect(plan.ops.map(({ f }) => f)).toEqual(['kill', 'doomed', 'start', 'read']);
  expect(plan.ops[3].timeNs - plan.ops[2].timeNs).toBeGreaterThanOrEqual(40e9);
});

it('begins with a slice of the run, and replays the original last', () => {
  const proof = { witness: [0, 7], provenNs: 140e9, leads: { slices: [[0, 1, 7]] } };
  const { slices, prefixes } = firstCandidates(ORIGINAL, proof, PAIRS);
  expect(slices.map(timesOf)).toEqual([[1, 2, 3, 5]]);
  expect(prefixes.map(({ plan }) => plan.endNs / 1e9)).toEqual([8, 12, 140]);
});

import { expect, it } from 'vitest';
import { summaryLine } from '../text/shrink.ts';
import { deriveShortWaits, withFullWaits, withShortWaits } from './short-waits.ts';
import { shrink } from './shrink.ts';

const pairs = ['kill', 'wipe'].map((begin) => ({ begin, end: `stop-${begin}` }));
const op = (thread, f, s) => ({ thread, f, timeNs: s * 1e9, value: thread < 0 ? { nodes: ['n1'] } : 0 });
const ORIGINAL = {
  scenario: { seed: 1, nodes: 1, concurrency: 1, nemeses: [], timeLimitS: 3, recoveryS: 130, opTimeoutS: 5 },
  failure: { checker: 'exactly-once', type: 'lost-effect' },
  plan: { ops: [op(0, 'submit', 1), op(-1, 'wipe', 2), op(-1, 'kill', 3), op(0, 'effects', 4)], endNs: 35e9 },
};

/** A wipe loses the submission, and a kill delays it by a lease. */
async function shrunk(leaseS, { isInterrupted = false } = {}) {
  const waitsS = [];
  const firstFailing = async (candidates) => {
    for (const [index, run] of trials.isOver ? [] : [...candidates].entries()) {
      const has = (f) => run.plan.ops.some((each) => each.f === f);
      const { effectsWaitS = 31 } = run.scenario;
      waitsS.push(effectsWaitS);
      if (has('submit') && has('effects') && (has('wipe') || (has('kill') && effectsWaitS < leaseS)))
        return { reproduction: run, index, trial: { fails: true, provenNs: run.plan.endNs, witness: [] } };
    }
    return null;
  };
  const trials = { isOver: false, firstFailing };
  const start = withShortWaits(ORIGINAL, { effectsWaitS: 2 });
  const onFullWaits = () => Object.assign(trials, { isOver: isInterrupted });
  const result = await shrink({ reproduction: ORIGINAL, start, pairs, simplifiers: [], trials, onFullWaits });
  return { ...result, waitsS, fault: result.reproduction.plan.ops[1].f };
}

it('waits in full only to confirm and close its result', async () => {
  const { reproduction, isMinimal, waitsS, fault } = await shrunk(0);
  expect([fault, isMinimal, reproduction.scenario.effectsWaitS]).toEqual(['wipe', true, undefined]);
  expect(waitsS.slice(waitsS.indexOf(31))).toEqual([31, 31]);
});

it('searches again if the short wait has taken a delay for a loss', async () => {
  const { reproduction, isMinimal, fault } = await shrunk(10);
  expect([fault, isMinimal, reproduction.scenario.effectsWaitS]).toEqual(['wipe', true, undefined]);
});

it('says so if there was no time for the full wait', async () => {
  const { reproduction: smallest, isMinimal, fault } = await shrunk(10, { isInterrupted: true });
  expect([fault, isMinimal]).toEqual(['kill', false]);
  expect(summaryLine({ original: ORIGINAL, smallest, pairs, isMinimal, cutoff: null })).toContain(
    'may show only a delay',
  );
});

it.each([
  [1, 0, { effectsWaitS: 2 }],
  [6, 0, { effectsWaitS: 12 }],
  [1, 4, { effectsWaitS: 8 }],
  [20, 0, undefined],
])('derives the wait from a delivery of %d s and a recovery of %d s', async (deliveryS, recoveryS, waits) => {
  const proof = { witness: [0, 3], provenNs: 35e9, leads: { slices: [] } };
  const replay = async ({ plan }) => ({ fails: false, durationNs: plan.endNs + deliveryS * 1e9 });
  expect(await deriveShortWaits(ORIGINAL, proof, recoveryS * 1e9, replay)).toEqual(waits);
});

it('shortens the bound of an outage, and restores it with requests at both of its ends', async () => {
  const proof = { leads: { outage: { fromNs: 0, untilNs: 130e9, probes: [0, 2] } } };
  const waits = await deriveShortWaits(ORIGINAL, proof, 8e9);
  expect(waits).toEqual({ recoveryS: 16 });
  const plan = { ops: [1, 7, 15].map((s) => op(0, 'submit', s)), endNs: 16e9 };
  const [full] = withFullWaits(withShortWaits({ ...ORIGINAL, plan }, waits), proof, ORIGINAL);
  expect(full).toEqual({ ...ORIGINAL, plan: { ops: [1, 129].map((s) => op(0, 'submit', s)), endNs: 130e9 } });
});

it("falls back to the original's requests for the full bound of an outage", () => {
  const ops = [op(-1, 'start', 50), op(0, 'submit', 51), op(0, 'submit', 179)];
  const short = withShortWaits(
    { ...ORIGINAL, plan: { ops: [op(-1, 'start', 2), op(0, 'submit', 3)] } },
    { recoveryS: 10 },
  );
  const proof = { leads: { outage: { fromNs: 2e9, untilNs: 12e9, probes: [1] } } };
  const { plan } = withFullWaits(short, proof, { ...ORIGINAL, plan: { ops, endNs: 180e9 } }).at(-1);
  expect(plan).toEqual({ ops: [op(-1, 'start', 2), op(0, 'submit', 3), op(0, 'submit', 131)], endNs: 132e9 });
});

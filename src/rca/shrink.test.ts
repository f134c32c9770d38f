import { expect, it } from 'vitest';
import { shrink } from './shrink.ts';

const PAIRS = [{ begin: 'kill', end: 'start' }];
const LOST = { checker: 'set', type: 'lost' };
const VIOLATION = { checker: 'invariants', type: 'durable-vote' };

const fault = (f, timeNs) => ({ thread: -1, timeNs, f, value: { nodes: ['n1'] } });

/** A run of 20 kills, each followed by `heals` starts. */
async function shrunk(fails, { heals = 1, firstViolation } = {}) {
  const ops = Array.from({ length: 20 }, (_, i) => [
    fault('kill', i * 1e7),
    ...Array.from({ length: heals }, () => fault('start', i * 1e7 + 1)),
  ]).flat();
  const trials = {
    isOver: false,
    async firstFailing(candidates) {
      const all = [...candidates];
      const index = all.findIndex(fails);
      const trial = { fails: true, provenNs: 2e8, witness: [], traceHash: '' };
      return index === -1 ? null : { reproduction: all[index], trial, index };
    },
  };
  const reproduction = {
    scenario: { seed: 1, nodes: 1, concurrency: 1 },
    plan: { ops, endNs: 2e8 },
    failure: LOST,
  };
  return (await shrink({ reproduction, firstViolation, pairs: PAIRS, simplifiers: [], trials })).reproduction;
}

const count = ({ plan }, f) => plan.ops.filter((op) => op.f === f).length;
const needing = (kills) => (run) => count(run, 'kill') >= (run.failure.type === 'lost' ? kills : 1);

it('follows the first violation only if the anomaly needs many faults', async () => {
  const stubborn = await shrunk(needing(15), { firstViolation: VIOLATION });
  expect([stubborn.failure, count(stubborn, 'kill')]).toEqual([VIOLATION, 1]);
  const easy = await shrunk(needing(3), { firstViolation: VIOLATION });
  expect([easy.failure, count(easy, 'kill')]).toEqual([LOST, 3]);
  const pinned = await shrunk(needing(15));
  expect([pinned.failure, count(pinned, 'kill')]).toEqual([LOST, 15]);
});

it('removes faults although the failure needs a repeated heal', async () => {
  const run = await shrunk((each) => count(each, 'start') > count(each, 'kill') && count(each, 'kill') > 0, {
    heals: 2,
  });
  expect(run.plan.ops.map(({ f }) => f).sort()).toEqual(['kill', 'start', 'start']);
});

it('keeps the nodes of a target that defines them', async () => {
  const trial = { fails: true, provenNs: 1, witness: [], traceHash: '' };
  const trials = {
    isOver: false,
    async firstFailing(candidates) {
      const all = [...candidates];
      const index = all.findIndex(({ plan }) => plan.ops.length > 0);
      return index === -1 ? null : { reproduction: all[index], trial, index };
    },
  };
  const plan = { ops: [{ thread: 0, timeNs: 0, f: 'read' }], endNs: 1 };
  const reproduction = { scenario: { seed: 1, nodes: 3, concurrency: 1 }, plan, failure: LOST };
  const nodesWith = async (hasFixedNodes) =>
    (await shrink({ reproduction, pairs: PAIRS, simplifiers: [], trials, hasFixedNodes })).reproduction
      .scenario.nodes;
  expect([await nodesWith(false), await nodesWith(true)]).toEqual([1, 3]);
});

it('removes a fault that only makes two operations overlap', async () => {
  const cas = (thread, timeNs) => ({ thread, timeNs, f: 'cas' });
  const ops = [fault('kill', 1e7), fault('start', 2e7), cas(0, 5e7), cas(1, 6e7)];
  const racing = ({ plan }) => plan.ops.filter(({ f }) => f === 'cas');
  const killsLeftIf = async (isRace) => {
    const fails = (run) => {
      const [a, b] = racing(run);
      return b !== undefined && (count(run, 'kill') > 0 || (isRace && a.timeNs === b.timeNs));
    };
    const firstFailing = async (candidates) => {
      const all = [...candidates];
      const index = all.findIndex(fails);
      if (index === -1) return null;
      const run = all[index];
      const witness = racing(run).map((op) => run.plan.ops.indexOf(op));
      return { reproduction: run, trial: { fails: true, provenNs: 1e8, witness, traceHash: '' }, index };
    };
    const scenario = { seed: 1, nodes: 1, concurrency: 2 };
    const reproduction = { scenario, plan: { ops, endNs: 1e8 }, failure: LOST };
    const trials = { isOver: false, firstFailing };
    return count(
      (await shrink({ reproduction, pairs: PAIRS, simplifiers: [], trials })).reproduction,
      'kill',
    );
  };
  expect([await killsLeftIf(true), await killsLeftIf(false)]).toEqual([0, 1]);
});

it('drops the load after a lost write before it minimizes the faults', async () => {
  const load = Array.from({ length: 300 }, (_, i) => ({
    thread: i % 5,
    timeNs: i * 1e7,
    f: 'add',
    value: i,
  }));
  const ops = load.toSpliced(21, 0, fault('kill', 2e8 + 1));
  const indexOf = (run, value) => run.plan.ops.findIndex((op) => op.value === value);
  const sizesWithoutFault = [];
  const firstFailing = async (candidates) => {
    for (const [index, run] of [...candidates].entries()) {
      const [setUp, ...witness] = [3, 20, 299].map((value) => indexOf(run, value));
      if (count(run, 'kill') === 0) sizesWithoutFault.push(count(run, 'add'));
      else if (![setUp, ...witness].includes(-1))
        return { reproduction: run, index, trial: { fails: true, provenNs: run.plan.endNs, witness } };
    }
    return null;
  };
  const scenario = { seed: 1, nodes: 1, concurrency: 5 };
  const reproduction = { scenario, plan: { ops, endNs: 3e9 }, failure: LOST };
  const trials = { isOver: false, firstFailing };
  const { plan } = (await shrink({ reproduction, pairs: PAIRS, simplifiers: [], trials })).reproduction;
  expect(plan.ops.map(({ f, value }) => (f === 'add' ? value : f))).toEqual([3, 20, 'kill', 299, 'start']);
  expect(sizesWithoutFault[0]).toBeLessThan(50);
});

it('needs few replays for each write of a failure that needs hundreds of writes', async () => {
  const writes = 120;
  const load = Array.from({ length: 2 * writes }, (_, i) => ({
    thread: 0,
    timeNs: i * 2e8,
    f: i % 2 === 0 ? 'add' : 'read',
  }));
  const replayed = new Set();
  const firstFailing = async (candidates) => {
    let index = 0;
    for (const run of candidates) {
      const { ops, endNs } = run.plan;
      replayed.add(JSON.stringify(run));
      const fails = count(run, 'add') === writes && count(run, 'kill') > 0 && endNs > 40e9;
      const witness = [ops.findLastIndex(({ f }) => f === 'read')];
      if (fails && witness[0] !== -1)
        return { reproduction: run, index, trial: { fails, provenNs: endNs, witness } };
      index++;
    }
    return null;
  };
  const plan = { ops: [fault('kill', 0), fault('kill', 0), ...load], endNs: load.at(-1).timeNs };
  const scenario = { seed: 1, nodes: 1, concurrency: 1, nemeses: [], timeLimitS: 48 };
  const killsAtSteps = new Set();
  const { reproduction, isMinimal } = await shrink({
    reproduction: { scenario, plan, failure: LOST },
    pairs: PAIRS,
    simplifiers: [],
    trials: { isOver: false, firstFailing },
    onStep: async (best) => void killsAtSteps.add(count(best, 'kill')),
  });
  expect([count(reproduction, 'add'), count(reproduction, 'read'), isMinimal]).toEqual([writes, 1, true]);
  expect(replayed.size).toBeLessThan(3 * writes);
  expect([...killsAtSteps]).toEqual([1]);
});

it.each([
  [{ node: 'api-1', message: 'no row 7' }, 1],
  [{ node: 'api-2', message: 'no row 7' }, 2],
  [{ node: 'api-1', message: 'connection refused' }, 2],
])('keeps the node that exited and its error, if one kill gives %o', async (other, kills) => {
  const firstFailing = async (candidates) => {
    const all = [...candidates];
    const index = all.findIndex((run) => count(run, 'kill') > 0);
    if (index === -1) return null;
    const exit = count(all[index], 'kill') > 1 ? { node: 'api-1', message: 'no row 31' } : other;
    return { reproduction: all[index], index, trial: { fails: true, provenNs: 3, witness: [], exit } };
  };
  const plan = { ops: [0, 1, 2].map((timeNs) => fault('kill', timeNs)), endNs: 3 };
  const reproduction = { scenario: { seed: 1, nodes: 2, concurrency: 1 }, plan, failure: LOST };
  const trials = { isOver: false, firstFailing };
  const result = await shrink({ reproduction, pairs: PAIRS, simplifiers: [], trials, hasFixedNodes: true });
  expect(count(result.reproduction, 'kill')).toBe(kills);
});

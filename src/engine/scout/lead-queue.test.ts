import { expect, it } from 'vitest';
import { LeadQueue } from './lead-queue.ts';

const LOST = { checker: 'set', type: 'lost' };

function queueOf(...leads) {
  const queue = new LeadQueue();
  for (const [failedSeeds, runCount, id = failedSeeds[0]] of leads)
    queue.update({ id, failedSeeds, runCount, anomalies: [LOST], scenario: { timeLimitS: 12 } });
  return queue;
}

function takeAll(queue) {
  const seeds = [];
  for (let lead = queue.take(60); lead !== undefined; lead = queue.take(60)) seeds.push(lead.seed);
  return seeds;
}

it("prefers the lead that fails most often, and leaves seeds to the soak's own search", () => {
  const queue = queueOf([[10], 1], [[20, 21, 22, 23], 4]);
  expect(takeAll(queue)).toEqual([20, 21]);
  queue.addOwnSeed();
  expect(takeAll(queue)).toEqual([10]);
});

it('tries a violated invariant once', () => {
  expect(takeAll(queueOf([[], 1, 10]))).toEqual([10]);
});

it('ends a running seed only for a lead that has recurred, and that fits into the budget', () => {
  const [once, twice] = [queueOf([[10], 1]), queueOf([[10, 11], 2])];
  expect([once.outranks(0, 60), twice.outranks(0, 60), twice.outranks(0, 11)]).toEqual([false, true, false]);
  twice.take(60);
  expect(twice.outranks(0, 60)).toBe(false);
});

it('ends the seed of a lead only for a clearly better one', () => {
  const queue = queueOf([[10, 11, 12, 13], 4], [[20, 21, 22, 23], 4]);
  expect(queue.outranks(queue.take(60).seed, 60)).toBe(false);
  const improving = queueOf([[], 1, 10]);
  const { seed } = improving.take(60);
  improving.update({ id: 10, variant: 1, failedSeeds: [11, 12], runCount: 2, scenario: { timeLimitS: 12 } });
  expect(improving.outranks(seed, 60)).toBe(true);
});

it.each([
  ['its real seed passes', { seed: 10, valid: true, anomalies: [] }, [10], false],
  [
    'its real seed fails in any way',
    { seed: 10, valid: false, anomalies: [{ checker: 'other' }] },
    [10],
    true,
  ],
  ['another seed fails in the same way', { seed: 0, valid: false, anomalies: [LOST] }, [], true],
  [
    'another seed fails in another way',
    { seed: 0, valid: false, anomalies: [{ checker: 'other' }] },
    [],
    false,
  ],
])('reports a kind of anomaly once if %s', (_, result, realSeeds, hasRecurred) => {
  const queue = queueOf([[10, 11], 2], [[20], 1]);
  queue.take(60);
  expect(queue.failures([result])).toEqual([{ ...LOST, realSeeds, hasRecurred }]);
});

it.each([
  ['has failed once', [[10], 1], 2],
  ['fails seldom', [[10], 3], 3],
  ['has only violated an invariant', [[], 1, 10], 4],
])('a lead that %s ends a seed whose rounds keep passing', (_, lead, roundCount) => {
  const queue = queueOf(lead);
  expect([queue.outranks(0, 60, roundCount - 1), queue.outranks(0, 60, roundCount)]).toEqual([false, true]);
});

it('tries a long lead although only a part of it fits into the budget', () => {
  const queue = new LeadQueue();
  queue.update({ id: 10, failedSeeds: [10, 11], runCount: 2, scenario: { timeLimitS: 20 } });
  expect([queue.outranks(0, 11), queue.outranks(0, 13)]).toEqual([false, true]);
});

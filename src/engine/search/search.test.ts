import { expect, it } from 'vitest';
import { WAIT } from '../pool/batch.ts';
import { OrderedSearch, Search } from './search.ts';

const RARE_SEED = 5;
const strategyOf = (spec) => spec.open?.strategy ?? 'branch';

/** Every run reaches one common state, and one run also a rare state at 4 s. */
function outcomeOf(spec, costs) {
  const scenario = spec.scenario ?? { seed: spec.seed, nemeses: ['kill'], timeLimitS: 10 };
  const states = [[1, 1e9], ...(scenario.seed === RARE_SEED ? [[2, 4e9]] : [])];
  const events = costs[strategyOf(spec)] ?? 1000 + (spec.seed % 7) * 100;
  return { result: { valid: true, scenario, events }, wallMs: 0, states };
}

/** The seeds, if up to `inFlightMax` of them run at a time. */
function specsWith({ inFlightMax = 1, costs = {}, input = {} }) {
  const search = new OrderedSearch(new Search({ target: 'any', ...input }, { kind: 'server' }, 0));
  const jobs = [];
  let done = 0;
  for (const job of search.jobs(0, 400)) {
    if (job !== WAIT) jobs.push(job);
    if (job === WAIT || jobs.length - done >= inFlightMax)
      search.add(jobs[done], outcomeOf(jobs[done++].spec, costs));
  }
  return jobs.map(({ spec }) => spec);
}

it('chooses the same seeds however far the workers run ahead', () => {
  expect(specsWith({})).toHaveLength(400);
  expect(specsWith({ inFlightMax: 7 })).toEqual(specsWith({}));
  expect(specsWith({ inFlightMax: 1000 })).toEqual(specsWith({}));
});

it('branches early, just after the rarest state', () => {
  const branches = specsWith({}).filter((spec) => 'scenario' in spec);
  expect(branches[0].seed).toBeLessThan(12);
  expect(branches.find(({ seed }) => seed > 20).scenario).toMatchObject({
    seed: RARE_SEED,
    forks: [{ atNs: 4.001e9 }],
  });
});

it('gives an expensive strategy fewer seeds, and so the same share of the cost', () => {
  const shareOf = (cost) => {
    const costs = { 'very-long': cost };
    const events = specsWith({ costs }).map((spec) => [
      strategyOf(spec),
      outcomeOf(spec, costs).result.events,
    ]);
    const sum = (list) => list.reduce((total, [, each]) => total + each, 0);
    return sum(events.filter(([strategy]) => strategy === 'very-long')) / sum(events);
  };
  expect(shareOf(1000)).toBeCloseTo(0.08, 1);
  expect(shareOf(10_000)).toBeCloseTo(0.08, 1);
});

it('tries every strategy, except those that would override what the user has given', () => {
  const used = (input) => [...new Set(specsWith({ input }).map(strategyOf))].sort().join(' ');
  expect(used({})).toBe('adaptive branch fault-free long solo timed very-long');
  expect(used({ nemeses: ['kill'] })).toBe('adaptive branch long timed very-long');
  for (const given of [{ timeLimitS: 10 }, { rate: 50 }])
    expect(used(given)).toBe('adaptive branch fault-free timed');
  expect(used({ recoveryS: 5 })).toBe('adaptive branch fault-free solo timed');
  expect(used({ nemesisIntervalS: 1 })).toBe('branch fault-free timed');
});

import { expect, it } from 'vitest';
import { WAIT } from '../pool/batch.ts';
import { OrderedSearch, Search } from './search.ts';

const RARE_SEED = 5;
const strategyOf = (spec) => spec.open?.strategy ?? 'branch';

/** Every run reaches one common state, and one run also a rare state at 4 s. */
function outcomeOf(spec, costs, usedLinks) {
  const scenario = spec.scenario ?? { seed: spec.seed, nemeses: ['kill'], timeLimitS: 10 };
  const states = [[1, 1e9], ...(scenario.seed === RARE_SEED ? [[2, 4e9]] : [])];
  const events = costs[strategyOf(spec)] ?? 1000 + (spec.seed % 7) * 100;
  const traffic = { counts: { ok: 1 }, coverage: { usedLinks } };
  return { result: { valid: true, scenario, events, ...traffic }, wallMs: 0, states };
}

/** The seeds, if up to `inFlightMax` of them run at a time. */
function specsWith({ inFlightMax = 1, costs = {}, input = {}, usedLinks = undefined }) {
  const search = new OrderedSearch(
    new Search({ target: 'any', ...input }, { kind: 'server', nodeCount: 3 }, 0),
  );
  const jobs = [];
  let done = 0;
  for (const job of search.jobs(0, 400)) {
    if (job !== WAIT) jobs.push(job);
    if (job === WAIT || jobs.length - done >= inFlightMax)
      search.add(jobs[done], outcomeOf(jobs[done++].spec, costs, usedLinks));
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
  expect(branches[0].seed).toBeLessThan(13);
  expect(branches.find(({ seed }) => seed > 20).scenario).toMatchObject({
    seed: RARE_SEED,
    forks: [{ atNs: 4.001e9 }],
  });
});

it('gives an expensive strategy fewer seeds, and so the same share of the cost', () => {
  const shareOf = (cost) => {
    const costs = { long: cost };
    const events = specsWith({ costs }).map((spec) => [
      strategyOf(spec),
      outcomeOf(spec, costs).result.events,
    ]);
    const sum = (list) => list.reduce((total, [, each]) => total + each, 0);
    return sum(events.filter(([strategy]) => strategy === 'long')) / sum(events);
  };
  expect(shareOf(1000)).toBeCloseTo(0.12, 1);
  expect(shareOf(10_000)).toBeCloseTo(0.12, 1);
});

it('tries every strategy, except those that would override what the user has given', () => {
  const used = (input) => [...new Set(specsWith({ input }).map(strategyOf))].sort().join(' ');
  expect(used({})).toBe('adaptive branch brief fault-free long steps');
  expect(used({ nemeses: ['kill'] })).toBe('adaptive branch brief long');
  expect(used({ nemeses: ['none'] })).toBe('branch timed');
  expect(used({ nemeses: ['step'] })).toBe('branch steps');
  for (const given of [{ timeLimitS: 10 }, { rate: 50 }, { recoveryS: 5 }])
    expect(used(given)).toBe('adaptive branch brief fault-free steps');
  expect(used({ nemesisIntervalS: 1 })).toBe('branch fault-free timed');
  expect(used({ pace: 'brief' })).toBe('branch brief fault-free');
});

it('begins with a burst, and follows the shape that it shows from the second seed on', () => {
  const [first, ...others] = specsWith({ usedLinks: [], inFlightMax: 7 }).filter((spec) => 'open' in spec);
  expect(first.open).toMatchObject({ strategy: 'fault-free', shape: { kind: 'replicated' } });
  expect(new Set(others.map(({ open }) => open.shape.kind))).toEqual(new Set(['single']));
  expect(others.map(strategyOf)).not.toContain('adaptive');
});

it('begins with faults if only a few seeds are planned', () => {
  const search = new Search({ target: 'any' }, { kind: 'server', nodeCount: 3 }, 0, 2);
  expect([0, 1].map((seed) => strategyOf(search.next(seed)))).toEqual(['adaptive', 'adaptive']);
});

it('gives each workload of services the whole opening, round by round', () => {
  const roles = { db: {}, api: { count: 2 } };
  const target = { kind: 'server', roles, clientRole: 'api', nodeCount: 3, clients: { a: {}, b: {} } };
  const search = new Search({ target: 'any', workload: 'all' }, target, 0);
  const seeds = Array.from({ length: 12 }, (_, seed) => search.next(seed).open);
  expect(seeds.map(({ strategy, round }) => `${strategy} ${round}`)).toEqual(
    ['fault-free 0', 'steps 0', 'steps 1', 'brief 0', 'steps 2', 'brief 1'].flatMap((each) => [each, each]),
  );
  expect(search.openingSeeds).toBe(seeds.length);
  expect(new Search({ target: 'any', nemeses: ['kill'] }, target, 0).openingSeeds).toBe(0);
});

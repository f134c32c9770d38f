import { expect, it } from 'vitest';
import { recipeNamed } from './recipes.ts';
import { Search } from './search.ts';

const TARGET = { kind: 'server', nodeCount: 3, clients: { set: {}, register: {} } };
const REAL = { capabilities: ['net.partition', 'process.kill', 'process.pause', 'disk.power-failure'] };

const choicesOf = ({ open }) => [open, ...(open.later ?? [])];

/** A recipe costs 1,000 events for each unit that it declares. `outcome` may change the rounds that ran. */
function searched({
  bootEvents = 0,
  seeds = 12,
  input = {},
  real,
  roundsPerSeed = 'fitted',
  outcome = (all) => all,
}) {
  const search = new Search({ target: 'any', ...input }, TARGET, 0, Infinity, real, undefined, roundsPerSeed);
  const specs = Array.from({ length: seeds }, (_, seed) => {
    const spec = search.next(seed);
    const planned = choicesOf(spec).map(({ recipe }) => ({
      recipe,
      events: 1000 * recipeNamed(recipe).cost,
      durationMs: 6000,
      effectiveFaults: 1,
    }));
    const rounds = outcome(planned);
    const result = {
      valid: true,
      scenario: { nemeses: recipeNamed(planned[0].recipe).isFaultFree ? [] : ['kill'], timeLimitS: 6 },
      counts: { ok: 1 },
      bootEvents,
      events: rounds.reduce((sum, { events }) => sum + events, bootEvents),
      ...(planned.length > 1 && { rounds }),
    };
    search.learn(spec, { result, wallMs: 6000 * rounds.length + 8000 });
    return spec;
  });
  return { lives: specs.map(choicesOf), recipes: search.summary.recipes };
}

const lengths = ({ lives }) => lives.map(({ length }) => length);

it('boots for each recipe where a boot is cheap', () => {
  expect(new Set(lengths(searched({ bootEvents: 40 })))).toEqual(new Set([1]));
});

it('adds rounds until they cost three times as much as the boot', () => {
  const shared = searched({ bootEvents: 1500 }).lives.filter(({ length }) => length > 1);
  expect(shared.length).toBeGreaterThan(5);
  for (const life of shared) {
    const costs = life.map(({ recipe }) => 1000 * recipeNamed(recipe).cost);
    const total = costs.reduce((sum, cost) => sum + cost);
    expect([total - costs.at(-1) < 4500, total >= 4500]).toEqual([true, true]);
    expect(life.some(({ recipe }) => recipeNamed(recipe).isFaultFree)).toBe(false);
  }
});

it.each([
  ['a time limit', { input: { timeLimitS: 20 } }],
  ['one round per seed', { roundsPerSeed: 1 }],
])('has no rounds if the user gives %s', (_, options) => {
  expect(new Set(lengths(searched({ bootEvents: 1e6, ...options })))).toEqual(new Set([1]));
});

it('runs a recipe for each workload before it repeats one, although a cluster has a single workload', () => {
  const { lives } = searched({ bootEvents: 3000, input: { workload: 'all' }, seeds: 30 });
  for (const life of lives) expect(new Set(life.map(({ workload }) => workload)).size).toBe(1);
  const workloads = lives
    .flat()
    .flatMap(({ recipe, workload }) => (recipe === 'racing-steps' ? workload : []));
  expect(workloads.length).toBeGreaterThan(3);
  for (let i = 1; i < workloads.length; i += 2) expect(workloads[i]).not.toBe(workloads[i - 1]);
});

it('counts only the rounds that began, and gives no credit for one without effect', () => {
  const outcome = (all) => all.slice(0, 2).map((each, i) => ({ ...each, effectiveFaults: 1 - i }));
  const { lives, recipes } = searched({ bootEvents: 3000, seeds: 2, outcome });
  const [first, second, third] = lives[1].map(({ recipe }) => recipes.find(({ name }) => name === recipe));
  expect([first, second, third]).toMatchObject([
    { seeds: 1, unknownSeeds: 0 },
    { seeds: 1, unknownSeeds: 1 },
    { seeds: 0, missingSeeds: 1 },
  ]);
});

it('fills a short real budget with one seed, and leaves out what is too long', () => {
  const { lives } = searched({ real: { ...REAL, budget: { leftMs: 38_000 } }, seeds: 2 });
  expect(lives[1]).toHaveLength(6);
  expect(lives[1].map(({ recipe }) => recipe)).not.toContain('long-faults');
});

it('gives a real seed three times its measured overhead if the budget is long', () => {
  const { lives } = searched({ real: REAL, seeds: 3 });
  // The burst shows no recovery, so the second seed assumes 15 s. It then measures 8 s.
  expect(lives.map(({ length }) => length).slice(1)).toEqual([8, 4]);
});

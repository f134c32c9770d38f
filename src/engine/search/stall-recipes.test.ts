import { expect, it } from 'vitest';
import { KeyedRandom } from '../../core/random.ts';
import { KnownSites } from './known-sites.ts';
import { recipeNamed } from './recipes.ts';

const TRIED = { 'before delay': 1, 'after delay': 1 };
const site = (id, onlyDuring = [], tries = {}) => ({ id, calls: 5, onlyDuring, tries });
const several = (prefix, count, ...rest) =>
  Array.from({ length: count }, (_, i) => site(prefix + i, ...rest));

function stallsOf(name, callSites, possible = []) {
  const recipe = recipeNamed(name);
  const facts = { callSites, tasks: ['compact'], members: ['n1'], nodeCount: 1 };
  const random = new KeyedRandom(1, 'search').at(0);
  const { schedule } = recipe.options({ facts, load: recipe.loads[0], turn: 0, round: 1, possible, random });
  return schedule.faults.filter(({ fault }) => fault === 'stall').map(({ texts }) => texts);
}

it('sums up the seeds, and counts a site as routine once it has occurred outside a task', () => {
  const known = new KnownSites();
  known.add([site('a', ['compact'], TRIED), site('b', ['compact'])]);
  known.add([site('a', ['snapshot'], { 'after delay': 1 }), site('b')]);
  expect(known.list).toEqual([
    { id: 'a', calls: 10, onlyDuring: ['compact', 'snapshot'], tries: { ...TRIED, 'after delay': 2 } },
    { id: 'b', calls: 10, onlyDuring: [], tries: {} },
  ]);
});

it('counts the waits for a site that a seed has not reached, or that site would always come first', () => {
  const known = new KnownSites();
  known.add([site('a', ['compact'])]);
  known.add(['a', 'a_function'].map((id) => ({ ...site(id, [], TRIED), calls: 0 })));
  expect(known.list).toEqual([site('a', ['compact'], TRIED)]);
});

it('names the routine sites that earlier seeds have not tried', () => {
  const known = [...several('old', 40, [], TRIED), ...several('new', 40), site('task', ['compact'])];
  expect(stallsOf('stalled-threads', known)[0].site).toMatch(/^new\d+(\+new\d+)+$/);
});

it('tries each site of a task once in a seed, and lets the nemesis choose while none is known', () => {
  const stalls = stallsOf('stalled-maintenance', [...several('task', 200, ['compact']), site('routine')]);
  const trials = stalls.flatMap(({ site: ids, when }) => ids.split('+').map((id) => `${id} ${when}`));
  expect(new Set(trials).size).toBe(trials.length);
  expect(trials.filter((trial) => !trial.startsWith('task'))).toEqual([]);
  expect(stallsOf('stalled-maintenance', [])[0]).toMatchObject({ during: 'compact' });
});

it('crashes a node only in a way that the soak may use', () => {
  const crashesWith = (possible) =>
    new Set(stallsOf('stalled-maintenance', [], possible).map(({ crash }) => crash));
  expect(crashesWith([])).toEqual(new Set([undefined]));
  expect(crashesWith([{ faults: [{ kind: 'kill' }], needs: [] }])).toEqual(new Set([undefined, 'kill']));
});

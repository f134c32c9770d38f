import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { readSchedule } from '../../cli/options/schedule-file.ts';
import { KeyedRandom } from '../../core/random.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { whyInapplicable } from './applicable-recipes.ts';
import { REPEATED_FAULTS_RECIPE as RECIPE } from './repeated-faults.ts';

const catalog = new Catalog();
const SERVICE = fileURLToPath(new URL('../../../test/fixtures/retrying-service/target.mjs', import.meta.url));
const ALONE = { calls: [], replicas: [], dependencies: [], stores: [], workers: [] };
const NODES = ['store-1', 'front-1', 'front-2'];
const CHAIN = {
  ...ALONE,
  calls: [
    ['front-1', 'front-2'],
    ['front-2', 'store-1'],
  ],
  dependencies: ['front-2', 'store-1'],
  stores: ['store-1'],
};

async function draws(facts, load, names = ['pause', 'reset', 'disconnect', 'kill', 'partition']) {
  const possible = (await catalog.all('nemesis')).filter(({ name }) => names.includes(name));
  return Array.from({ length: 48 }, (_, turn) => {
    const random = new KeyedRandom(turn, 'search').at(0);
    return RECIPE.options({ facts, load, possible, nodes: NODES, turn, round: turn, random });
  });
}

const killed = ({ schedule }) => [
  ...new Set(schedule.faults.filter(({ fault }) => fault === 'kill').flatMap(({ on }) => on)),
];

it('kills only the end of a chain of calls, or always the same replica', async () => {
  expect(new Set((await draws(CHAIN, RECIPE.loads[2])).flatMap(killed))).toEqual(new Set(['store-1']));
  const ofReplicas = (await draws({ ...ALONE, replicas: NODES }, RECIPE.loads[2])).map(killed);
  expect(new Set(ofReplicas.map(({ length }) => length))).toEqual(new Set([0, 1]));
  expect(NODES).toEqual(expect.arrayContaining(ofReplicas.flat()));
});

it.each([...RECIPE.loads, { rate: 20, timeLimitS: 8 }])(
  'fits more than ten repetitions into $timeLimitS s, in a short text that stands for them all',
  async (load) => {
    for (const { schedule, timeLimitS } of (await draws(CHAIN, load)).slice(0, 24)) {
      await resolveScenario({ target: SERVICE, on: 'sim', schedule, timeLimitS }, catalog);
      expect(
        schedule.faults.filter(({ firstAtS }) => firstAtS === schedule.faults[0].atS).length,
      ).toBeGreaterThan(15);
      expect(schedule.file.length).toBeLessThan(300);
      expect(await readSchedule(schedule.file)).toEqual(schedule);
    }
  },
);

it('uses only the nemeses that the deployment has', async () => {
  const faults = (await draws(CHAIN, RECIPE.loads[2], ['pause', 'kill'])).flatMap(
    ({ schedule }) => schedule.faults,
  );
  expect(new Set(faults.map(({ fault }) => fault))).toEqual(new Set(['pause', 'kill']));
});

it('does not apply to a server that talks to no other', () => {
  const open = { faults: true, timing: true, load: true };
  expect(whyInapplicable(RECIPE, open, ALONE)).toMatch(/needs dependencies or replicas/);
  for (const facts of [CHAIN, { ...ALONE, replicas: NODES }, undefined])
    expect(whyInapplicable(RECIPE, open, facts)).toBeUndefined();
});

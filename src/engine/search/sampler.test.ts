import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { sampleScenario } from './sampler.ts';

const catalog = new Catalog();

async function faultFreeSeeds(input) {
  const seeds = Array.from({ length: 20 }, (_, seed) => sampleScenario(input, seed, catalog));
  return (await Promise.all(seeds)).filter(({ nemeses }) => nemeses.length === 0).map(({ seed }) => seed);
}

it('includes seeds without faults only for a checker that needs them, and only if faults are sampled', async () => {
  expect(await faultFreeSeeds({ target: 'log', workload: 'queue' })).toEqual([2, 12]);
  expect(await faultFreeSeeds({ target: 'log', workload: 'set' })).toEqual([]);
  expect(await faultFreeSeeds({ target: 'log', workload: 'queue', nemeses: ['kill'] })).toEqual([]);
});

/** A workload's simplifiers terminate, and never make a correct system fail. */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { Reproduction } from '../../src/core/reproduction.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import { firstThreads, simplified } from '../../src/rca/simplify-clients.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { run } from '../../src/run.ts';
import { sample } from '../tiers.ts';

/** The last operations, whose keys and values have grown large. */
const OPS = 25;
const PROPOSALS_MAX = 200;

const catalog = new Catalog();
const targetOf = new Map<string, string>();
for (const target of catalog.names('target')) {
  for (const workload of Object.keys((await catalog.find('target', target)).plugin.clients))
    if ((await catalog.find('workload', workload)).plugin.simplifiers) targetOf.set(workload, target);
}

it.each(sample([...targetOf], 2))('%s on %s', { timeout: 120_000 }, async (workload, target) => {
  const { simplifiers = [] } = (await catalog.find('workload', workload)).plugin;
  const scenario = await swarm({ target, workload, nemeses: [], timeLimitS: 3, rate: 50 }, 0, catalog);
  const plan = planOfRun(await run({ scenario, catalog }), scenario);
  const ops = plan.ops.filter(({ timeNs }) => timeNs < 3e9).slice(-OPS);
  const first: Reproduction = {
    version: 1,
    scenario,
    plan: { version: 1, ops },
    failure: { checker: '', type: '' },
  };
  let best = first;
  let proposals = 0;
  for (const simplifier of [...simplifiers, firstThreads]) {
    for (
      let [next] = simplified(best, simplifier);
      next !== undefined;
      [next] = simplified(best, simplifier)
    ) {
      expect(++proposals).toBeLessThan(PROPOSALS_MAX);
      best = next;
    }
  }
  expect(best.plan.ops.map(({ f, timeNs }) => [f, timeNs])).toEqual(ops.map(({ f, timeNs }) => [f, timeNs]));
  const { results } = await run({ scenario, plan: best.plan, catalog });
  expect(results.filter(({ valid }) => valid === false)).toEqual([]);
});

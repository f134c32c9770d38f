import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { WAIT } from '../pool/batch.ts';
import { recipeName } from './recipe-name.ts';
import { sampleScenario } from './sampler.ts';
import { OrderedSearch, Search } from './search.ts';

const TARGET = fileURLToPath(new URL('../../../test/fixtures/async-primary/target.yaml', import.meta.url));
const catalog = new Catalog();

/** The seeds of a soak whose held faults all take `failoverMs`, if up to `inFlightMax` run at a time. */
async function specsWith({ failoverMs = undefined, inFlightMax = 1, input = {} }) {
  const { plugin: target } = await catalog.target(TARGET);
  const search = new OrderedSearch(new Search({ target: TARGET, on: 'sim', ...input }, target, 0));
  const jobs = [];
  let done = 0;
  for (const job of search.jobs(0, 40)) {
    if (job !== WAIT) jobs.push(job);
    if (job !== WAIT && jobs.length - done < inFlightMax) continue;
    const failoverSummary = failoverMs && { longestMs: failoverMs };
    const result = { valid: true, scenario: { nemeses: [] }, counts: { ok: 1 }, events: 1, failoverSummary };
    search.add(jobs[done++], { result, wallMs: 0 });
  }
  return jobs.map(({ spec }) => spec);
}

async function firstScenario(recipe, options) {
  const { input, open, seed } = (await specsWith(options)).find((spec) => recipeName(spec) === recipe);
  return sampleScenario(input, open, seed, catalog);
}

it('measures the failover right after the burst, and every later seed knows it', async () => {
  const specs = await specsWith({ failoverMs: 21_300 });
  expect(specs.slice(0, 2).map(recipeName)).toEqual(['burst', 'failover']);
  expect(specs.slice(2).every(({ open }) => open.facts.failoverS === 21.3)).toBe(true);
  expect(await specsWith({ failoverMs: 21_300, inFlightMax: 100 })).toEqual(specs);
});

it('tries a kill if a partition has not deposed a declared leader, and then continues', async () => {
  const specs = await specsWith({ inFlightMax: 100 });
  const scenarios = await Promise.all(
    specs.slice(1, 4).map(({ input, open, seed }) => sampleScenario(input, open, seed, catalog)),
  );
  const held = scenarios.filter(({ pace }) => pace === 'failover');
  expect(held.map(({ nemeses }) => nemeses)).toEqual([['partition'], ['kill']]);
});

it.each([{ nemeses: ['clock'] }, { nemesisTargets: ['followers'] }])(
  'holds no fault with %j',
  async (input) => {
    expect((await specsWith({ input })).map(recipeName)).not.toContain('failover');
  },
);

it('scales the recipes for replicas to a slow failover, and leaves them alone after a fast one', async () => {
  const slow = { nemesisIntervalS: 22, timeLimitS: 132, rate: 6, recoveryS: 43 };
  expect(await firstScenario('leader-kills', { failoverMs: 21_300 })).toMatchObject(slow);
  const fast = { nemesisIntervalS: 1, timeLimitS: 25, rate: 30, recoveryS: 10 };
  expect(await firstScenario('leader-kills', { failoverMs: 1500 })).toMatchObject(fast);
  const input = { timeLimitS: 50, recoveryS: 5 };
  expect(await firstScenario('leader-kills', { failoverMs: 21_300, input })).toMatchObject(input);
});

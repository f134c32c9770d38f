/** Which operation each step is attributed to, when concurrent requests wait for each other. */

import { expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { catalog, observe, stepsOfReplay } from './gateway-store.ts';

const IDS = [0, 1, 2];
const input = { target: './test/fixtures/pooled-service/target.ts', on: 'sim', concurrency: 3, seed: 1 };
const ops = [
  ...IDS.map((id) => ({ thread: id, timeNs: 0.5e9 + id * 1e6, f: 'submit', value: id })),
  { thread: 0, timeNs: 2e9, f: 'effects', value: null },
];
const reproduction = {
  scenario: await resolveScenario(input, catalog),
  plan: { version: 1, ops },
  failure: {},
};
const replay = await observe(reproduction, catalog, { hasActions: true });

it.each(IDS)('follows request %i through a pool, a lock, a timer and a worker', (id) => {
  const { steps } = stepsOfReplay({ ...replay, witness: [id] }, ['api-1', 'store-1']);
  const calls = steps.filter(({ title }) => title.startsWith('GET '));
  const pathsOf = (test) => calls.filter(test).map(({ title }) => title.slice('GET '.length));
  const own = [`/pooled/${id}`, `/locked/${id}`, `/enqueue/${id}`];
  expect(pathsOf(({ operation }) => operation === id)).toEqual(own);
  expect(pathsOf(({ isWitness }) => isWitness)).toEqual([...own, '/poll', `/done/${id}`]);
});

it('folds the calls of other requests', () => {
  const { steps } = stepsOfReplay({ ...replay, witness: [0, 1] }, ['api-1', 'store-1']);
  const ofOther = steps.filter(({ title }) => /^GET .*\/2$/.test(title));
  expect(ofOther.map(({ isFolded }) => isFolded)).toEqual([true, true, true, true]);
});

it('tracks promises without changing the run', async () => {
  expect((await observe(reproduction, catalog)).trace.hash).toBe(replay.trace.hash);
});

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import { sampleScenario } from './sampler.ts';

const catalog = new Catalog();

function sample(input, count = 20) {
  return Promise.all(Array.from({ length: count }, (_, seed) => sampleScenario(input, seed, catalog)));
}

async function faultFree(input) {
  return (await sample(input)).filter(({ nemeses }) => nemeses.length === 0);
}

it('checks that operations are answered in every tenth seed, which has no faults', async () => {
  const scenarios = await faultFree({ target: 'log', workload: 'set' });
  expect(scenarios.map(({ seed }) => seed)).toEqual([2, 12]);
  expect(reproduceCommand(scenarios[0])).toContain(' --also-check answered ');
  const withOwnChecker = await faultFree({ target: 'log', workload: 'queue' });
  expect(withOwnChecker.map(({ extraCheckers }) => extraCheckers)).toEqual([undefined, undefined]);
});

it("has no seeds without faults if the faults are given, or for a user's workload", async () => {
  expect(await faultFree({ target: 'log', workload: 'queue', nemeses: ['kill'] })).toEqual([]);
  const workload = fileURLToPath(new URL('../../../workloads/register.ts', import.meta.url));
  expect(await faultFree({ target: 'raft', workload })).toEqual([]);
});

it('samples a nemesis that `all` leaves out, but never together with its rival', async () => {
  const mixes = (await sample({ target: 'raft' }, 150)).map(({ nemeses }) =>
    nemeses.filter((name) => name === 'lost-disk' || name === 'membership').join(),
  );
  expect(new Set(mixes)).toEqual(new Set(['', 'lost-disk', 'membership']));
});

it('tries the sampled values of a setting only in their workloads, and only unless it is given', async () => {
  const valuesOf = async (input) =>
    new Set((await sample({ target: 'crdt', ...input })).map(({ settings }) => settings.delivery.value));
  expect(await valuesOf({ workload: 'crdt' })).toEqual(new Set(['causal', 'arrival']));
  expect(await valuesOf({ workload: 'causal' })).toEqual(new Set(['causal']));
  expect(await valuesOf({ workload: 'crdt', settings: { delivery: 'causal' } })).toEqual(new Set(['causal']));
});

it('gives some seeds long outages and time to recover from them, unless the pace is given', async () => {
  const long = async (input) =>
    (await sample({ target: 'raft', ...input })).filter(({ nemesisIntervalS }) => nemesisIntervalS > 3);
  const scenarios = await long({});
  expect(scenarios.map(({ seed, triggers }) => [seed, triggers])).toEqual([
    [5, undefined],
    [15, undefined],
    [18, ['any']],
  ]);
  expect(scenarios[2].nemeses.join()).toMatch(/^(pause|partition)$/);
  for (const { recoveryS, nemesisIntervalS } of scenarios)
    expect(recoveryS).toBeGreaterThan(2 * nemesisIntervalS);
  for (const given of [{ timeLimitS: 10 }, { rate: 50 }, { recoveryS: 5 }, { nemesisIntervalS: 1 }])
    expect(await long(given)).toEqual([]);
});

it('combines every membership change with an outage', async () => {
  const distortions = ['membership', 'clock', 'packet', 'disk-slow'];
  const changing = (await sample({ target: 'raft' }, 100)).filter(({ nemeses }) =>
    nemeses.includes('membership'),
  );
  expect(changing.length).toBeGreaterThan(15);
  expect(changing.filter(({ nemeses }) => nemeses.every((name) => distortions.includes(name)))).toEqual([]);
});

/** Mistakes that a default workload would not show: each is reported once a run reaches it. */
import { afterEach, expect, it, vi } from 'vitest';
import { load, resolveScenario, run } from '../../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const RUNS = {
  background: {
    workload: 'register',
    settings: { stores: 1, backgroundKeys: 600, memoryBytes: 65_536, policy: 'tinylfu' },
  },
  commands: { workload: 'table', settings: { stores: 1, frontEnd: 'commands' } },
} as const;

async function violations(name: keyof typeof RUNS): Promise<string[]> {
  const base = { target: 'cache', nodes: 3, rate: 150, timeLimitS: 4, recoveryS: 1, seed: 1 };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...RUNS[name] }) });
  return results.flatMap(({ checker, valid, anomalies }) =>
    valid === true ? [] : [checker, ...anomalies.map(({ type }) => type)],
  );
}

it.each(Object.keys(RUNS) as (keyof typeof RUNS)[])('the run %s is valid', async (name) => {
  expect(await violations(name)).toEqual([]);
});

it.each([
  ['background', 'tiers/blocks Blocks startsWith', true, 'memory-model'],
  ['background', 'tiers/tiny-lfu TinyLfu hit', undefined, 'memory-model'],
] as const)('%s with %s returning %j violates %s', async (name, method, result, invariant) => {
  const [file, owner, member] = method.split(' ');
  const exported = load(`../targets/cache/${file}.js`)[owner!];
  vi.spyOn(exported.prototype, member!).mockReturnValue(result);
  expect(await violations(name)).toContain(invariant);
});

/** Mistakes that a default workload would not show: each is reported once a run reaches it. */
import { afterEach, expect, it, vi } from 'vitest';
import { load, resolveScenario, run } from '../../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const RUNS = {
  small: {
    workload: 'siblings',
    settings: { shards: 1, segmentBytes: 300, prefetchKeys: 0, loadFactor: 0.002, keyNames: 'twins' },
  },
  membership: {
    workload: 'set',
    rate: 40,
    nodes: 5,
    timeLimitS: 6,
    nemeses: ['membership'],
    nemesisIntervalS: 1,
    settings: { shards: 1, replicas: 3, segmentBytes: 300 },
  },
  partitioned: { workload: 'siblings', nemeses: ['partition'], nemesisIntervalS: 1, settings: { shards: 1 } },
  commands: { workload: 'staleness', settings: { shards: 1, frontEnd: 'commands' } },
  registers: { workload: 'staleness', settings: { shards: 1, frontEnd: 'registers' } },
} as const;

async function violations(name: keyof typeof RUNS): Promise<string[]> {
  const base = { target: 'kv', nodes: 3, rate: 150, timeLimitS: 4, recoveryS: 1, seed: 1 };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...RUNS[name] }) });
  return results.flatMap(({ checker, valid, anomalies }) =>
    valid === true ? [] : [checker, ...anomalies.map(({ type }) => type)],
  );
}

it.each(Object.keys(RUNS) as (keyof typeof RUNS)[])('the run %s is valid', async (name) => {
  expect(await violations(name)).toEqual([]);
});

it.each([
  ['small', 'eventual/store Store writeLeaf', undefined, 'checkpoints'],
  ['membership', 'eventual/store Store removalsSince', [], 'checkpoints'],
  ['small', 'eventual/merkle-tree MerkleTree remove', undefined, 'store-memory'],
  ['small', 'eventual/cells Cells release', undefined, 'store-memory'],
  ['small', 'eventual/store Store prefetch', undefined, 'prefetch'],
  ['small', 'eventual/read-ahead ReadAhead records', 1e9, 'prefetch'],
  ['small', 'eventual/ring Ring ownersOf', [0, 1, 2], 'ring-changes'],
  ['small', 'node KvNode role', 'starting', 'node-status'],
  ['partitioned', 'eventual/outbound-stream OutboundStream overdue', [], 'streams'],
  ['membership', 'clients/membership MembershipClient onMessage', undefined, 'admin-client'],
  ['registers', 'clients/weak WeakClient invoke', undefined, 'client-progress'],
] as const)('%s with %s returning %j violates %s', async (name, method, result, invariant) => {
  const [file, owner, member] = method.split(' ');
  const exported = load(`../targets/kv/${file}.js`)[owner!];
  vi.spyOn(exported.prototype, member!).mockReturnValue(result);
  expect(await violations(name)).toContain(invariant);
});

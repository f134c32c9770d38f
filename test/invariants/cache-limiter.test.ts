/** The reference models of the cache and the limiter: each reports a method that has stopped working. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const THROUGH = { writes: 'through', diskBytes: 1 << 20, memoryBytes: 65_536, leaseMs: 300, replicas: 1 };
const BEHIND = { ...THROUGH, writes: 'behind', flushMs: 20 };
const HOT = { hotPerS: 1, decisions: 'nodes', leaseMs: 200 };
const COLD = { ...HOT, hotPerS: 1_000_000 };
const KILL = { fault: 'kill', on: ['n1'], atS: 0.5, forS: 0.2, settings: {}, line: 1 };

it.each([
  ['cache', 'register', THROUGH, 'tiers/memory MemoryTier renew', undefined, 'memory-model'],
  ['cache', 'register', THROUGH, 'tiers/disk DiskTier add', undefined, 'disk-model'],
  ['cache', 'register', THROUGH, 'caching/entries Entries isUsable', false, 'replies'],
  ['cache', 'register', THROUGH, 'caching/entries Entries put', undefined, 'read-through'],
  ['cache', 'register', BEHIND, 'caching/write-behind WriteBehind tick', undefined, 'write-behind'],
  ['cache', 'register', THROUGH, 'store/sessions Sessions onConfirmed', undefined, 'store-protocol'],
  ['cache', 'register', THROUGH, 'store/records Records readRecord', undefined, 'recovery'],
  ['cache', 'register', THROUGH, 'ring/members Members merge', undefined, 'membership'],
  ['cache', 'register', THROUGH, 'ring/ring Ring nodesFor', [], 'routing'],
  ['cache', 'register', { ...THROUGH, hotPerS: 1 }, 'hot/hot-keys HotKeys read', 1, 'hot-keys'],
  ['limiter', 'permits', COLD, 'budget/coordinator Coordinator availableIn', 0, 'exact-decisions'],
  ['limiter', 'slots', COLD, 'durable/holds Holds release', undefined, 'ledger-model'],
  ['limiter', 'permits', HOT, 'gate/leased-tokens LeasedTokens onGrant', undefined, 'token-conservation'],
  ['limiter', 'permits', COLD, 'gate/gate Gate endTurn', undefined, 'forwarding'],
  ['limiter', 'goodput', COLD, 'backpressure/admission Admission limitFor', 0, 'admission'],
  ['limiter', 'usage', COLD, 'meter/meter Meter onTallyOf', undefined, 'metering'],
  ['limiter', 'goodput', COLD, 'backpressure/database Database work', undefined, 'replies'],
])('%s %s %j with %s returning %j violates %s', async (...row) => {
  const [target, workload, settings, method, result, invariant] = row;
  const violations = async () => {
    const scenario = await compiled.resolveScenario({
      ...{ target, workload, settings, schedule: { file: 'faults.yaml', faults: [KILL] } },
      ...{ nodes: 3, rate: 50, timeLimitS: 2, recoveryS: 0, seed: 1 },
    });
    const { results } = await compiled.run({ scenario });
    return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
  };
  expect(await violations()).toEqual([]);
  const [file, type, name] = method.split(' ');
  const module = compiled.load(`../targets/${target}/${file}.js`);
  vi.spyOn(module[type].prototype, name).mockReturnValue(result);
  expect(await violations()).toContain(invariant);
});

/** The invariants of the components of `kv` and `crdt`: each reports a method that does nothing, or lies. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';
import { SHORT_WAIT, violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

const KILL = { fault: 'kill', on: ['n3'], atS: 1, forS: 0.8, settings: {}, line: 1 };
const RUNS = {
  siblings: { target: 'kv', workload: 'siblings', settings: { shards: 1, replicas: 3, backlogBytes: 50 } },
  staleness: { target: 'kv', workload: 'staleness', settings: { shards: 1, replicas: 3 } },
  single: { target: 'kv', workload: 'set', settings: { shards: 1, replicas: 1 } },
  crdt: {
    target: 'crdt',
    workload: 'crdt',
    settings: { requests: 'probing', backlogBytes: 500, regions: 2, wanMs: 10 },
  },
  commands: { target: 'crdt', workload: 'crdt', settings: { requests: 'commands' } },
};

function inputOf(name: string) {
  return {
    ...RUNS[name as keyof typeof RUNS],
    schedule: { file: 'faults.yaml', faults: [KILL] },
    ...{ nodes: 3, rate: 100, timeLimitS: 2.5, recoveryS: 0.5, seed: 1 },
  };
}

it.each(Object.keys(RUNS))('the invariants hold for %s', async (name) => {
  expect(await violationsOf(inputOf(name), SHORT_WAIT)).toEqual([]);
});

it.each([
  ['siblings', 'eventual/streams Streams recoverBatch', undefined, 'recovery'],
  ['siblings', 'eventual/streams Streams targetsOf', [], 'watermarks'],
  ['siblings', 'eventual/store Store sumOf', { low: 0, high: 0 }, 'in-sync'],
  ['siblings', 'eventual/store Store keysAt', [], 'store-contents'],
  ['siblings', 'eventual/store Store positionOf', 0, 'quorums'],
  ['staleness', 'eventual/bounded-staleness BoundedStaleness freshMs', 1e9, 'bounded-staleness'],
  ['staleness', 'eventual/reads Reads onRead', undefined, 'requests'],
  ['single', 'eventual/handoff Handoff nextStep', { f: 'ready', node: 0, epoch: 9 }, 'handoff'],
  ['crdt', 'replica/state ReplicaState readRecord', undefined, 'recovery'],
  ['crdt', 'data/store Store apply', undefined, 'replica-state'],
  ['crdt', 'replica/anti-entropy AntiEntropy onPart', undefined, 'replica-convergence'],
  ['crdt', 'replica/request-handler RequestHandler flush', undefined, 'requests'],
  ['crdt', 'replica/request-handler RequestHandler writesOf', [], 'data-types'],
  ['crdt', 'replica/hybrid-clock HybridClock next', 2, 'hybrid-clock'],
  ['crdt', 'replica/peers Peers reportedByAll', 1e9, 'tombstone-gc'],
])('%s with %s returning %j violates %s', async (run, method, result, invariant) => {
  const [file, type, name] = method.split(' ');
  const module = compiled.load(`../targets/${RUNS[run].target}/${file}.js`);
  vi.spyOn(module[type].prototype, name).mockReturnValue(result);
  expect(await violationsUntil(invariant, inputOf(run), SHORT_WAIT)).toContain(invariant);
});

/** Invariants of the bundled targets, mostly of liveness: each reports a method that has stopped working. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';
import { scaled } from '../tiers.ts';
import { SHORT_WAIT, violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

const SNAPSHOTS = { snapshotEntries: 16, trailingEntries: 0 };
const KILL = { fault: 'kill', on: ['n3'], atS: 1, forS: 2, settings: {}, line: 1 };

/** The scenarios that have passed with the correct target. Several cases have the same scenario. */
const passed = new Set<string>();

const CASES = [
  [
    'cache',
    'register',
    { hotPerS: 1, writes: 'through', paddingBytes: 0, backgroundKeys: 0 },
    'hot/hot-keys HotKeys tick',
    'drained',
  ],
  [
    'cache',
    'register',
    { policy: 'lru', memoryBytes: 65_536 },
    'tiers/blocks Blocks release',
    'memory-accounting',
  ],
  ['crdt', 'crdt', { requests: 'varied' }, 'replica/tombstone-gc TombstoneGc tick', 'drained'],
  ['crdt', 'crdt', {}, 'replica/broadcast Broadcast onPull', 'replica-convergence'],
  ['crdt', 'causal', {}, 'replica/state ReplicaState seal', 'durable-sends'],
  ['crdt', 'causal', {}, 'replica/state ReplicaState readRecord', 'durable-updates'],
  ['kv', 'causal', {}, 'eventual/store Store set', 'durable-sends'],
  ['kv', 'causal', {}, 'eventual/merkle-tree MerkleTree remove', 'merkle-tree'],
  ['kv', 'siblings', {}, 'eventual/tombstone-gc TombstoneGc onTick', 'drained'],
  ['kv', 'set', {}, 'eventual/core ReplicaCore mergeRecords', 'replica-convergence'],
  ['limiter', 'permits', { hotPerS: 1 }, 'budget/budgets Budgets sweep', 'drained'],
  ['log', 'set', {}, 'replication/leader Leader onFollow', 'partition-convergence'],
  ['log', 'set', {}, '../raft/consensus/election Elections onVoteReply', 'partition-convergence'],
  ['operator', 'rollout', {}, 'controller/operator Operator change', 'reconciled'],
  ['operator', 'rollout', {}, 'api/informer Informer take', 'exact-cache'],
  [
    'raft',
    'register',
    SNAPSHOTS,
    'consensus/snapshot-receiver SnapshotReceiver onChunk',
    'replica-convergence',
  ],
  ['scheduler', 'effects', {}, 'worker/worker Worker onInstructions', 'workers-in-step'],
  ['scheduler', 'effects', {}, 'state/tables Tables putTenant', 'accounting'],
  ['stream', 'counter', {}, 'job-runner JobRunner tick', 'job-rebalanced'],
];

/** The sample has the first case of each target. */
const FIRST_CASES = CASES.filter(([target], i) => CASES[i - 1]?.[0] !== target);

it.each(scaled(FIRST_CASES, CASES))(
  '%s %s %j without %s violates %s',
  async (target, workload, settings, method, invariant) => {
    const input = {
      ...{ target, workload, settings, schedule: { file: 'faults.yaml', faults: [KILL] } },
      ...{ nodes: 3, rate: 50, timeLimitS: 3, recoveryS: 1, seed: 1 },
    };
    if (!passed.has(JSON.stringify(input))) expect(await violationsOf(input, SHORT_WAIT)).toEqual([]);
    passed.add(JSON.stringify(input));
    const [file, type, name] = method.split(' ');
    const module = compiled.load(`../targets/${target}/${file}.js`);
    vi.spyOn(module[type].prototype, name).mockImplementation(() => {});
    expect(await violationsUntil(invariant, input, { ...SHORT_WAIT, mutesOthers: true })).toContain(
      invariant,
    );
  },
);

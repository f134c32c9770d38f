/** A job whose state is many times its budget, and what it recovers from. */
import { afterEach, expect, it, vi } from 'vitest';
import { scopedEnv } from '../../../src/index.ts';
import { sample } from '../../../test/tiers.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { CounterClient } from '../clients/counter.ts';
import { counter } from '../jobs/counter.ts';
import { StreamNode } from '../node.ts';
import { Operator } from '../operator.ts';
import { TransactionWriter } from '../runtime/transaction-writer.ts';
import stream from '../system.ts';
import { ChangelogStore } from './changelog-store.ts';

afterEach(() => vi.restoreAllMocks());

const KEYS = Array.from({ length: 300 }, (_, i) => `key ${i}`.padEnd(140, '.'));

const ALIASES = { all: KEYS, truncated: ['a😀'.slice(0, 2)] };

/** An amount of 0 deletes the key. */
const job = {
  name: 'wide',
  output: 'latest',
  sources: [
    {
      ...counter.sources[0],
      read: ([name, value, timeMs]) => (ALIASES[name] ?? [name]).map((key) => ({ key, value, timeMs })),
    },
  ],
  stages: [
    {
      onEvent(event, context) {
        context.state = event.value === 0 ? undefined : (context.state ?? 0) + event.value;
        context.emit({ ...event, value: context.state ?? 0 });
      },
    },
  ],
};
const copy = { ...job, name: 'copy', from: { job: 'wide', name: 'saved' }, isOnDemand: true };

function start(stateBackend = 'disk', seed = 1) {
  const chosen = { stateBackend };
  const programs = [
    (env, node) => new CounterClient(env, node, job),
    (env, node) => new Operator(env, node, [job]),
    (env, node) => new CounterClient(env, node, copy),
  ];
  const target = {
    ...stream,
    program: (env) => new StreamNode(withSettings(env, chosen), {}, [job, copy]),
    clients: { test: (env, node) => programs.shift()(env, node) },
  };
  const settings = { keyGroups: 2, checkpointMs: 50, stateMemoryBytes: 4000 };
  const test = new TestCluster(target, { nodes: 1, workload: 'test', settings, seed });
  const [invoke, operator, second] = [0, 1, 2].map(() => test.client('n1'));
  const { storage } = test.cluster.world.machine('n1');
  return {
    ...{ chosen, invoke, operator, second, storage },
    tables: () => storage.list().filter((file) => /^state-\d+-\d+$/.test(file)),
    advance: (ms) => test.advance(ms),
    logged: (name) => test.logs.filter((line) => line.includes(name)),
    async restart(meanwhile = () => {}) {
      await test.advance(300);
      await test.cluster.faults.process.kill(['n1']);
      meanwhile();
      test.logs.length = 0;
      await test.cluster.faults.process.start(['n1']);
    },
    /** Adds 1 to every key, so that the output shows the state. */
    async sums(client = invoke) {
      await client('add', 'all', 1);
      const found = [];
      for (const key of [KEYS[0], KEYS[1], KEYS[150], KEYS.at(-1)])
        found.push((await client('read', key)).value);
      return found;
    },
  };
}

function withSettings(env, settings) {
  return {
    ...scopedEnv(env, { files: '', wrap: (each) => each }),
    settings: { ...env.settings, ...settings },
  };
}

it('recovers from its local files, and writes only the changed keys to a checkpoint', async () => {
  const { invoke, logged, restart, sums } = start();
  for (let i = 0; i < 5; i++) await sums();
  expect(logged('tables-compacted')).not.toEqual([]);
  await restart();
  const add = vi.spyOn(TransactionWriter.prototype, 'add');
  await invoke('add', KEYS[1], 10);
  expect(add.mock.calls.map(([, key]) => key).filter((key) => key.startsWith('0/key'))).toEqual([
    `0/${KEYS[1]}`,
  ]);
  expect(await sums()).toEqual([6, 16, 6, 6]);
  expect(logged('state-replayed')).toEqual(Array(2).fill(expect.stringMatching(/"from":[1-9]\d\d/)));
  expect(logged('state-discarded')).toEqual([]);
});

it.each(
  sample(
    [
      ['damaged', (storage, file) => storage.file(file).write(20, Uint8Array.of(1, 2, 3))],
      ['lost', (storage, file) => storage.remove(file)],
    ],
    1,
  ),
)('rebuilds only the key group of a %s file, at a restart or while it runs', async (_, damage) => {
  const { advance, logged, restart, storage, sums, tables } = start();
  await sums();
  await restart(() => damage(storage, tables()[0]));
  expect(await sums()).toEqual([2, 2, 2, 2]);
  expect(logged('state-discarded')).toHaveLength(1);
  expect(logged('"from":0')).toHaveLength(1);
  expect(logged('attempt-ended')).toEqual([]);
  await restart();
  await sums();
  // A compaction in progress would make the file obsolete.
  await advance(300);
  damage(storage, tables()[0]);
  await sums();
  expect(await sums()).toEqual([5, 5, 5, 5]);
  expect(logged('attempt-ended')).toEqual([
    expect.stringMatching(/state-\d+-\d+ (is damaged|cannot be read)/),
  ]);
});

it('rejects the files of another cluster that has the same keys and offsets', async () => {
  const [other, own] = [start('disk', 2), start()];
  await other.invoke('add', 'all', 50);
  await other.restart();
  await own.sums();
  const filesOf = ({ storage }) => storage.list().filter((file) => file.startsWith('state-'));
  await own.restart(() => {
    for (const file of filesOf(own)) own.storage.remove(file);
    for (const file of filesOf(other))
      own.storage.fileOrNew(file).write(0, other.storage.file(file).content());
  });
  expect(await own.sums()).toEqual([2, 2, 2, 2]);
  expect(own.logged('another data directory')).toHaveLength(2);
});

/** As if the broker had purged them. */
function hideTombstones() {
  const rebuilt = new Set();
  const { apply } = ChangelogStore.prototype;
  return vi.spyOn(ChangelogStore.prototype, 'apply').mockImplementation(function (records, ...rest) {
    // A replay from the start would not see the deleted values either.
    const isResumed = this.store.position.length > 0 && !rebuilt.has(this.store);
    if (!isResumed) rebuilt.add(this.store);
    apply.call(this, isResumed ? records.filter(({ value }) => value !== null) : records, ...rest);
  });
}

it('rebuilds a store that has missed a tombstone', async () => {
  const { invoke, logged, restart, sums } = start();
  await sums();
  await restart();
  const spy = hideTombstones();
  await invoke('add', 'all', 0);
  // Flushes both groups, so that the tombstones are not replayed.
  for (const key of KEYS.slice(0, 12)) await invoke('add', `${key} again`.repeat(4), 1);
  await restart(() => spy.mockRestore());
  expect(await sums()).toEqual([1, 1, 1, 1]);
  expect(logged('but its changelog has')).not.toEqual([]);
});

it('does not resurrect the keys that the memory backend has deleted', async () => {
  const { chosen, invoke, restart, sums } = start();
  await sums();
  await restart(() => Object.assign(chosen, { stateBackend: 'memory' }));
  await invoke('add', 'all', 0);
  hideTombstones();
  await restart(() => Object.assign(chosen, { stateBackend: 'disk' }));
  expect(await sums()).toEqual([1, 1, 1, 1]);
});

it('starts after the memory backend has added keys to every group', async () => {
  const { advance, chosen, invoke, logged, restart, sums } = start();
  await sums();
  await restart(() => Object.assign(chosen, { stateBackend: 'memory' }));
  for (const key of KEYS.slice(0, 6)) await invoke('add', `${key} again`, 1);
  await restart(() => Object.assign(chosen, { stateBackend: 'disk' }));
  await advance(6000);
  expect(logged('attempt-ended')).toHaveLength(1);
  expect(await sums()).toEqual([2, 2, 2, 2]);
});

it.each(['disk', 'memory'])('retains a key that ends in half a surrogate pair: %s', async (backend) => {
  const { invoke, restart, sums } = start(backend);
  for (const interrupt of [sums, restart, sums]) {
    await invoke('add', 'truncated', 1);
    await interrupt();
  }
  expect(await invoke('read', 'a\ufffd')).toMatchObject({ value: 3 });
});

it('shares its changelog and savepoints with the memory backend', async () => {
  const { chosen, operator, restart, second, sums } = start('memory');
  await sums();
  for (const [i, stateBackend] of ['disk', 'memory', 'disk'].entries()) {
    await restart(() => Object.assign(chosen, { stateBackend }));
    expect(await sums()).toEqual(Array(4).fill(i + 2));
  }
  await operator('savepoint', '', ['wide', 'saved']);
  await second('add', 'other', 1);
  await restart(() => Object.assign(chosen, { stateBackend: 'memory' }));
  expect(await sums(second)).toEqual([5, 5, 5, 5]);
});

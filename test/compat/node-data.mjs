/**
 * The data directories of the bundled systems: what a release is asked to store, and what the current build
 * must then respond. An operation is `[f, key, value, result]`, a number is a pause in ms, and a string
 * switches to another client. A result that is a Set stands for a list in any order. The data is opened once
 * for each of `openWith`, which overrides the settings. A case with `since` needs a `feature` of that
 * release, and its data must have `files`.
 */

import { RELEASES } from './observe.mjs';

/** As a result: what the release responded to the same operation. */
export const UNCHANGED = Symbol('unchanged');
export const idOf = (target, [f, key, value]) => JSON.stringify([target, f, key, value]);

export const nameOf = ({ target, workload, feature }) => [target, workload, feature].join(' ').trim();

export function casesOf(commit) {
  const commits = Object.keys(RELEASES);
  return CASES.filter(({ since }) => commits.indexOf(since) <= commits.indexOf(commit));
}

const range = (count) => Array.from({ length: count }, (_, i) => i);
const writes = (keys, value) => keys.map((key) => ['write', `${key}`, value(key)]);
const reads = (keys, value) => keys.map((key) => ['read', `${key}`, null, value(key)]);
const QUOTA = { limit: 30, windowMs: 86_400_000 };
const [FLUSHED, UNFLUSHED] = [range(20).slice(0, 10), range(20).slice(10)];

const KEYS = ['a', 'b', 'c', 'd', 'e', 'ключ'];
const addToAll = (amount) => KEYS.map((key, i) => ['add', key, amount * (1 + i)]);
const sumsOfAll = (amount) => KEYS.map((key, i) => ['read', key, null, amount * (1 + i)]);
const submits = (ids) => ids.map((id) => ['submit', '', id]);
const SAVEPOINT = ['savepoint', '', ['counter', 'copy'], UNCHANGED];
const STREAM = { keyGroups: 2, checkpointMs: 100, segmentBytes: 2000 };
/** The budget is so small that the restored state goes to tables. */
const BACKENDS = [{ stateBackend: 'memory' }, { stateBackend: 'disk', stateMemoryBytes: 500 }];
const ON_DISK = { since: '3870c82a', feature: 'on disk', target: 'stream', openWith: BACKENDS.toReversed() };
const BACKUP = 'n1/backup-000001-000002';
const transfer = (from, to, amount) => ['transfer', '', { from, to, amount }];
const balances = (...first) => ['read', '', null, { ...Array(8).fill(10), ...first }];
const send = (key, value) => ['send', key, value];
const poll = (records) => ['poll', '', [['poll']], [['poll', records]]];
const polled = (first, values) => values.map((value, i) => [first + i, value]);
const command = (f, argument, result) => [f, '', [argument], result];
const RESEARCH = { tenant: 'research', task: 'work' };
const scan = (version, first) => [
  'scan',
  '',
  null,
  {
    version,
    rows: [
      [1, first],
      [2, 1],
    ],
  },
];

const CASES = [
  {
    // Full and incremental snapshots, dropped segments, and entries after the snapshot.
    target: 'raft',
    workload: 'register',
    settings: { snapshotEntries: 16, segmentBytes: 1000 },
    store: [...writes(range(30), () => 0), ...writes(range(30), (key) => key + 1)],
    check: reads(range(30), (key) => key + 1),
  },
  {
    // Keys in the store, entries in the disk tier, and updates that only a cache has.
    target: 'cache',
    workload: 'register',
    settings: { writes: 'behind', flushMs: 60_000, segmentBytes: 512 },
    store: [
      ...writes(FLUSHED, (key) => key),
      3000,
      ...reads(FLUSHED, (key) => key),
      500,
      ...writes(UNFLUSHED, (key) => key),
    ],
    check: reads(range(20), (key) => key),
  },
  {
    target: 'limiter',
    workload: 'quota',
    settings: { snapshotEntries: 16 },
    store: range(25).map(() => ['take', 'k', { permits: 1, ...QUOTA }]),
    check: [
      ['take', 'k', { permits: 6, ...QUOTA }, 0],
      ['take', 'k', { permits: 5, ...QUOTA }, 5],
    ],
  },
  {
    target: 'limiter',
    workload: 'usage',
    settings: { segmentBytes: 256 },
    store: range(30).map((i) => ['count', '', { key: `k${i % 3}`, amount: 1 + (i % 3) }]),
    check: range(3).map((i) => ['estimate', '', { key: `k${i}` }, 10 * (1 + i)]),
  },
  {
    // A compacted changelog and a savepoint, both in the job's first version, which is then upgraded.
    target: 'stream',
    workload: 'counter',
    settings: { ...STREAM, upgradeAfter: 1000 },
    openWith: BACKENDS.map((backend) => ({ ...backend, upgradeAfter: 1 })),
    store: [...addToAll(1), ...addToAll(2), 'operator', SAVEPOINT, 'counter', ...addToAll(4)],
    check: [
      ...sumsOfAll(7),
      ...addToAll(8),
      ...sumsOfAll(15),
      'operator',
      SAVEPOINT,
      'copy of counter',
      ['add', 'other', 1],
      ...sumsOfAll(15),
    ],
  },
  {
    // Open windows with their timers, and the keys that deduplicate a submission.
    target: 'stream',
    workload: 'effects',
    settings: { ...STREAM, effects: 'windows' },
    openWith: BACKENDS,
    store: submits(range(10)),
    check: [...submits([0, 9, 10]), ['effects', '', null, new Set(range(11))]],
  },
  {
    target: 'stream',
    workload: 'bank',
    settings: STREAM,
    openWith: BACKENDS,
    store: [transfer(0, 1, 7), transfer(1, 2, 12)],
    check: [balances(3, 5, 22), transfer(2, 0, 21), balances(24, 5, 1)],
  },
  {
    // Several segments, a transaction and a consumer group's offset.
    target: 'log',
    workload: 'log',
    settings: { segmentBytes: 300 },
    store: [
      ...range(12).map((i) => ['send', '', [send(0, i)]]),
      ['txn', '', [send(1, 20), send(1, 21)]],
      ['subscribe', '', [1]],
      1000,
      ['poll', '', [['poll']]],
      ['send', '', [send(1, 22)]],
    ],
    check: [
      ['assign', '', [1]],
      poll({ 1: [...polled(0, [20, 21]), ...polled(3, [22])] }),
      ['assign', '', [0]],
      // A poll returns one segment.
      ...[0, 4, 8].map((at) => poll({ 0: polled(at, range(12).slice(at, at + 4)) })),
      ['send', '', [send(0, 12)], [send(0, [12, 12])]],
      ['subscribe', '', [1]],
      3000,
      poll({ 1: polled(3, [22]) }),
    ],
  },
  {
    // Compacted segments, with tombstones.
    target: 'log',
    workload: 'table',
    settings: { segmentBytes: 300 },
    store: [
      ...writes(range(10), () => 0),
      ...writes(range(10), (key) => (key < 2 ? null : key)),
      3000,
      ...writes([9], () => 90),
    ],
    check: reads(range(10), (key) => (key < 2 ? null : key === 9 ? 90 : key)),
  },
  {
    // The Raft groups of the strongly consistent keys.
    target: 'kv',
    workload: 'register',
    settings: { shards: 2, snapshotEntries: 8, segmentBytes: 1000 },
    store: [...writes(range(20), () => 0), ...writes(range(20), (key) => key + 1)],
    check: reads(range(20), (key) => key + 1),
  },
  {
    // A checkpoint and a journal, with concurrent values and a tombstone.
    target: 'kv',
    workload: 'siblings',
    settings: { segmentBytes: 500, ringSnapshots: 'eager' },
    store: [
      ...writes(range(20), (value) => ({ value })),
      ...writes([1], () => ({ value: 100 })),
      ['read', '0', null],
      ['remove', '0', {}],
    ],
    check: reads(range(20), (key) => new Set([[], [1, 100]][key] ?? [key])),
  },
  {
    // Every type, at the top level (even keys) and as a field of a map.
    target: 'crdt',
    workload: 'crdt',
    settings: { segmentBytes: 500 },
    store: range(2).flatMap((i) => [
      ['increment', `g-counter-${i}`, 3],
      ['increment', `pn-counter-${i}`, 3],
      ['decrement', `pn-counter-${i}`, 5],
      ...[1, 2].flatMap((value) => [
        ['add', `g-set-${i}`, value],
        ['add', `or-set-${i}`, value],
        ['write', `lww-register-${i}`, value],
        ['write', `mv-register-${i}`, value],
      ]),
      ['remove', `or-set-${i}`, 1],
    ]),
    check: range(2).flatMap((i) =>
      Object.entries({
        'g-counter': 3,
        'pn-counter': -2,
        'g-set': [1, 2],
        'or-set': [2],
        'lww-register': 2,
        'mv-register': [2],
      }).map(([type, value]) => ['read', `${type}-${i}`, null, { value }]),
    ),
  },
  {
    target: 'crdt',
    workload: 'sequence',
    settings: { segmentBytes: 300 },
    store: [...range(12).map((i) => ['add', '0', i]), ['remove', '0', 3], ['read', '0', null]],
    check: [['read', '0', null, UNCHANGED]],
  },
  {
    // A tenant, a schedule, and jobs that are done, dead, running and blocked.
    target: 'scheduler',
    workload: 'effects',
    settings: { snapshotEntries: 8, segmentBytes: 1000 },
    store: [
      ...submits(range(8)),
      'operator',
      command('tenant', { name: 'research', weight: 2, slots: 40 }),
      command('plan', { id: 'yearly', task: 'work', line: '0 2 1 7 *' }),
      command('submit', { ...RESEARCH, id: 'dead', input: '1 9', attempts: 1 }),
      2000,
      command('submit', { ...RESEARCH, id: 'running', input: '1000' }),
      command('submit', { ...RESEARCH, id: 'blocked', input: '1', after: ['running'] }),
      command('runs', 'yearly'),
    ],
    check: [
      ...submits([0]),
      'operator',
      command('job', 'dead', { state: 'dead' }),
      command('runs', 'yearly', UNCHANGED),
      3000,
      command('ledger', null, {
        open: 0,
        tenants: [{}, { name: 'research', weight: 2, quota: { slots: 40 } }],
      }),
      ...[...range(8).map(String), 'running', 'blocked'].map((id) => command('job', id, { state: 'done' })),
    ],
  },
  {
    // The API objects, a migrated database on its volumes, and a backup that lacks the last write.
    target: 'operator',
    workload: 'migration',
    settings: { snapshotEntries: 32, segmentBytes: 4000, leaseMs: 900, podStartMs: 10, nodeGraceMs: 500 },
    store: [
      ['declare', '', { size: 3, version: '1.0', backups: undefined }],
      4000,
      ...[1, 1, 2].map((id) => ['increment', '', id]),
      ['migrate', '', null],
      4000,
      ['back-up', '', null],
      ['increment', '', 1],
    ],
    check: [
      ['observe', '', null, { generation: 1, said: { isReady: true }, migrations: [[1, true]] }],
      scan(1, 3),
      ['rebuild', '', null],
      4000,
      scan(1, 2),
    ],
  },
  {
    target: 'lab',
    workload: 'experiments',
    store: [
      ['experiment', '', { seed: 7, lies: false }],
      ['recall', '', { node: 'n2', number: 1 }],
    ],
    check: [
      ['recall', '', { node: 'n2', number: 1 }, UNCHANGED],
      ['experiment', '', { seed: 8, lies: false }, { number: 2 }],
    ],
  },
  {
    // A full scheduled backup with incremental ones, and writes that a restore of them undoes.
    since: '3870c82a',
    feature: 'with backups',
    files: /^backup-\d+-\d+$/,
    target: 'raft',
    workload: 'register',
    settings: { backupIntervalMs: 2000 },
    store: [
      ...writes(range(5), () => 1),
      3000,
      'operator',
      command('verify', BACKUP),
      'register',
      ...writes(range(5), () => 2),
    ],
    check: [
      ...reads(range(5), () => 2),
      'operator',
      command('verify', BACKUP, UNCHANGED),
      command('restore', BACKUP),
      'register',
      ...reads(range(5), () => 1),
    ],
  },
  {
    // The tables of open windows and of their timers.
    ...ON_DISK,
    files: /^timers-/,
    workload: 'effects',
    settings: { ...STREAM, ...BACKENDS[1], effects: 'windows' },
    store: submits(range(10)),
    check: [...submits([0, 9, 10]), ['effects', '', null, new Set(range(11))]],
  },
  {
    // Tables of several checkpoints.
    ...ON_DISK,
    files: /^state-/,
    workload: 'counter',
    settings: { ...STREAM, ...BACKENDS[1] },
    store: [...addToAll(1), 500, ...addToAll(2), 500, ...addToAll(4)],
    check: [...sumsOfAll(7), ...addToAll(8), ...sumsOfAll(15)],
  },
];

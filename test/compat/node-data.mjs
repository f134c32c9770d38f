/**
 * The data directories of raft, the cache and the limiter: what a release is asked to store, and what the
 * current build must then respond. An operation is `[f, key, value, result]`, and a number is a pause in ms.
 */
const range = (count) => Array.from({ length: count }, (_, i) => i);
const writes = (keys, value) => keys.map((key) => ['write', `${key}`, value(key)]);
const reads = (keys, value) => keys.map((key) => ['read', `${key}`, null, value(key)]);
const QUOTA = { limit: 30, windowMs: 86_400_000 };
const [FLUSHED, UNFLUSHED] = [range(20).slice(0, 10), range(20).slice(10)];

export const CASES = [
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
];

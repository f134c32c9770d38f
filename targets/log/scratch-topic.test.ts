/** Retention, background flushing and the client library, as a guided soak runs and checks them. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

/** `wrapper` gets the original method, and then the arguments. */
function patch(method, wrapper) {
  const [file, type, name] = method.split(' ');
  const { prototype } = compiled.load(`../targets/log/${file}.js`)[type];
  const original = prototype[name];
  vi.spyOn(prototype, name).mockImplementation(function (...args) {
    return wrapper.call(this, original.bind(this), ...args);
  });
}

async function anomalies(options) {
  const scenario = await compiled.resolveScenario({ target: 'log', nodes: 3, ...options });
  const { results } = await compiled.run({ scenario });
  return results.flatMap(({ valid, anomalies }) =>
    valid === false ? anomalies.map(({ type }) => type) : [],
  );
}

function calm(scratch, more = {}) {
  const settings = {
    scratch,
    segmentBytes: 500,
    cacheBytes: 1000,
    tombstoneMs: 1000,
    quotaBytes: 200_000,
    ...more,
  };
  return anomalies({
    workload: 'table',
    concurrency: '9',
    rate: 60,
    timeLimitS: 4,
    recoveryS: 1,
    seed: 1,
    settings,
  });
}

it.each(['by-size', 'by-age', 'unsynced'])('a topic that is %s violates nothing', async (scratch) => {
  expect(await calm(scratch)).toEqual([]);
});

it.each([
  ['storage/cleaner Cleaner retain', 'retention', (retain, limits) => retain({ ...limits, bytes: 0 })],
  ['storage/cleaner Cleaner dropBefore', 'storage-layout', () => {}],
  ['storage/key-offsets KeyOffsets isOutdated', 'compaction-output', () => false],
  ['storage/slabs Slabs release', 'slab-memory', () => {}],
  ['broker/quotas Quotas charge', 'quota', () => {}],
  [
    'client/producer Producer send',
    'client-library',
    (send, to, record, done) => send(to, record, () => done(0)),
  ],
  [
    'client/consumer Consumer poll',
    'client-library',
    (poll, positions, done) => poll(positions, () => done([])),
  ],
])('a broken %s violates %s', async (method, invariant, broken) => {
  patch(method, broken);
  expect(await calm('by-size')).toContain(invariant);
});

it('a background sync that never happens violates storage-layout', async () => {
  patch(
    '../../src/index Persistence persist',
    (persist, name, ...args) => name === 'sync' || persist(name, ...args),
  );
  expect(await calm('unsynced', { segmentBytes: 1 << 20 })).toContain('storage-layout');
});

it('a producer resends a batch whose rejection arrives after its predecessor has completed', async () => {
  // The first attempt of each second batch is rejected late, as if it had overtaken the first.
  const { readHead } = compiled.load('../targets/log/batch.js');
  const rejected = new WeakSet();
  patch('client/broker-client BrokerClient request', function (send, to, request, done, ...rest) {
    const isSecond = request.kind === 'produce' && readHead(request.batch).sequence === 1;
    if (!isSecond || rejected.has(request) || this.requests.length === 0)
      return send(to, request, done, ...rest);
    rejected.add(request);
    const reject = () =>
      this.requests.some(({ batch }) => batch && readHead(batch).sequence === 0)
        ? send(to, { kind: 'offsets', partition: request.partition, timeMs: 0 }, reject)
        : done({ kind: 'refused', why: 'out-of-order' });
    reject();
  });
  expect(await calm('by-size')).toEqual([]);
  expect(await calm('by-size', { resend: 'if-busy' })).toContain('client-library');
});

const BUSY = { workload: 'set', concurrency: '12', rate: 5, opTimeoutS: 10, timeLimitS: 12, recoveryS: 5 };
const SLOW_DISK = { nemeses: ['disk-slow', 'power'], nemesisIntervalS: 2 };

it.each([
  ['has an empty log', 'by-size', { ...SLOW_DISK, seed: 366 }],
  ['has records that its leader lost', 'unsynced', { nemeses: ['power'], nemesisIntervalS: 0.7, seed: 338 }],
])('a follower that %s resynchronizes', async (_, scratch, faults) => {
  const run = (resync) => anomalies({ ...BUSY, ...faults, settings: { scratch, resync } });
  expect(await run('partial-logs')).toEqual([]);
  expect(await run('whole-logs')).not.toEqual([]);
});

it('a leader restarts a follower that retention has overtaken', async () => {
  patch('storage/partition-log PartitionLog read', function (read, from, limits, done) {
    // Otherwise the leader would repeat this read for ever.
    if (from < this.start && /#pump/.test(new Error().stack)) throw new Error('a read before the start');
    read(from, limits, done);
  });
  expect(await anomalies({ ...BUSY, ...SLOW_DISK, seed: 306, settings: { scratch: 'by-size' } })).toEqual([]);
});

it('a leader may append in the turn of its election', async () => {
  const faults = {
    nemeses: ['packet', 'partition'],
    nemesisTargets: ['bridge', 'duplicate', 'succession'],
    nemesisIntervalS: 0.25,
    triggers: ['any'],
  };
  const load = {
    workload: 'log',
    nodes: 5,
    concurrency: 10,
    rate: 400,
    timeLimitS: 6,
    opTimeoutS: 1,
    recoveryRate: 25,
  };
  let count = 0;
  patch('invariants/history PartitionHistory onElected', (original, replica, leader) => {
    if (replica.log.lastEpoch === leader.epoch) count++;
    return original(replica, leader);
  });
  expect(await anomalies({ ...faults, ...load, seed: 481, settings: { scratch: 'unsynced' } })).toEqual([]);
  expect(count).toBeGreaterThan(0);
});

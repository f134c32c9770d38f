/** Retention, background flushing and the client library, as a soak runs and checks them. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../../test/contract/compiled.ts';
import { nightly, sample } from '../../test/tiers.ts';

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
  const scenario = await resolveScenario({ target: 'log', nodes: 3, ...options });
  const { results } = await run({ scenario });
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

it.each(sample(['by-size', 'by-age', 'unsynced'], 1))(
  'a topic that is %s violates nothing',
  async (scratch) => {
    expect(await calm(scratch)).toEqual([]);
  },
);

it.each([
  ['storage/cleaner Cleaner dropBefore', 'log-cleanup', () => {}],
  [
    'client/producer Producer send',
    'client-error',
    (send, to, record, done) => send(to, record, () => done(0)),
  ],
  ['storage/producer-states ProducerStates abortedIn', 'client-error', () => []],
])('a broken %s violates %s', async (method, invariant, broken) => {
  patch(method, broken);
  expect(await calm('by-size')).toContain(invariant);
});

it('a broker that drops records within the retention limit fails an assertion', async () => {
  patch('storage/cleaner Cleaner retain', (retain, limits) => retain({ ...limits, bytes: 0 }));
  expect(await calm('by-size')).toContain('node-exit');
});

const BUSY = { workload: 'set', concurrency: '12', rate: 5, opTimeoutS: 10, timeLimitS: 12, recoveryS: 5 };
const SLOW_DISK = { nemeses: ['disk-slow', 'power'], nemesisIntervalS: 2 };

nightly(() => {
  it.each([
    ['has an empty log', 'by-size', { ...SLOW_DISK, seed: 366 }],
    [
      'has records that its leader lost',
      'unsynced',
      { nemeses: ['power'], nemesisIntervalS: 0.7, seed: 338 },
    ],
  ])('a follower that %s resynchronizes', async (_, scratch, faults) => {
    expect(await anomalies({ ...BUSY, ...faults, settings: { scratch } })).toEqual([]);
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
});

/** The invariants of the cache and the limiter: each reports a method that has stopped working. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';
import { violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

const THROUGH = {
  writes: 'through',
  diskBytes: 1 << 20,
  memoryBytes: 65_536,
  leaseMs: 300,
  replicas: 1,
  stores: 1,
};
const BEHIND = { ...THROUGH, writes: 'behind', flushMs: 1000, segmentBytes: 1 << 20 };
const COLD = { hotPerS: 1_000_000, decisions: 'nodes', leaseMs: 200 };
const KILL = { fault: 'kill', on: ['n1', 'n2'], atS: 0.5, forS: 0.2, settings: {}, line: 1 };

it.each([
  ['cache', 'register', THROUGH, 'caching/loads Loads load', undefined, 'replies'],
  ['cache', 'register', THROUGH, 'store/records Records readRecord', undefined, 'recovery'],
  ['cache', 'register', BEHIND, 'caching/unflushed UnflushedKeys readRecord', undefined, 'recovery'],
  ['limiter', 'quota', COLD, 'durable/ledger Ledger nowMs', 0, 'ledger-clock'],
  ['limiter', 'usage', COLD, 'meter/meter Meter onDurable', undefined, 'metering'],
  ['limiter', 'goodput', COLD, 'backpressure/database Database work', undefined, 'replies'],
])('%s %s %j with %s returning %j violates %s', async (...row) => {
  const [target, workload, settings, method, result, invariant] = row;
  const input = {
    ...{ target, workload, settings, schedule: { file: 'faults.yaml', faults: [KILL] } },
    ...{ nodes: 3, rate: 50, timeLimitS: 2, recoveryS: 0, seed: 1 },
  };
  expect(await violationsOf(input)).toEqual([]);
  const [file, type, name] = method.split(' ');
  const module = compiled.load(`../targets/${target}/${file}.js`);
  const { prototype } = module[type];
  vi.spyOn(prototype, name, Object.getOwnPropertyDescriptor(prototype, name).get && 'get').mockReturnValue(
    result,
  );
  expect(await violationsUntil(invariant, input)).toContain(invariant);
});

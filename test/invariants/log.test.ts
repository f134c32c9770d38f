/** The invariants of the `log` target: each reports a broken method. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';
import { violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

type Logged = { log: { end: number } };

const SETTINGS = { replicas: 3, minIsr: 2, segmentBytes: 500, cacheBytes: 1000, tombstoneMs: 1000 };
const KILL = { fault: 'kill', on: ['n2'], atS: 0.8, forS: 2, settings: {}, line: 1 };

function inputOf(workload: string) {
  return {
    ...{ target: 'log', workload, settings: SETTINGS, schedule: { file: 'faults.yaml', faults: [KILL] } },
    ...{ nodes: 3, rate: 100, timeLimitS: 3, recoveryS: 1, seed: 1 },
  };
}

it.each(['log', 'table'])('the %s workload violates none', async (workload) => {
  expect(await violationsOf(inputOf(workload))).toEqual([]);
});

it.each([
  ['set', 'metadata/changes Rules electPreferred', 'leader-balance', (state: unknown) => state],
  ['set', 'storage/epochs Epochs add', 'partition-history', () => {}],
  ['set', 'replication/leader Leader syncedAt', 'durable-log', ownLogEnd],
  ['set', 'broker/fetches Fetches readableEnd', 'valid-reply', (replica: Logged) => replica.log.end],
  ['set', 'broker/produce Writes produce', 'one-reply', () => {}],
  ['table', 'storage/cleaner Cleaner compact', 'log-cleanup', () => {}],
  ['log', 'broker/calls Calls toLeader', 'transaction-protocol', acknowledgeAtOnce],
  ['log', 'coordinators/groups Groups offsetOf', 'group-protocol', laterGeneration],
])('%s with a broken %s violates %s', async (workload, method, invariant, broken) => {
  const [file, type, name] = method.split(' ');
  vi.spyOn(compiled.load(`../targets/log/${file}.js`)[type].prototype, name).mockImplementation(broken);
  expect(await violationsUntil(invariant, inputOf(workload))).toContain(invariant);
});

it('a leader that sends a changed batch violates served-batches', async () => {
  const { prototype } = compiled.load('../targets/log/storage/partition-log.js').PartitionLog;
  const { read } = prototype;
  vi.spyOn(prototype, 'read').mockImplementationOnce(function (this: unknown, from, limits, done) {
    const change = (batches: Uint8Array) => batches.map((byte, i) => (i === 4 ? byte ^ 1 : byte));
    read.call(this, from, limits, (batches: Uint8Array) =>
      (done as (b: Uint8Array) => void)(change(batches)),
    );
  });
  expect(await violationsUntil('served-batches', inputOf('set'))).toContain('served-batches');
});

function ownLogEnd(this: { replica: Logged }): number {
  return this.replica.log.end;
}

function acknowledgeAtOnce(_partition: number, _request: unknown, done: (reply: unknown) => void): void {
  done({ kind: 'done' });
}

function laterGeneration(_group: string, partition: number) {
  return { partition, offset: 0, generation: 5 };
}

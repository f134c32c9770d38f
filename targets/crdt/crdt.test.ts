/**
 * Edge cases: invalid requests, a clock that is years ahead, corrupt updates and a lost disk.
 */
import { describe, expect, it } from 'vitest';
import type { Target } from '../../src/index.ts';
import { TestCluster, type TestClusterOptions } from '../shared/testing/test-cluster.ts';
import crdt from './index.ts';
import type { Message } from './messages.ts';
import { CrdtNode } from './node.ts';
import type { Batch } from './replica/batch.ts';
import { Broadcast } from './replica/broadcast.ts';
import { RawClient } from './testing/raw-client.ts';

const YEAR_MS = 365 * 24 * 3600_000;

async function open(options: Partial<TestClusterOptions> = {}, target: Partial<Target<Message>> = {}) {
  const raw: Target<Message> = {
    ...crdt,
    ...target,
    clients: { raw: (env, node) => new RawClient(env, node) },
  };
  const sim = new TestCluster(raw, { workload: 'raw', ...options });
  await sim.advance(1000);
  const call = async (node: string, f: string, key: string, command: object) =>
    (await sim.client(node)(f, key, command)).value;
  return { sim, call };
}

describe('an invalid request', () => {
  it.each([
    [
      'read',
      { type: 'no-set' },
      /^rejected: unknown data type "no-set"; the types are g-counter, pn-counter, /,
    ],
    [
      'remove',
      { type: 'g-set', at: '1' },
      'rejected: a g-set does not support "remove"; its operations are read, add',
    ],
    [
      'increment',
      { type: 'g-counter', value: '-1' },
      /^rejected: increment takes an integer from 1 to .*"-1"$/,
    ],
    [
      'insert',
      { type: 'sequence', at: 'x' },
      /^rejected: insert takes a non-negative index or none, not "x"$/,
    ],
    [
      'write',
      { type: 'lww-register', value: 'x'.repeat(70_000) },
      /^rejected: the update has 70001 characters; the limit is/,
    ],
    ['read', { type: 'map', path: new Array(17).fill('a') }, /^rejected: the path has 17 nested maps/],
  ])('is rejected with its cause: %s %o', async (f, command, message) => {
    const { call, sim } = await open({ nodes: 1 });
    expect(await call('n1', f, 'k', command)).toMatch(message);
    expect(sim.status('n1')).toMatchObject({ objects: 0, updates: 0 });
  });
});

it('a node whose clock is years ahead caps its timestamps, and reports the skew', async () => {
  const { sim, call } = await open();
  sim.cluster.faults.clock.bump(['n3'], 10 * YEAR_MS);
  const register = { type: 'lww-register' };
  await call('n3', 'write', 'k', { ...register, value: 'early' });
  await sim.advance(500);
  // Two minutes later, at two nodes that are partitioned from each other.
  await sim.advance(120_000);
  sim.cluster.faults.net.cut([
    { from: 'n1', to: 'n3' },
    { from: 'n3', to: 'n1' },
    { from: 'n2', to: 'n3' },
    { from: 'n3', to: 'n2' },
  ]);
  await call('n3', 'write', 'k', { ...register, value: 'from the future' });
  await sim.advance(120_000);
  await call('n1', 'write', 'k', { ...register, value: 'latest' });
  sim.cluster.faults.net.heal!();
  await sim.advance(3000);
  for (const node of ['n1', 'n2', 'n3']) expect(await call(node, 'read', 'k', register)).toBe('latest');
  expect(Number(sim.status('n3').clockTooFarAheadMs)).toBeGreaterThan(9 * YEAR_MS);
  expect(sim.status('n1').clockTooFarAheadMs).toBe(0);
});

/** Its first batches are truncated in transit. */
class CorruptingBroadcast extends Broadcast {
  #count = 0;

  protected override sendBatch(to: number, batch: Batch): void {
    super.sendBatch(to, ++this.#count > 10 ? batch : { ...batch, changes: batch.changes.slice(0, -1) });
  }
}

it('rejects a corrupt batch as a whole, logs the reason, and pulls it again', async () => {
  const program: Target<Message>['program'] = (env) =>
    new CrdtNode(env, env.id === 'n1' ? { Broadcast: CorruptingBroadcast } : {});
  const { sim, call } = await open({}, { program });
  const set = { type: 'or-set' };
  for (let i = 0; i < 5; i++) await call('n1', 'add', 'k', { ...set, at: String(i) });
  await sim.advance(5000);
  expect(sim.logs.find((line) => line.includes('batch-refused'))).toMatch(/n2|n3/);
  for (const node of ['n2', 'n3'])
    expect(await call(node, 'read', 'k', set)).toEqual(['0', '1', '2', '3', '4']);
});

it('a member that has lost its disk serves no requests until it has left and rejoined', async () => {
  const { sim, call } = await open();
  const counter = { type: 'g-counter' };
  for (let i = 0; i < 3; i++) await call('n3', 'increment', 'k', { ...counter, value: '1' });
  await sim.advance(1000);
  const { process, members } = sim.cluster.faults;
  process.kill(['n3']);
  process.wipe(['n3']);
  process.start(['n3']);
  await sim.advance(2000);
  expect(await call('n3', 'increment', 'k', { ...counter, value: '1' })).toMatch(/^behind/);
  expect(sim.logs.find((line) => line.includes('disk-lost'))).toContain('remove the node and add it again');
  for (const change of [members!.leave, members!.join]) {
    let isDone = false;
    change.call(
      members,
      ['n3'],
      10_000,
    )(() => {
      isDone = true;
    });
    await sim.cluster.time.runUntil(() => isDone);
  }
  await call('n3', 'increment', 'k', { ...counter, value: '1' });
  await sim.advance(1000);
  for (const node of ['n1', 'n2', 'n3']) expect(await call(node, 'read', 'k', counter)).toBe(4);
});

it('collects the tombstones of a cleared counter only once the clear is causally stable', async () => {
  const { sim, call } = await open();
  const field = { type: 'pn-counter', path: ['visits'] };
  for (const node of ['n1', 'n2']) await call(node, 'increment', 'k', { ...field, value: '5' });
  await sim.advance(1000);
  sim.cluster.faults.process.pause(['n3']);
  await call('n1', 'clear', 'k', { type: 'map', path: ['visits'] });
  await sim.advance(5000);
  expect(sim.status('n2')).toMatchObject({ objects: 1, entries: 4, tombstones: 1 });
  sim.cluster.faults.process.resume(['n3']);
  await sim.advance(2000);
  for (const node of ['n1', 'n2', 'n3'])
    expect(sim.status(node)).toMatchObject({ objects: 0, entries: 0, tombstones: 0 });
});

/** Loses every batch after its first. */
class LossyBroadcast extends Broadcast {
  protected override sendBatch(to: number, batch: Batch): void {
    if (batch.from === 0) super.sendBatch(to, batch);
  }
}

const largeWrites = (count: number) =>
  Array.from({ length: count }, (_, i) => ({
    type: 'lww-register',
    key: `k${i}`,
    value: 'x'.repeat(60_000),
  }));

it('replicates a request atomically, even if it exceeds the size limit of a batch', async () => {
  const { sim, call } = await open(
    {},
    { program: (env) => new CrdtNode(env, { Broadcast: LossyBroadcast }) },
  );
  await call('n1', 'write', '', largeWrites(25));
  await sim.advance(1000);
  expect(sim.status('n2').objects).toBe(25);
});

it('rejects a request that is too large to replicate in one message', async () => {
  const { sim, call } = await open({ nodes: 1 });
  expect(await call('n1', 'write', '', largeWrites(35))).toMatch(/^rejected: the request has \d+ characters/);
  expect(sim.status('n1').objects).toBe(0);
});

// Pulls repair any gap, and so would hide a batch that is not sent or relayed.
it('sends an update over each WAN link once, and needs no pull without faults', async () => {
  const received = [];
  class Recording extends Broadcast {
    override onBatch(from, batch) {
      received.push(`${from} to ${this.state.me}`);
      super.onBatch(from, batch);
    }
    override onPull() {}
  }
  const program = (env) => new CrdtNode(env, { Broadcast: Recording });
  const { sim, call } = await open({ nodes: 4, settings: { regions: 2 } }, { program });
  await call('n2', 'increment', 'k', { type: 'g-counter', value: '1' });
  await sim.advance(2000);
  expect(received.sort()).toEqual(['1 to 0', '1 to 2', '2 to 3']);
  const nodes = ['n1', 'n2', 'n3', 'n4'];
  const roles = nodes.map((node) => sim.cluster.world.machine(node).process.handler.role());
  expect(roles).toEqual(['relay', 'replica', 'relay', 'replica']);
  for (const node of nodes)
    expect([sim.status(node).entries, crdt.isReady(sim.status(node))]).toEqual([1, true]);
});

it('gets an update from a third node while its origin is unreachable', async () => {
  const { sim, call } = await open();
  sim.cluster.faults.net.cut([{ from: 'n1', to: 'n3' }]);
  await call('n1', 'increment', 'k', { type: 'g-counter', value: '1' });
  await sim.advance(2000);
  expect(await call('n3', 'read', 'k', { type: 'g-counter' })).toBe(1);
});

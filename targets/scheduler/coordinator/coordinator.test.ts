/** What a leader does, and when, in a cluster without faults. All times are virtual. */
import { afterEach, expect, it, vi } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { RpcClient } from '../client/rpc-client.ts';
import { OperatorClient } from '../clients/operator.ts';
import scheduler from '../index.ts';
import { UNSOLICITED } from '../messages.ts';
import { Worker } from '../worker/worker.ts';
import { Coordinator } from './coordinator.ts';

afterEach(() => vi.restoreAllMocks());

function watcher(env, node) {
  const rpc = new RpcClient(env, node);
  return {
    invoke: ({ value: job }, done) => rpc.watch({ kind: 'job', job }, (value) => done({ type: 'ok', value })),
    onMessage: (from, message) => rpc.onMessage(from, message),
    close: () => rpc.close(),
  };
}

/** An idle cluster, and what its leader proposes from now on. */
async function started(settings = {}) {
  const factories = [(env, node) => new OperatorClient(env, node), watcher];
  const target = { ...scheduler, clients: { test: (env, node) => factories.shift()!(env, node) } };
  const cluster = new TestCluster(target, { workload: 'test', settings });
  const [admin, watch] = [cluster.client('n1'), cluster.client('n2')];
  await cluster.advance(3000);
  const nowMs = () => cluster.cluster.time.nowNs() / 1e6;
  const proposals = [];
  const { decide } = Coordinator.prototype;
  vi.spyOn(Coordinator.prototype, 'decide').mockImplementation(function (command) {
    proposals.push({ ...command, atMs: nowMs() });
    decide.call(this, command);
  });
  return {
    ...{ cluster, nowMs, proposals },
    ctl: (f: string, argument: unknown) => admin(f, '', [argument]),
    stateOf: async (job: string) => (await watch('watch', '', job)).value.state,
  };
}

/** Drops the instructions that match. */
function lose(isLost) {
  const { onInstructions } = Worker.prototype;
  vi.spyOn(Worker.prototype, 'onInstructions').mockImplementation(function (instructions) {
    if (!isLost(instructions)) onInstructions.call(this, instructions);
  });
}

it('retries a failed job after a backoff that doubles, and proposes nothing else', async () => {
  const { cluster, ctl, proposals } = await started({ backoffMs: 500 });
  await ctl('submit', { id: 'j', task: 'work', input: '10 2' });
  await cluster.advance(3000);
  expect(proposals.map(({ kind }) => kind)).toEqual(['ended', 'wake', 'ended', 'wake', 'ended']);
  const backoffs = [1, 3].map((i) => Math.round((proposals[i].atMs - proposals[i - 1].atMs) / 250));
  expect(backoffs).toEqual([2, 4]);
});

it.each([
  ['at once, without waiting for a heartbeat', false],
  ['in the reply to a heartbeat, if the first message is lost', true],
])('tells a worker to start and to stop a job %s', async (_, isUnsolicitedLost) => {
  const { cluster, ctl } = await started({ leaseMs: 2000 });
  lose(({ heartbeatMs, start, stop, gone }) =>
    isUnsolicitedLost
      ? heartbeatMs === UNSOLICITED
      : heartbeatMs !== UNSOLICITED && start.length + stop.length + gone.length > 0,
  );
  const held = async () => {
    await cluster.advance(1000);
    const workers = cluster.cluster.nodes.map(
      (id) => cluster.cluster.world.machine(id).process.handler.worker,
    );
    return workers.flatMap(({ tokens }) => tokens).length;
  };
  await ctl('submit', { id: 'j', task: 'work', input: '60000' });
  expect(await held()).toBe(1);
  await ctl('cancel', 'j');
  expect(await held()).toBe(0);
});

it('preempts for a starved tenant after the timeout', async () => {
  const { cluster, ctl, nowMs, proposals } = await started({ workerSlots: 1, preemptionTimeoutMs: 1000 });
  await ctl('tenant', { name: 'late' });
  for (const id of 'abc') await ctl('submit', { id, task: 'work', input: '60000' });
  await ctl('submit', { id: 'd', tenant: 'late', task: 'work', input: '10' });
  const sinceMs = nowMs();
  await cluster.advance(1500);
  expect(proposals.map(({ kind }) => kind)).toEqual(['preempt', 'ended', 'ended']);
  expect(Math.round((proposals[0].atMs - sinceMs) / 250)).toBe(4);
});

it('ends a long poll when its job finishes', async () => {
  const { ctl, nowMs, stateOf } = await started();
  await ctl('submit', { id: 'j', task: 'work', input: '250' });
  const sinceMs = nowMs();
  expect([await stateOf('j'), await stateOf('j')]).toEqual(['done', 'done']);
  expect(Math.round((nowMs() - sinceMs) / 250)).toBe(1);
});

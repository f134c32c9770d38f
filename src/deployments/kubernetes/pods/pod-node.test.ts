/** The state, the health and the exits of a node, and what the monitor blames on the cluster. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ContainerExits } from './exits.ts';
import { ClusterMonitor } from './monitor.ts';
import { PodNode } from './pod-node.ts';
import { DB, FakePods } from './testing/fake-pods.ts';

const ONE = { ...DB, nodes: ['db-0'] };

function stage(container = {}, spec = {}) {
  const pods = new FakePods([ONE]);
  const seen = { restarts: [], exits: [], failures: [], spared: 0, unready: 0 };
  const state = { faultFreeMs: 0, isExpected: false };
  const activity = { faultFreeMs: () => state.faultFreeMs };
  const exits = new ContainerExits({ namespace: pods.namespace, activity });
  const onFailure = (error) => seen.failures.push(error.message);
  const kill = async () => {
    pods.exit(uid, 137);
    return 7;
  };
  const node = new PodNode({
    ...{ id: 'db-0', placement: pods.slots, exits, signal: new AbortController().signal },
    agents: { kill, pause: async () => 7, resume: async () => 7 },
    logs: { lastLines: async () => 'LOG', crash: (_, exitCode) => ({ exitCode }) },
    rollouts: { viewOf: () => ({}), stallOf: () => undefined },
    events: {
      ...{ onLog() {}, onFailure, onSpared: () => seen.spared++, onUnready: () => seen.unready++ },
      onRestart: (_node, reason) => seen.restarts.push(reason),
      onUnaskedExit: (_node, reason) => seen.exits.push(reason),
    },
  });
  const monitor = new ClusterMonitor({
    ...{ namespace: pods.namespace, slots: pods.slots, exits, activity, onFailure, onNote() {} },
    isExpected: () => state.isExpected,
  });
  pods.slots.onChange((_node, pod, isDeleted) => node.onChange(pod, isDeleted));
  const uid = pods.add(ONE, { name: 'db-0', container, spec });
  node.onReady();
  return { pods, node, uid, seen, state, monitor };
}

describe('a node', () => {
  it('is healthy when its pod is ready, and says why it is not', async () => {
    const { pods, node, uid, seen } = stage({ readinessProbe: {} });
    expect(await node.probe()).toEqual({ node: 'db-0', probe: 'healthcheck' });
    pods.start(uid, false);
    expect((await node.probe()).problem).toMatch(/"main" does not pass its readiness .*; LOG$/);
    expect([node.view.state, seen.unready]).toEqual(['up', 1]);
    pods.exit(uid, 137, 'OOMKilled');
    expect((await node.probe()).problem).toMatch(/keeps exiting .*\(exit code 137, out of memory\)/);
    expect([node.view.state, seen.restarts]).toEqual(['down', ['exit code 137, out of memory; LOG']]);
  });

  it('is down after a kill until the kubelet restarts it, which its start waits for', async () => {
    const { pods, node, uid, seen } = stage();
    expect([await node.kill(), node.view.state, await node.kill()]).toEqual([7, 'down', null]);
    const started = node.start().then(() => node.view.state);
    pods.start(uid);
    expect(await started).toBe('up');
    await node.probe();
    expect(seen).toMatchObject({ restarts: [], spared: 1 });
  });

  it('dates the restart after a crash, but not the one after a kill', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => vi.useRealTimers());
    const { pods, node, uid } = stage();
    expect(node.msSinceRestart()).toBe(Infinity);
    pods.exit(uid, 1);
    vi.advanceTimersByTime(20_000);
    pods.start(uid, false);
    vi.advanceTimersByTime(3000);
    pods.start(uid);
    expect(node.msSinceRestart()).toBe(3000);
    await node.kill();
    pods.start(uid);
    expect(node.msSinceRestart()).toBe(Infinity);
  });

  it('is paused until it is resumed, or its container is replaced', async () => {
    const { pods, node, uid } = stage();
    await node.pause();
    expect(await node.probe()).toMatchObject({ problem: 'is paused' });
    pods.exit(uid, 137);
    pods.start(uid);
    expect(node.view.state).toBe('up');
  });

  it.each([
    [0, []],
    [60_000, ['exit code 143, after its liveness probe had failed; LOG']],
  ])('reports a liveness probe that failed %i ms after a heal as %j', async (faultFreeMs, restarts) => {
    const { pods, node, uid, seen, state } = stage({ livenessProbe: {} });
    const message = 'Container main failed liveness probe, will be restarted';
    pods.events = [{ metadata: { uid: 'e' }, involvedObject: { uid }, message }];
    state.faultFreeMs = faultFreeMs;
    pods.exit(uid, 143);
    await node.probe();
    expect(seen.restarts).toEqual(restarts);
  });

  it('is not killed if nothing would restart it, and its own exit is final', async () => {
    const { pods, node, uid, seen } = stage({}, { restartPolicy: 'Never' });
    expect(await node.kill()).toBeNull();
    pods.exit(uid, 1);
    await node.probe();
    expect(seen).toMatchObject({ restarts: [], exits: ['exit code 1; LOG'] });
  });
});

describe('the monitor', () => {
  it('excuses the part of a back-off that kills have caused', async () => {
    const { pods, node, uid, monitor, state } = stage();
    const excusedIn = async (fromMs) => {
      await monitor.check(fromMs);
      const before = monitor.excusedMs;
      await monitor.check(fromMs + 4000);
      return monitor.excusedMs - before;
    };
    const crash = () => [pods.start(uid), pods.exit(uid, 1)];
    crash();
    expect(await excusedIn(0)).toBe(0);
    pods.start(uid);
    await node.kill();
    expect([await excusedIn(10_000), monitor.heldUp]).toEqual([4000, undefined]);
    crash();
    state.faultFreeMs = 1;
    expect(await excusedIn(20_000)).toBe(2000);
    expect(monitor.heldUp).toMatch(/kept db-0 down with no fault active/);
  });

  it('finds nothing to excuse or report while all pods run', async () => {
    const { pods, monitor } = stage();
    const relay = pods.create(
      { kind: 'Pod', name: 'faultline-clients' },
      { container: { name: 'faultline' } },
    );
    pods.setStatus(relay, {
      containerStatuses: [{ name: 'faultline', containerID: 'r', state: { running: {} } }],
    });
    await monitor.check(0);
    await monitor.check(1_000_000);
    expect(monitor.excusedMs).toBe(0);
  });

  it('ends the run if anything but a fault removes a pod', () => {
    const { pods, uid, seen, state } = stage();
    state.isExpected = true;
    pods.terminate(uid);
    expect(seen.failures).toEqual([]);
    const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }];
    pods.setStatus(uid, { conditions });
    expect(seen.failures).toEqual([expect.stringMatching(/not by faultline: PreemptionByScheduler/)]);
    const other = stage();
    other.pods.setStatus(other.uid, { phase: 'Failed', reason: 'Evicted', message: 'low on memory' });
    expect(other.seen.failures[0]).toMatch(/Evicted \(low on memory\)/);
  });

  const unschedulable = { conditions: [{ type: 'PodScheduled', status: 'False', message: 'no room' }] };
  const event = (reason, involvedObject) => ({ reason, involvedObject, message: 'WHY' });
  it.each([
    [
      /cannot be scheduled: no room/,
      (pods) => pods.setStatus(pods.create(ONE, { name: 'db-0' }), unschedulable),
    ],
    [/"db" cannot create a pod: WHY/, (pods) => pods.events.push(event('FailedCreate', ONE))],
    [/has not created the pod of db-0/, () => {}],
    [/has not started the pod db-0/, (pods) => pods.create(ONE, { name: 'db-0' })],
    [
      /cannot prepare the pod db-0: WHY/,
      (pods) => pods.events.push(event('FailedMount', { uid: pods.create(ONE, { name: 'db-0' }) })),
    ],
  ])('ends the run if the cluster does not replace a pod: %s', async (message, arrange) => {
    const { pods, uid, monitor } = stage();
    pods.remove(uid);
    arrange(pods);
    await monitor.check(0);
    await expect(monitor.check(200_000)).rejects.toThrow(message);
  });
});

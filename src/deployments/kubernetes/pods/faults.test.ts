/** Deletions, evictions and rollouts, and their evidence. */
import { describe, expect, it } from 'vitest';
import { ApiError } from '../api.ts';
import { PodEndings } from './endings.ts';
import { PodRemovals } from './removals.ts';
import { Rollouts } from './rollouts.ts';
import { API, BARE, DB, FakePods } from './testing/fake-pods.ts';

function stage(dbSpec = {}) {
  const pods = new FakePods();
  const old = [pods.add(API), pods.add(API), pods.add(DB, { name: 'db-0' }), pods.add(DB, { name: 'db-1' })];
  pods.add(BARE);
  const requests = [];
  const state = { exitCode: 0, nowMs: 0, isObstructed: false, paused: [], refusal: undefined };
  const remove = async (path, options) => {
    requests.push([path, options]);
    if (state.refusal) throw state.refusal;
    const { preconditions, gracePeriodSeconds } = options.deleteOptions ?? options;
    pods.terminate(preconditions.uid, gracePeriodSeconds);
    state.nowMs += 1500;
    pods.remove(preconditions.uid, state.exitCode);
  };
  const api = { delete: remove, create: remove, patch: async (path, body) => requests.push([path, body]) };
  const ending = new AbortController();
  const parts = {
    ...{ namespace: { ...pods.namespace, api }, slots: pods.slots, signal: ending.signal },
    endings: new PodEndings(pods.slots, () => state.nowMs),
    balancer: { name: 'front', owners: ['api'] },
    stateOf: (node) => (state.paused.includes(node) ? 'paused' : 'up'),
  };
  const rollouts = new Rollouts({
    ...parts,
    objects: [API, DB].map(({ kind, name }) => ({
      kind,
      metadata: { name },
      spec: name === 'db' ? dbSpec : {},
    })),
    timeoutS: 5,
    chargedMs: () => (state.nowMs += 5000),
    isObstructed: () => state.isObstructed,
  });
  const next = () => ({ revision: 'b', annotations: requests.at(-1)[1].spec.template.metadata.annotations });
  return { pods, old, requests, state, ending, next, rollouts, removals: new PodRemovals(parts) };
}

describe('a deletion', () => {
  it('names the old pod, how it ended, and the new pod', async () => {
    const { pods, removals, requests } = stage();
    expect(await removals.delete(['api-2'])).toEqual({
      count: 1,
      evidence: {
        ...{ stopped: ['api-2'], ended: { 'api-2': 'exit code 0' }, shutdownMs: { 'api-2': 1500 } },
        ...{ oldPods: { 'api-2': 'api-a-u2 (uid u2)' }, service: 'front' },
      },
    });
    expect(requests).toEqual([['Pod/api-a-u2', { gracePeriodSeconds: 30, preconditions: { uid: 'u2' } }]]);
    pods.create(API);
    const evidence = { newPods: { 'api-2': 'api-a-u6 (uid u6)' } };
    expect(await removals.replace(['api-1', 'api-2'])).toEqual({ count: 0, evidence });
  });

  it('is never forced, and reports a kill after the grace period', async () => {
    const { removals, requests, state } = stage();
    state.exitCode = 137;
    const { evidence } = await removals.delete(['api-1', 'api-2'], 0);
    expect(requests.map(([, options]) => options.gracePeriodSeconds)).toEqual([1, 1]);
    expect(evidence.killedAfterGrace).toEqual(['api-1', 'api-2']);
    expect(evidence.service).toBeUndefined();
    expect((await removals.delete(['db-0'])).evidence.ended).toEqual({ 'db-0': 'exit code 137' });
  });

  it('does not count the time that the kubelet takes to report an exit', async () => {
    const { pods, removals } = stage();
    pods.finishedAt = '1970-01-01T00:00:00Z';
    expect((await removals.delete(['db-0'])).evidence.shutdownMs).toEqual({ 'db-0': 1000 });
  });

  it('spares a bare Pod and a paused one', async () => {
    const { removals, requests, state } = stage();
    state.paused = ['db-0'];
    const { count, evidence } = await removals.delete(['bare', 'db-0']);
    expect([count, evidence.leftRunning, requests]).toEqual([0, ['bare', 'db-0'], []]);
  });
});

it('an eviction has no effect if a budget refuses it, and fails on any other error', async () => {
  const { pods, removals, requests, state } = stage();
  expect((await removals.evict(['db-0'])).count).toBe(1);
  expect(requests[0][0]).toBe('Pod/db-0/eviction');
  state.refusal = new ApiError(429, "Cannot evict pod as it would violate the pod's disruption budget.");
  const evidence = { leftRunning: ['db-1'], reason: 'a PodDisruptionBudget refused the eviction' };
  expect(await removals.evict(['db-1'])).toEqual({ count: 0, evidence });
  expect(removals.hasRequested(pods.slots.podsOf('db-1')[0])).toBe(false);
  state.refusal = new ApiError(429, 'Too many requests');
  await expect(removals.evict(['db-1'])).rejects.toThrow('Too many');
});

describe('a rollout', () => {
  it('lasts until each node has only a new pod that is ready, and counts the old pods', async () => {
    const { pods, old, rollouts, next } = stage();
    const evidence = { of: 'Deployment api', service: 'front' };
    expect(await rollouts.start(API.nodes)).toEqual({ count: 0, evidence });
    const added = [pods.add(API, next()), pods.create(API, next())];
    for (const uid of old.slice(0, 2)) pods.remove(uid);
    expect(rollouts.viewOf('api-1')).toEqual({ controller: 'api', isStarting: true });
    pods.start(added[1]);
    expect(rollouts.viewOf('api-1')).toEqual({ controller: 'api' });
    expect(rollouts.replaces('api-1', pods.slots.podsOf('api-1')[0])).toBe(false);
    const effect = await rollouts.finish(pods.slots.nodes);
    expect(effect).toMatchObject({ count: 2, evidence: { newPods: { 'api-2': 'api-b-u7 (uid u7)' } } });
    expect(await rollouts.finish(pods.slots.nodes)).toEqual({ count: 0, evidence: {} });
  });

  it('is not healed while another fault may hold it up, and is reported once it stalls', async () => {
    const { pods, old, rollouts, next } = stage();
    await rollouts.start(DB.nodes);
    pods.remove(old[3]);
    pods.create(DB, { ...next(), name: 'db-1' });
    const held = stage();
    await held.rollouts.start(DB.nodes);
    held.state.isObstructed = true;
    held.ending.abort();
    expect((await held.rollouts.finish(DB.nodes)).error).toBe('rollout-in-progress');
    const { count, evidence, error } = await rollouts.finish(DB.nodes);
    expect([count, evidence.notReplaced, error]).toEqual([1, DB.nodes, undefined]);
    expect(rollouts.stallOf('db-0')).toMatch(/rollout of "db" that never completed/);
  });

  it('follows the update strategy of a StatefulSet', async () => {
    const manual = stage({ updateStrategy: { type: 'OnDelete' } });
    expect((await manual.rollouts.start(['db-0', 'bare'])).evidence.reason).toMatch(
      /OnDelete; .* no rollouts/,
    );
    expect(manual.requests).toEqual([]);
    const { pods, old, rollouts, next } = stage({ updateStrategy: { rollingUpdate: { partition: 1 } } });
    await rollouts.start(DB.nodes);
    pods.remove(old[3]);
    pods.add(DB, { ...next(), name: 'db-1' });
    expect((await rollouts.finish(DB.nodes)).evidence.stopped).toEqual(['db-1']);
  });
});

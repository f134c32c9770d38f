import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../../src/run/resolve.ts';
import { run } from '../../../src/run.ts';
import { load } from '../../../test/contract/compiled.ts';
import { nightly } from '../../../test/tiers.ts';

afterEach(() => vi.restoreAllMocks());

async function violations(options = {}) {
  const base = {
    target: 'operator',
    nodes: 3,
    rate: 30,
    timeLimitS: 4,
    recoveryS: 2,
    seed: 1,
    workload: 'rollout',
    settings: { background: 'conformance', backupChunkBytes: 200, watchBatchEvents: 3 },
  };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...options }) });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

/** `wrapper` gets the original method, and then the arguments. */
function patch(method, wrapper) {
  const [file, type, name] = method.split(' ');
  const { prototype } = load(`../targets/operator/${file}.js`)[type];
  const original = prototype[name];
  vi.spyOn(prototype, name).mockImplementation(function (...args) {
    return wrapper(original.bind(this), ...args);
  });
}

nightly(() => {
  it('small chunks and batches violate nothing', async () => {
    expect(await violations()).toEqual([]);
  });
});

it('an operator that omits its fence violates fencing', async () => {
  patch('api/client ApiClient change', (change, what, done) => change(what, done));
  expect(await violations({ settings: {} })).toEqual(['fencing']);
});

nightly(() => {
  it('a sweep that takes its cache to be current violates backup-retention', async () => {
    patch('vault/vault DiskVault clear', (clear, informer) =>
      clear({ revision: Infinity, list: (kind) => informer.list(kind) }),
    );
    expect(await violations()).toEqual(['backup-retention']);
  });

  it('a vault that does not report a missing file violates backup-retention', async () => {
    patch('vault/vault DiskVault get', (get, file, done) =>
      get(file, (fetched) => done(fetched === 'missing' ? 'silent' : fetched)),
    );
    expect(await violations()).toEqual(['backup-retention']);
  });

  it('a gateway that ignores the grace period is a client-error', async () => {
    patch('gateway/gateway KubeGateway onRequest', (handle, request, response) =>
      handle({ ...request, body: request.body.replace('gracePeriodSeconds', 'ignored') }, response),
    );
    expect(await violations()).toContain('client-error');
  });
});

/** Invariants of the bundled targets: each reports a classic mistake that clients would seldom notice. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../contract/compiled.ts';
import { nightly, sample } from '../tiers.ts';
import { violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

const BASE = { nodes: 3, rate: 30, timeLimitS: 6, recoveryS: 2, nemesisIntervalS: 0.7, seed: 1 };

function violations(options) {
  return violationsOf({ ...BASE, ...options });
}

/** `wrapper` gets the original method, and then the arguments. */
function patch(method, wrapper) {
  const [file, type, name] = method.split(' ');
  const { prototype } = compiled.load(`../targets/${file}.js`)[type];
  const original = prototype[name];
  vi.spyOn(prototype, name).mockImplementation(function (...args) {
    return wrapper(original.bind(this), ...args);
  });
}

const BANK = { target: 'log', workload: 'bank', timeLimitS: 3 };

it('correct transfers violate nothing', async () => {
  expect(await violations(BANK)).toEqual([]);
});

it.each([
  ['acknowledged but lost', (invoke, _op, done) => invoke({ f: 'read' }, () => done({ type: 'ok' }))],
  ['applied twice', (invoke, op, done) => invoke(op, () => invoke(op, done))],
])('a transfer that is %s violates bank-balances', async (_, transfer) => {
  patch('log/clients/bank BankClient invoke', (invoke, op, done) =>
    op.f === 'read' ? invoke(op, done) : transfer(invoke, op, done),
  );
  expect(await violations(BANK)).toEqual(['bank-balances']);
});

it('a write with a stale fence that is accepted violates fencing', async () => {
  const options = { target: 'operator', workload: 'rollout', timeLimitS: 3 };
  patch('operator/api/client ApiClient change', (change, what, done, fence) =>
    change(what, done, fence && { ...fence, holder: 'deposed' }),
  );
  expect(await violations(options)).not.toContain('fencing');
  patch('operator/api/registry Registry apply', (apply, what, request) =>
    apply(what, { ...request, fence: null }),
  );
  expect(await violationsUntil('fencing', { ...BASE, ...options })).toContain('fencing');
});

nightly(() => {
  it('a sweep from a cache without backups violates backup-retention', async () => {
    patch('operator/vault/vault DiskVault clear', (clear, { revision }) =>
      clear({ revision, list: () => [] }),
    );
    const input = { ...BASE, target: 'operator', workload: 'rollout' };
    expect(await violationsUntil('backup-retention', input)).toContain('backup-retention');
  });
});

it.each(sample(['syncDir', 'sync'], 1))(
  'a backup file without %s violates backup-retention',
  async (method) => {
    patch(`../src/runtimes/env/sim-disk SimDisk ${method}`, (sync, ...args) =>
      new Error().stack.includes('vault.js') ? args.at(-1)(null) : sync(...args),
    );
    expect(await violations({ target: 'operator', workload: 'rollout' })).toEqual(['backup-retention']);
  },
);

nightly(() => {
  it('a command that gets a new session after a timeout violates session-renewal', async () => {
    const options = {
      target: 'raft',
      workload: 'counter',
      settings: { sessionsMax: 2 },
      nemeses: ['partition'],
      nemesisTargets: ['leader'],
    };
    expect(await violations(options)).toEqual([]);
    patch('../src/runtimes/env/sim-env SimEnv send', (send, to, message) =>
      send(to, message.kind === 'request' ? { ...message, startIndex: message.attempt } : message),
    );
    expect(await violations({ ...options, settings: {} })).toContain('session-renewal');
  });

  it('a coordinator that outlives its term fails an assertion', async () => {
    const scenario = await resolveScenario({
      ...{ target: 'limiter', nemeses: ['partition'], nemesisTargets: ['leader'], nemesisIntervalS: 0.7 },
      ...{ nodes: 3, rate: 30, timeLimitS: 6, recoveryS: 2, seed: 1 },
    });
    patch('limiter/coordinator-host CoordinatorHost close', () => {});
    const { results } = await run({ scenario });
    expect(JSON.stringify(results)).toContain('a coordinator must end with its term');
  });

  it('a retried backup leaves no timer behind', async () => {
    const options = {
      ...{ target: 'raft', workload: 'backup', settings: { sweepChanges: 2, requests: 'varied' }, seed: 8 },
      ...{ nemeses: ['clock', 'partition'], nemesisTargets: ['leader', 'one'], nemesisIntervalS: 3 },
      ...{ nodes: 5, concurrency: '5', rate: 10, timeLimitS: 30, recoveryS: 10, opTimeoutS: 3 },
    };
    expect(await violations(options)).toEqual([]);
  });
});

const KV = { target: 'kv', nodes: 5, recoveryS: 10 };
const KV_SETTINGS = { blockBytes: 128, prefetchKeys: 0, keyNames: 'colliding' };

nightly(() => {
  it('a kv node that learns of its rejoin right after a restart may start empty', async () => {
    const options = {
      ...{ ...KV, workload: 'set', settings: { ...KV_SETTINGS, partBytes: 64, loadFactor: 0.002 } },
      nemeses: ['disk-corrupt', 'disk-slow', 'membership', 'packet'],
      ...{ nemesisTargets: ['all', 'majority', 'one'], nemesisIntervalS: 0.3, concurrency: '15', rate: 10 },
      ...{ timeLimitS: 30, opTimeoutS: 1, seed: 208, forks: [{ atNs: 12.926e9, seed: 394 }] },
    };
    expect(await violations(options)).toEqual([]);
  });
});

import { afterEach, expect, it, vi } from 'vitest';
import { load, resolveScenario, run } from '../../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

async function violations(options = {}) {
  const base = {
    target: 'limiter',
    nodes: 3,
    rate: 30,
    timeLimitS: 4,
    recoveryS: 2,
    seed: 1,
    workload: 'usage',
    settings: { background: 'requests', ledgerSweepTicks: 2 },
  };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...options }) });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

/** `wrapper` gets the original method, and then the arguments. */
function patch(method, wrapper) {
  const [file, type, name] = method.split(' ');
  const { prototype } = load(`../targets/limiter/${file}.js`)[type];
  const original = prototype[name];
  vi.spyOn(prototype, name).mockImplementation(function (...args) {
    return wrapper(original.bind(this), ...args);
  });
}

it('background requests violate nothing', async () => {
  expect(await violations()).toEqual([]);
});

it('a dropped reply violates client-outcomes', async () => {
  patch(
    'clients/goodput GoodputClient onMessage',
    (handle, from, message) => message.response.id === 2 || handle(from, message),
  );
  expect(await violations({ workload: 'goodput' })).toEqual(['client-outcomes']);
});

it('a sweep that lags violates exact-decisions', async () => {
  patch('budget/budgets Budgets sweep', (sweep, nowMs) => sweep(nowMs - 500));
  expect(await violations()).toEqual(['exact-decisions']);
});

it('a changed limit that is ignored violates exact-decisions', async () => {
  const first = new Map();
  patch('budget/budgets Budgets of', (of, ...[key, limit, nowMs]) => {
    if (!first.has(key)) first.set(key, limit);
    return of(key, first.get(key), nowMs);
  });
  expect(await violations()).toContain('exact-decisions');
});

it('a ledger that keeps refilled quotas violates ledger-model', async () => {
  patch('budget/budgets Budgets evictFull', () => {});
  expect(await violations({ timeLimitS: 20 })).toContain('ledger-model');
});

it('a client library that loses the retry delay is a client-error', async () => {
  patch('client/limiter-client LimiterClient take', (take, request, done) =>
    take(request, (decision) => done({ ...decision, retryMs: 0 })),
  );
  expect(await violations()).toContain('client-error');
});

/** The rules for the clients of the bundled targets: each reports a client that breaks it. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const KILL = { fault: 'kill', on: ['all'], atS: 1, forS: 1.5, settings: {}, line: 1 };

async function test(target: string, workload: string, options = {}) {
  const scenario = await resolveScenario({
    ...{ target, workload, schedule: { file: 'faults.yaml', faults: [KILL] } },
    ...{ nodes: 3, rate: 50, timeLimitS: 3, recoveryS: 1, opTimeoutS: 1, seed: 1, ...options },
  });
  const { results, history } = await run({ scenario });
  const violations = results
    .find(({ checker }) => checker === 'invariants')
    .anomalies.map(({ type }) => type);
  return { violations, history };
}

function prototypeOf(file: string, name: string) {
  return compiled.load(`../targets/${file}.js`)[name].prototype;
}

it.each([
  ['cache register', 'cache/client CacheClient send', 'client-progress'],
  ['raft register', 'raft/caller Caller cancel', 'client-cleanup'],
  ['limiter quota', 'limiter/gate/gate Gate close', 'client-cleanup'],
  ['limiter slots', 'shared/timers Timers cancelAll', 'client-cleanup'],
])('%s without %s violates %s', async (run, method, invariant) => {
  const [target, workload] = run.split(' ');
  const [file, type, name] = method.split(' ');
  const options = workload === 'quota' ? { settings: { decisions: 'clients' } } : {};
  expect((await test(target, workload, options)).violations).toEqual([]);
  vi.spyOn(prototypeOf(file, type), name).mockImplementation(() => {});
  expect((await test(target, workload, options)).violations).toContain(invariant);
});

it.each([
  ['twice', (done) => [done({ type: 'fail', error: 'unavailable' }), done({ type: 'ok' })]],
  ['with an error that is not definite', (done) => done({ type: 'fail', error: 'aborted' })],
])('a client that completes an operation %s violates client-completion', async (_, complete) => {
  const client = prototypeOf('cache/clients/register', 'RegisterClient');
  vi.spyOn(client, 'invoke').mockImplementation((_op, done) => complete(done));
  expect((await test('cache', 'register')).violations).toEqual(['client-completion']);
});

it('a client that fails over to no node violates recipient', async () => {
  const client = prototypeOf('crdt/clients/crdt', 'CrdtClient');
  const plugin = compiled.load('../targets/crdt/index.js').default;
  vi.spyOn(plugin.clients, 'crdt').mockImplementation((env) => new client.constructor(env, 'n0'));
  expect((await test('crdt', 'crdt')).violations).toEqual(['recipient']);
});

it('the log records aborted transactions as failed, so that reads of them are anomalies', async () => {
  const options = { settings: { transactionMs: 300 }, timeLimitS: 6, opTimeoutS: 5 };
  const { history } = await test('log', 'log', options);
  const aborted = [...history].filter(({ error }) => /aborted/.test(error));
  expect(new Set(aborted.map(({ type }) => type))).toEqual(new Set(['fail']));
});

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FaultlineError } from '../../core/errors.ts';
import { StartError } from './start-error.ts';
import { Supervisor } from './supervisor.ts';
import { REAL_CLOCK } from './timeout.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Restarts `db` during a fault that lasts `faultS`. Times are virtual, and count from the heal. */
async function recover(healthyAtS, faultS = 0) {
  let healedMs = -Infinity;
  const elapsedS = () => (Date.now() - healedMs) / 1000;
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }, { id: 'api' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    hasSingleDeadline: true,
    lifeCycleOf: () => ({ startTimeoutS: 10, readyTimeoutS: 10, restart: 'no', after: [] }),
    driverOf: ({ id }) => ({
      state: () => 'up',
      start: async () => {},
      probe: async () => ({
        probe: 'healthcheck',
        problem: elapsedS() < healthyAtS[id] ? 'fails' : undefined,
      }),
      lastLines: () => [],
    }),
    defer: (fn) => fn(),
  });
  const settled = async (promise) => (await Promise.all([promise, vi.runAllTimersAsync()]))[0];
  await settled(supervisor.startAll());
  healedMs = Date.now() + faultS * 1000;
  supervisor.onFault();
  supervisor.onKill('db');
  supervisor.start(['db']);
  await vi.advanceTimersByTimeAsync(faultS * 1000);
  const nodes = await settled(supervisor.health());
  return [nodes.filter(({ problem }) => problem).map(({ node }) => node), Math.floor(elapsedS())];
}

it.each([0, 6, 15])('gives up one timeout after the heal of a fault of %i s', async (faultS) => {
  expect(await recover({ db: Infinity, api: Infinity }, faultS)).toEqual([['db', 'api'], 10]);
});

it.each([0, 6, 15])('allows the whole timeout after the heal of a fault of %i s', async (faultS) => {
  expect(await recover({ db: 9, api: 13 }, faultS)).toEqual([[], 13]);
});

it.each([
  ['exits again', true, 'keeps exiting and being restarted: exit code 3'],
  ['stays up', false, undefined],
])('judges a node that has just restarted after a long backoff, and %s', async (_, exitsAgain, problem) => {
  let restartedMs = -Infinity;
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    hasSingleDeadline: true,
    lifeCycleOf: () => ({ startTimeoutS: 10, readyTimeoutS: 10, restart: 'no', after: [] }),
    driverOf: () => ({
      state: () => 'up',
      start: async () => {},
      probe: async () => ({ probe: 'process' }),
      msSinceRestart: () => Date.now() - restartedMs,
    }),
    defer: (fn) => fn(),
  });
  await Promise.all([supervisor.startAll(), vi.runAllTimersAsync()]);
  supervisor.onRestart('db', 'exit code 3');
  await vi.advanceTimersByTimeAsync(13_000);
  restartedMs = Date.now();
  if (exitsAgain) setTimeout(() => supervisor.onRestart('db', 'exit code 3'), 5000);
  const [[health]] = await Promise.all([supervisor.health(), vi.runAllTimersAsync()]);
  expect(health.problem).toBe(problem);
});

it('waits for a node that a fault has made unready, and does not count the time that is excused', async () => {
  let [readyMs, excusedUntilMs] = [0, 0];
  const startMs = Date.now();
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    hasSingleDeadline: true,
    lifeCycleOf: () => ({ startTimeoutS: 10, readyTimeoutS: 10, restart: 'no', after: [] }),
    driverOf: () => ({
      state: () => 'up',
      start: async () => {},
      probe: async () => ({ problem: Date.now() - startMs < readyMs ? 'fails' : undefined }),
      excusedMs: () => Math.min(Date.now() - startMs, excusedUntilMs),
    }),
    defer: (fn) => fn(),
  });
  await Promise.all([supervisor.startAll(), vi.runAllTimersAsync()]);
  [readyMs, excusedUntilMs] = [15_000, 8000];
  supervisor.onUnready('db');
  expect([supervisor.isUnready('db'), supervisor.faultFreeMs]).toEqual([false, Infinity]);
  supervisor.onFault();
  supervisor.onUnready('db');
  supervisor.onHeal(true);
  await Promise.all([supervisor.untilRecovered(), vi.runAllTimersAsync()]);
  expect([supervisor.isUnready('db'), Math.floor((Date.now() - startMs) / 1000)]).toEqual([false, 15]);
});

/** Upgrades `api` to a version that never opens its port, as a real deployment does. */
async function upgrade({ restartsDb }) {
  let apiStarts = 0;
  let isUpgraded = false;
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }, { id: 'api' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    lifeCycleOf: () => ({ startTimeoutS: 10, readyTimeoutS: 10, restart: 'no', after: [] }),
    driverOf: ({ id }) => ({
      state: () => 'up',
      start: async () => {
        if (!isUpgraded) return;
        if (id === 'api') apiStarts++;
        await new Promise((resolve) => setTimeout(resolve, id === 'api' ? 10_000 : 9000));
        if (id === 'api') throw new FaultlineError('start-timeout', 'no port');
      },
      isListening: () => true,
      lastLines: () => [],
    }),
    defer: (fn) => fn(),
  });
  const settled = async (promise) => (await Promise.all([promise, vi.runAllTimersAsync()]))[0];
  await settled(supervisor.startAll());
  isUpgraded = true;
  supervisor.onFault();
  supervisor.onMove('api', 'new');
  supervisor.start(restartsDb ? ['db', 'api'] : ['api']);
  if (!restartsDb) await settled(supervisor.untilLaunched());
  supervisor.onHeal(true);
  await settled(supervisor.untilRecovered());
  const [, { failedDeploy }] = await settled(supervisor.health());
  return { apiStarts, failedDeploy };
}

it('waits once for a new version that does not open its port', async () => {
  expect(await upgrade({ restartsDb: false })).toEqual({
    apiStarts: 1,
    failedDeploy: 'did not get ready in version "new", with no fault active: no port',
  });
});

it('does not blame a new version while another node is starting', async () => {
  expect((await upgrade({ restartsDb: true })).failedDeploy).toBeUndefined();
});

it('starts a node after one that runs although a fault was to kill it', async () => {
  const states = { db: 'down', api: 'down' };
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }, { id: 'api' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    lifeCycleOf: ({ id }) => ({ readyTimeoutS: 10, restart: 'no', after: id === 'api' ? ['db'] : [] }),
    driverOf: ({ id }) => ({
      state: () => states[id],
      start: async () => void Object.assign(states, { [id]: 'up' }),
      lastLines: () => [],
    }),
    defer: (fn) => fn(),
  });
  const settled = async (promise) => (await Promise.all([promise, vi.runAllTimersAsync()]))[0];
  await settled(supervisor.startAll());
  supervisor.onFault();
  states.api = 'down';
  for (const id of ['db', 'api']) supervisor.onKill(id);
  for (const id of ['db', 'api']) supervisor.onSpared(id);
  await vi.advanceTimersByTimeAsync(1000);
  expect(states.api).toBe('down');
  supervisor.start(['api']);
  expect((await settled(supervisor.health())).map(({ problem }) => problem)).toEqual([undefined, undefined]);
});

it('names a node once if its restart takes too long, and gives advice', async () => {
  let state = 'up';
  const supervisor = new Supervisor({
    nodes: [{ id: 'n1' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    lifeCycleOf: () => ({ startTimeoutS: 5, readyTimeoutS: 5, restart: 'no', after: [] }),
    driverOf: () => ({
      state: () => state,
      start: async () => {
        if (state === 'down') throw new StartError('start-timeout', 'n1', 'did not start within 5 s');
      },
      slowStartAdvice: 'raise --start-timeout',
      lastLines: () => [],
    }),
    defer: (fn) => fn(),
  });
  const settled = async (promise) => (await Promise.all([promise, vi.runAllTimersAsync()]))[0];
  await settled(supervisor.startAll());
  state = 'down';
  supervisor.onKill('n1');
  supervisor.start(['n1']);
  await settled(supervisor.untilLaunched());
  const [{ problem }] = await settled(supervisor.health());
  expect(problem).toBe('did not start within 5 s; raise --start-timeout');
});

it('names the nodes that the final health check waits for', async () => {
  const problems = {};
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }, { id: 'api' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    lifeCycleOf: () => ({ startTimeoutS: 5, readyTimeoutS: 5, restart: 'no', after: [] }),
    driverOf: ({ id }) => ({
      state: () => 'up',
      start: async () => {},
      probe: async () => ({ probe: 'port', problem: problems[id] }),
    }),
    defer: (fn) => fn(),
  });
  await Promise.all([supervisor.startAll(), vi.runAllTimersAsync()]);
  problems.api = 'fails';
  const health = supervisor.health();
  await vi.advanceTimersByTimeAsync(2000);
  expect(supervisor.awaitedNodes).toEqual(['api']);
  await Promise.all([health, vi.runAllTimersAsync()]);
  expect(supervisor.awaitedNodes).toEqual([]);
});

it.each([
  ['a fault began before its start', true, 'fault kill fault start heal'],
  ['a fault began during its start', true, 'kill lastHeal start quiet fault'],
  ['the fault was healed just before the exit', true, 'fault kill start heal lastHeal quiet'],
  ['its database is still restarting', true, 'kill killDb lastHeal startDb start quiet'],
  ['the only fault was its own kill', false, 'kill lastHeal start'],
  ['it had become ready under the fault', false, 'fault kill start heal ready'],
  ['the retry met no fault', false, 'fault kill start heal lastHeal quiet exit'],
])('whether a service that exits is started again if %s: %s', async (_, isRetried, script) => {
  const states = { db: 'down', api: 'down' };
  const problems = {};
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }, { id: 'api' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    hasSingleDeadline: true,
    lifeCycleOf: ({ id }) => ({
      startTimeoutS: 60,
      readyTimeoutS: 60,
      restart: 'no',
      after: [],
      needs: id === 'api' ? ['db'] : [],
    }),
    driverOf: ({ id }) => ({
      state: () => states[id],
      start: async () => {
        states[id] = 'up';
      },
      probe: async () => ({ problem: problems[id] }),
    }),
    defer: (fn) => fn(),
  });
  const kill = (id) => {
    supervisor.onFault();
    supervisor.onKill(id);
    states[id] = 'down';
    problems[id] = 'fails';
  };
  const steps = {
    fault: () => supervisor.onFault(),
    kill: () => kill('api'),
    killDb: () => kill('db'),
    start: () => supervisor.start(['api']),
    startDb: () => supervisor.start(['db']),
    ready: () => delete problems.api,
    heal: () => supervisor.onHeal(false),
    lastHeal: () => supervisor.beforeLastHeal(),
    quiet() {
      supervisor.onHeal(true);
      void supervisor.untilRecovered();
    },
    exit() {
      states.api = 'down';
      return supervisor.onExit('api', 'exit code 1', true);
    },
  };
  await Promise.all([supervisor.startAll(), vi.runAllTimersAsync()]);
  for (const step of script.split(' ')) {
    steps[step]();
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(steps.exit()).toBe(isRetried);
  expect(supervisor.isStartRetried('api')).toBe(isRetried);
  supervisor.close();
});

it.each([
  ['a slow start', {}, 20],
  ['a slow container engine', { withheldS: 17 }, 3],
  ['a TCP backoff', { backoffS: 15 }, 5],
  ['a crash loop, without its first and last backoff', { exits: true }, 16],
])('counts the start-up time of %s', async (_, { withheldS = 0, backoffS = 0, exits }, startupS) => {
  let healedMs = -Infinity;
  const isBefore = (seconds) => Date.now() < healedMs + seconds * 1000;
  const supervisor = new Supervisor({
    nodes: [{ id: 'db' }],
    clock: { ...REAL_CLOCK, monotonicMs: () => Date.now() },
    lifeCycleOf: () => ({ startTimeoutS: 60, readyTimeoutS: 60, restart: 'always', after: [] }),
    driverOf: () => ({
      state: () => 'up',
      isWithheld: () => isBefore(withheldS),
      async start() {
        await new Promise((resolve) => setTimeout(resolve, isBefore(20) && !exits ? 20_000 : 10));
        if (isBefore(20)) supervisor.onExit('db', 'exit code 1', true);
      },
    }),
    defer: (fn) => fn(),
  });
  await Promise.all([supervisor.startAll(), vi.runAllTimersAsync()]);
  supervisor.onFault();
  supervisor.onKill('db');
  healedMs = Date.now();
  supervisor.beforeLastHeal();
  supervisor.start(['db']);
  // Only the simulator knows of a backoff, and only a real heal waits for the launch.
  const launched = backoffS > 0 ? Promise.resolve() : supervisor.untilLaunched();
  const recovered = launched.then(() => {
    supervisor.onHeal(true, backoffS * 1000);
    return supervisor.untilRecovered();
  });
  await Promise.all([recovered, vi.runAllTimersAsync()]);
  expect(Math.round(supervisor.completeHeal().startupMs / 1000)).toBe(startupS);
  expect(supervisor.completeHeal()).toEqual({});
});

import { expect, it } from 'vitest';
import { gracefulShutdown } from '../../../checkers/graceful-shutdown.ts';
import { contextOf, historyOf, stopOf } from '../../../checkers/testing/history.ts';
import { untilClientsIdle } from './idle-clients.ts';
import { RealDeployFaults } from './real-deploys.ts';

/** Stops n1 on a virtual clock. This process and a client program are busy until the given times. */
async function stopWith({ loopBusyMs = 0, programBusyMs = 0 }) {
  let nowMs = 0;
  let signalMs: number | undefined;
  const after = (delayMs, fn) => {
    nowMs += delayMs;
    fn();
  };
  const activity = {
    clock: { monotonicMs: () => nowMs, after },
    loopIdleMs: () => Math.max(0, nowMs - loopBusyMs),
    programs: () => [1],
    isWorking: () => nowMs < programBusyMs,
  };
  const stop = async () => {
    signalMs = nowMs;
    return { signal: 'SIGTERM', status: 'SIGTERM', tookMs: 1, isOverdue: false, unread: 0 };
  };
  const { evidence } = await new RealDeployFaults({
    view: { nodes: [{ id: 'n1', state: 'up' }] },
    nodeOf: () => ({ stop }),
    untilSent: () => untilClientsIdle(activity),
  }).stop(['n1'], {});
  const lost = {
    process: 0,
    f: 'add',
    node: 'n1',
    fromMs: 4990,
    toMs: 9000,
    outcome: 'info',
    error: 'client-error',
  };
  const context = contextOf({ faults: [{ ...stopOf(5000, 0), evidence }] });
  return { signalMs, ...gracefulShutdown().check(historyOf([lost]), context) };
}

it.each(['loopBusyMs', 'programBusyMs'])('the signal waits for the clients: %s', async (busy) => {
  const { signalMs, valid } = await stopWith({ [busy]: 300 });
  expect(signalMs).toBeGreaterThan(300);
  expect(signalMs).toBeLessThan(305);
  expect(valid).toBe(false);
});

it.each(['loopBusyMs', 'programBusyMs'])(
  'no request of clients that stay busy is blamed: %s',
  async (busy) => {
    const { signalMs, valid, summary } = await stopWith({ [busy]: Infinity });
    expect(signalMs).toBe(2000);
    expect(valid).toBe('unknown');
    expect(summary).toContain('the clients were too busy');
  },
);

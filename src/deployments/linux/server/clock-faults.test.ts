import { expect, it, onTestFinished, vi } from 'vitest';
import { ServerClockFaults } from './clock-faults.ts';

async function bumped({ responseMs, movesMs }) {
  vi.useFakeTimers({ now: 1 });
  onTestFinished(() => void vi.useRealTimers());
  let offsetMs = 0;
  const faults = new ServerClockFaults({
    injector: { bump: () => (offsetMs = movesMs) },
    runningNodes: () => [{ id: 'n1' }],
    readClock: () => new Promise((resolve) => setTimeout(() => resolve(Date.now() + offsetMs), responseMs)),
  });
  const effect = faults.bump(['n1'], 60_000);
  await vi.runAllTimersAsync();
  return effect;
}

it('a slow server proves a clock fault that exceeds the measurement error', async () => {
  expect(await bumped({ responseMs: 3000, movesMs: 60_000 })).toMatchObject({ count: 1 });
  expect(await bumped({ responseMs: 3000, movesMs: 2000 })).toMatchObject({ count: 0 });
});

it('a server that does not respond proves nothing', async () => {
  expect(await bumped({ responseMs: 6000, movesMs: 60_000 })).toMatchObject({
    count: 0,
    evidence: { readClockFailed: ['n1: no response'] },
  });
});

import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { STALL_PROBE_MS, StallMonitor } from '../../../env/real/stall-monitor.ts';
import { SLOW_TIMEOUT_S } from './pace-guard.ts';
import { runQueue } from './run-queue.ts';
import { HANG_TIMEOUT_S, Watchdog } from './watchdog.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it.each([
  ['a whole core', 1, 1],
  ['a quarter of a core', 0.25, 4],
  ['a tenth of a core', 0.1, 10],
  ['a hundredth of a core', 0.01, 100],
  ['several threads', 3, 1],
  ['nothing to do', 0, 1],
])('a standstill with %s is a hang after the same work', (_, share, factor) => {
  StallMonitor.shared();
  vi.useFakeTimers({ now: 0 });
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: Date.now() * 1000 * share, system: 0 }));
  const waitedShare = share > 0 && share < 1 ? 1 - share : 0;
  vi.spyOn(runQueue, 'waitedMs').mockImplementation(() => Date.now() * waitedShare);
  const onHang = vi.fn();
  const watchdog = new Watchdog({
    steps: () => 0,
    nowNs: () => 0,
    actor: () => null,
    onTerminate() {},
    onHang,
  });
  vi.advanceTimersByTime(HANG_TIMEOUT_S * 1000 * factor - STALL_PROBE_MS);
  expect(onHang).not.toHaveBeenCalled();
  vi.advanceTimersByTime(3 * STALL_PROBE_MS);
  watchdog.stop();
  expect(onHang).toHaveBeenCalled();
});

it('a probe leaves no trace in the code that it interrupts', async () => {
  const ignore = () => {};
  const watched = { steps: () => 0, nowNs: () => 0, actor: () => null, onTerminate: ignore, onHang: ignore };
  const watchdog = new Watchdog(watched);
  onTestFinished(() => watchdog.stop());
  const seen = { match: '', formattedStacks: 0 };
  await watchdog.run(() => {
    const { prepareStackTrace } = Error;
    Error.prepareStackTrace = () => `${seen.formattedStacks++}`;
    /(the program's)/.exec("the program's match");
    for (const cause of ['stall', 'stall', 'growth'] as const) StallMonitor.shared().notify(cause);
    seen.match = RegExp.$1;
    Error.prepareStackTrace = prepareStackTrace;
  });
  expect(seen).toEqual({ match: "the program's", formattedStacks: 0 });
});

it.each([
  ['crawls', 0.1, false, true],
  ['is slow, but not too slow', 0.2, false, false],
  ['crawls, with native programs', 0.1, true, false],
])('a run that %s', async (_, speed, mayBeSlow, isTooSlow) => {
  StallMonitor.shared();
  vi.useFakeTimers({ now: 0 });
  vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: Date.now() * 1000, system: 0 }));
  const watched = {
    steps: () => Date.now(),
    nowNs: () => Date.now() * 1e6 * speed,
    mayBeSlow: () => mayBeSlow,
    actor: () => null,
    onTerminate() {},
    onHang() {},
  };
  const [waiting, running] = [new Watchdog(watched), new Watchdog(watched)];
  for (const watchdog of [waiting, running]) {
    onTestFinished(() => watchdog.stop());
    await watchdog.run(() => {});
    watchdog.release();
  }
  vi.advanceTimersByTime(SLOW_TIMEOUT_S * 1000 - STALL_PROBE_MS);
  expect(running.isTooSlow).toBe(false);
  vi.advanceTimersByTime(3 * SLOW_TIMEOUT_S * 1000);
  expect([waiting.isTooSlow, running.isTooSlow]).toEqual([false, isTooSlow]);
});

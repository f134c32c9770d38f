/** Waits that must not expire only because a process got no CPU. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Lease } from './agent/lease.ts';
import { afterPipesDrain } from './pipe-drain.ts';
import { LEASE_MS, LEASE_RENEWAL_MS } from './protocol.ts';
import { untilOomExitIsReported } from './resource-faults.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});
beforeEach(() => void vi.useFakeTimers());

it('a lease expires when the control process is silent, but not when the agent itself stalls', () => {
  const events = { onExpired: vi.fn(), onAbandoned: vi.fn() };
  const lease = new Lease(events);
  const stall = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 100 * LEASE_MS);
  vi.advanceTimersByTime(LEASE_RENEWAL_MS);
  stall.mockRestore();
  lease.renew();
  vi.advanceTimersByTime(LEASE_MS);
  expect(events.onExpired).not.toHaveBeenCalled();
  vi.advanceTimersByTime(LEASE_RENEWAL_MS);
  expect(events.onExpired).toHaveBeenCalledOnce();
  expect(events.onAbandoned).not.toHaveBeenCalled();
});

it('the pipes of a dead process are closed only after the event loop has polled for input', () => {
  const immediate = vi.spyOn(globalThis, 'setImmediate').mockImplementation(() => {});
  const close = vi.fn();
  afterPipesDrain(close);
  vi.runAllTimers();
  expect(close).not.toHaveBeenCalled();
  expect(immediate).toHaveBeenCalledWith(close);
});

it.each([
  ['waits for the late report of a node that is ending', true, 8000],
  ['does not wait long for a node that has survived', false, 1000],
])('the heal of a memory limit %s', async (_, isEnding, expectedMs) => {
  const startMs = Date.now();
  const isExitReported = () => Date.now() - startMs >= 8000;
  await Promise.all([
    untilOomExitIsReported({ isExitReported, isEnding: () => isEnding }),
    vi.runAllTimersAsync(),
  ]);
  expect(Date.now() - startMs).toBe(expectedMs);
});

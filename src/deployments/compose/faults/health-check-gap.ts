/**
 * Finds a moment between two health checks of a container. A pause that catches a check while it starts
 * freezes the runtime's own process. The engine waits for that process, and never handles the resume.
 */
import { type ControlClock, REAL_CLOCK, sleep } from '../../server/timeout.ts';

/** The time that a pause may need to take effect. */
const MARGIN_MS = 500;
const POLL_MS = 25;
/** A check that has been due for this long has started already. A remote engine's clock may differ too. */
const WAIT_MS_MAX = 2000;
const DEFAULT_INTERVAL_NS = 30e9;

/** The parts of the engine's description of a container that date its health checks. */
export interface HealthTimes {
  readonly Config: { readonly Healthcheck?: { readonly Interval?: number | undefined } | undefined };
  readonly State: {
    readonly StartedAt: string;
    readonly Health?: { readonly Log?: readonly { readonly End: string }[] | null } | undefined;
  };
}

export async function untilBetweenHealthChecks(
  inspect: () => Promise<HealthTimes>,
  clock: ControlClock = REAL_CLOCK,
): Promise<void> {
  const endMs = clock.monotonicMs() + WAIT_MS_MAX;
  while (isCheckDue(await inspect(), clock.wallMs()) && clock.monotonicMs() < endMs)
    await sleep(POLL_MS, clock);
}

/** The engine starts a check one interval after the previous one's end, or the container's start. */
function isCheckDue({ Config, State: { StartedAt, Health } }: HealthTimes, nowMs: number): boolean {
  if (Health === undefined) return false;
  const intervalMs = (Config.Healthcheck?.Interval || DEFAULT_INTERVAL_NS) / 1e6;
  const sinceMs = Math.max(Date.parse(StartedAt), Date.parse(Health.Log?.at(-1)?.End ?? StartedAt));
  return nowMs - sinceMs > intervalMs - Math.min(MARGIN_MS, intervalMs / 2);
}

/** Waits for a condition on the state that the pod watch keeps in memory. */
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 20;

/** Resolves to false if the signal is aborted, or the time is up, before the condition holds. */
export async function until(
  holds: () => boolean,
  signal: AbortSignal,
  timeoutMs = Infinity,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs;
  while (!holds()) {
    if (signal.aborted || performance.now() >= endMs) return false;
    await sleep(POLL_MS);
  }
  return true;
}

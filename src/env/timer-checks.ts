/** Argument checks that the simulated and the real `Env` share. */

/** A NaN compares as neither earlier nor later, and would break the order of all timers. */
export function checkDelay(ms: number): void {
  if (Number.isNaN(Number(ms))) throw new TypeError(`env.after needs a delay in milliseconds, not ${ms}`);
}

/** Waiting. In the simulator, these globals are those of the clients' machine. */

export function sleep(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

export function nowMs(): number {
  return performance.now();
}

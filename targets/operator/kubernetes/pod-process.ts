/** Logging, termination and fatal error handling for the processes that run in pods. */
import { FaultlineError, type LogEvent } from '../../../src/index.ts';

export function onLog(event: LogEvent): void {
  process.stdout.write(`${JSON.stringify({ t: Date.now(), ...event })}\n`);
}

/**
 * Process 1 of a container ignores a signal that it does not handle. So a program handles SIGTERM before it
 * loads the Kubernetes client, or a pod that is deleted meanwhile would run for its whole grace period.
 */
export function onTerminate(): never {
  process.exit(0);
}

export function onCrash(error: unknown): never {
  console.error(error instanceof FaultlineError ? error.message : error);
  process.exit(1);
}

/** How the programs of pods log, and how they end when they cannot go on. */
import { FaultlineError, type LogEvent } from '../../../src/index.ts';

export function onLog(event: LogEvent): void {
  process.stdout.write(`${JSON.stringify({ t: Date.now(), ...event })}\n`);
}

export function onCrash(error: unknown): never {
  console.error(error instanceof FaultlineError ? error.message : error);
  process.exit(1);
}

/** The checkers of every workload: each function succeeded at least once, and the system stayed live. */
import { type AvailabilityOptions, availability } from '../../checkers/availability/index.ts';
import { stats } from '../../checkers/stats.ts';
import type { Checker, WorkloadOptions } from '../../src/index.ts';

export function standardCheckers({ recoveryS }: WorkloadOptions, more: AvailabilityOptions = {}): Checker[] {
  return [
    stats({ allowsUnsupported: true }),
    // No recovery period does not mean that responses take no time.
    availability(recoveryS === undefined || recoveryS === 0 ? more : { ...more, boundMs: 1000 * recoveryS }),
  ];
}

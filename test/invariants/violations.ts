/** Simulates a scenario and returns the names of the invariants that it violates. */

import type { InvariantViolation, StateInvariants } from '../../src/core/state-invariant.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { scaled } from '../tiers.ts';

interface Options {
  /**
   * A liveness invariant counts as violated after this time, instead of after the simulator's full minute.
   * A test that expects such a violation must also show that the correct target passes with the same wait.
   */
  readonly waitS?: number;
  /** Sees each report of a monitor, and returns false to ignore it. */
  readonly accepts?: (violation: InvariantViolation) => boolean;
  readonly signal?: AbortSignal;
}

export const SHORT_WAIT: Options = { waitS: scaled(10, Infinity) };

/** The violations of the whole run. */
export async function violationsOf(input: ScenarioInput, options: Options = {}): Promise<string[]> {
  const { waitS = Infinity, accepts = () => true, signal } = options;
  const firstReportsMs = new Map<string, number>();
  const overdue = new Set<string>();
  const wrapInvariants =
    (invariants: StateInvariants<unknown>): StateInvariants<unknown> =>
    (cluster) => {
      const fail = (violation: InvariantViolation): void => {
        if (!accepts(violation)) return;
        const { invariant } = violation;
        if (!firstReportsMs.has(invariant)) firstReportsMs.set(invariant, cluster.timeMs);
        // The simulator stops waiting as soon as a poll brings no report.
        if (cluster.timeMs - firstReportsMs.get(invariant)! > waitS * 1000) overdue.add(invariant);
        else cluster.fail(violation);
      };
      return invariants(Object.assign(Object.create(cluster), { fail }));
    };
  const scenario = await resolveScenario(input);
  const { results } = await run({ scenario, observers: { wrapInvariants }, ...(signal && { signal }) });
  const { valid, summary, anomalies } = results.find(({ checker }) => checker === 'invariants')!;
  // A monitor that throws reports no violation, which must not pass for a correct run.
  if (valid === 'unknown') throw new Error(summary);
  return [...new Set([...anomalies.map(({ type }) => type), ...overdue])];
}

/**
 * Ends the run as soon as `invariant` is violated, because a broken target may need a virtual minute to
 * finish. `mutesOthers` ignores every other invariant: after any violation, a run skips the liveness wait.
 */
export function violationsUntil(
  invariant: string,
  input: ScenarioInput,
  { mutesOthers = false, waitS = Infinity } = {},
): Promise<string[]> {
  const stop = new AbortController();
  const accepts = (violation: InvariantViolation): boolean => {
    const isSought = violation.invariant === invariant;
    // Each call of `abort` builds an exception, and a liveness monitor reports again at every poll.
    if (isSought && !stop.signal.aborted) stop.abort();
    return isSought || !mutesOthers;
  };
  return violationsOf(input, { waitS, accepts, signal: stop.signal });
}

/** Simulates a scenario and returns the names of the invariants that it violates. */
import type { StateInvariants } from '../../src/core/state-invariant.ts';
import type { ScenarioInput } from '../../src/run/resolve.ts';
import type { RunRequest } from '../../src/run.ts';
import { resolveScenario, run } from '../contract/compiled.ts';

/** The violations of the whole run. */
export async function violationsOf(
  input: ScenarioInput,
  request: Partial<RunRequest> = {},
): Promise<string[]> {
  const { results } = await run({ scenario: await resolveScenario(input), ...request });
  return results.find(({ checker }) => checker === 'invariants')!.anomalies.map(({ type }) => type);
}

/**
 * Ends the run as soon as `invariant` is violated, because a broken target may need a virtual minute to
 * finish. `mutesOthers` ignores every other invariant: after any violation, a run skips the wait for liveness.
 */
export function violationsUntil(
  invariant: string,
  input: ScenarioInput,
  { mutesOthers = false } = {},
): Promise<string[]> {
  const stop = new AbortController();
  const wrapInvariants =
    (invariants: StateInvariants<unknown>): StateInvariants<unknown> =>
    (cluster) => {
      const fail: typeof cluster.fail = (violation) => {
        const isSought = violation.invariant === invariant;
        if (isSought || !mutesOthers) cluster.fail(violation);
        // Each call of `abort` builds an exception, and a liveness monitor reports again at every poll.
        if (isSought && !stop.signal.aborted) stop.abort();
      };
      return invariants(Object.assign(Object.create(cluster), { fail }));
    };
  return violationsOf(input, { wrapInvariants, signal: stop.signal });
}

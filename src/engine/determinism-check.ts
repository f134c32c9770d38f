/**
 * A verdict from the simulator counts only if the run replays. The run is repeated and the trace hashes are
 * compared; if they differ, two recorded traces are compared to name the first event that does.
 */
import { isHung } from '../run/cluster-results.ts';
import { planOfRun } from '../run/plan-of-run.ts';
import { verdictOfRun } from '../run/verdict.ts';
import { verify } from '../run/verify.ts';
import { type RunOutcome, type RunRequest, run } from '../run.ts';
import type { Replayed } from '../views/seed.ts';

type Request = Pick<RunRequest, 'scenario' | 'catalog' | 'plan' | 'signal' | 'recordTrace'>;

/**
 * Failures are replayed, and so is every run that was made with `recordTrace`. One that the watchdog ended
 * is not: each replay would wait for the watchdog again.
 */
export function needsReplay(outcome: RunOutcome, { signal, recordTrace = false }: Request): boolean {
  if (outcome.trace === undefined || signal?.aborted || isHung(outcome)) return false;
  if (outcome.isTooSlow) return false;
  return recordTrace || outcome.valid === false;
}

/**
 * Replays a run if it needs that. A run that has repeated the trace hash `earlierHash` is a replay itself,
 * and one that has not is replayed only to name the first event that differs.
 */
export async function replayOf(
  outcome: RunOutcome,
  request: Request,
  earlierHash: string | null = null,
  onReplay?: () => void,
): Promise<Replayed | null> {
  if (earlierHash !== null && outcome.trace?.hash === earlierHash) return { same: true };
  if (!needsReplay(outcome, earlierHash === null ? request : { ...request, recordTrace: true })) return null;
  onReplay?.();
  const replayed = await checkReplay(outcome, request);
  if (earlierHash === null || replayed?.same !== true) return replayed;
  return { same: false, difference: `the trace hash was ${earlierHash}, and then ${outcome.trace!.hash}` };
}

/** Null if it was interrupted. */
export async function checkReplay(outcome: RunOutcome, request: Request): Promise<Replayed | null> {
  if (request.recordTrace === true) return compareTraces(outcome, request);
  // From the plan, as `faultline replay` does it.
  const plan = planOfRun(outcome, request.scenario);
  const second = await run({ ...request, plan });
  if (request.signal?.aborted) return null;
  if (second.trace?.hash === outcome.trace?.hash) return { same: true };
  const third = await run({ ...request, recordTrace: true });
  const replayed = await compareTraces(third, { ...request, plan });
  // Later runs that agree only with each other do not confirm the first.
  return replayed?.same && third.trace?.hash !== outcome.trace?.hash ? { same: false } : replayed;
}

async function compareTraces(recorded: RunOutcome, request: Request): Promise<Replayed | null> {
  const { same, difference } = await verify(recorded, request);
  if (request.signal?.aborted) return null;
  return { same, ...(difference === undefined ? {} : { difference }) };
}

/** The outcome with the replay added to its evidence. */
export function afterReplay(outcome: RunOutcome, replayed: Replayed | null): RunOutcome {
  if (replayed?.difference === undefined) return outcome;
  const record = { ...outcome, evidence: { ...outcome.evidence, replayDifference: replayed.difference } };
  return { ...record, ...verdictOfRun(record) };
}

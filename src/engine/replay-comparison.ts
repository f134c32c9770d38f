/**
 * Compares a replay with the stored run. If the trace hashes differ, either the target or the fingerprint has
 * changed since, or the target is not deterministic; two more replays show which.
 */

import type { Catalog } from '../catalog.ts';
import { fingerprintChanges, hostPathChanges } from '../core/fingerprint.ts';
import type { Plan } from '../core/plan.ts';
import type { Provenance, RunResult } from '../core/verdict/run-result.ts';
import { verify } from '../run/verify.ts';
import { run } from '../run.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { verdictWord } from '../text/format.ts';

export interface Comparison {
  readonly storedTraceHash: string | null;
  /** Null where the stored run has no trace hash. */
  readonly sameTrace: boolean | null;
  /** A summary of the comparison. */
  readonly summary: string;
  /** The first event in which two replays differ from each other. */
  readonly difference?: string;
  /** What differs from the fingerprint of the stored run; omitted unless both runs have one. */
  readonly fingerprintChanges?: readonly string[];
}

export interface Replay {
  readonly stored: StoredRun;
  readonly result: RunResult;
  readonly plan: Plan;
  readonly catalog: Catalog;
  readonly signal: AbortSignal;
}

export async function compare(replay: Replay): Promise<Comparison> {
  const [then, now] = [replay.stored.result?.fingerprint, replay.result.fingerprint];
  // Many files of a host change without any effect on a run.
  const hasDiverged = replay.stored.result?.traceHash !== replay.result.traceHash;
  const changes = [...fingerprintChanges(then, now), ...(hasDiverged ? hostPathChanges(then, now) : [])];
  const traces = await compareTraces(replay, changes.length > 0);
  return { ...traces, ...(then && now && { fingerprintChanges: changes }) };
}

/** The replay is deterministic, and the fingerprint can explain why it is another run than the stored one. */
export function hasDivergedByFingerprint(comparison: Comparison): boolean {
  const { sameTrace, difference, fingerprintChanges = [] } = comparison;
  return sameTrace === false && difference === undefined && fingerprintChanges.length > 0;
}

async function compareTraces(replay: Replay, hasOtherInputs: boolean): Promise<Comparison> {
  const { stored, result } = replay;
  const storedTraceHash = stored.result?.traceHash ?? null;
  if (storedTraceHash === null) {
    return { storedTraceHash, sameTrace: null, summary: 'the stored run has no trace hash to compare' };
  }
  if (storedTraceHash === result.traceHash) {
    return { storedTraceHash, sameTrace: true, summary: `same trace hash ${storedTraceHash}` };
  }
  if (stored.result?.evidence?.interrupted) {
    const summary = 'the stored run was interrupted, so no replay ends as it did';
    return { storedTraceHash, sameTrace: false, summary };
  }
  const hashes = `trace hash ${result.traceHash}, but ${storedTraceHash} is stored`;
  const difference = await differenceOfReplays(replay);
  const summary = [hashes, ...reasons(replay, difference, hasOtherInputs), ...verdictChange(replay)].join(
    '; ',
  );
  return { storedTraceHash, sameTrace: false, summary, ...(difference !== undefined && { difference }) };
}

async function differenceOfReplays({ stored, plan, catalog, signal }: Replay): Promise<string | undefined> {
  const request = { scenario: stored.scenario, plan, catalog, signal };
  const { difference } = await verify(await run({ ...request, recordTrace: true }), request);
  return signal.aborted ? undefined : difference;
}

function reasons(
  { stored, result, signal }: Replay,
  difference: string | undefined,
  hasOtherInputs: boolean,
): string[] {
  if (signal.aborted) return [];
  if (difference !== undefined) return [`two replays do not even agree with each other: ${difference}`];
  const then = stored.result!.provenance;
  const changes = versionChanges(then, result.provenance);
  if (hasOtherInputs)
    return ['the fingerprint differs, which can change the trace of unchanged code', ...changes];
  const what =
    changes.length === 0
      ? ', or depends on its directory or locale, as stack traces and Intl do'
      : ` (${changes.join(', ')})`;
  return [`replays agree with each other, so faultline or the code under test has changed since${what}`];
}

/** The versions that differ, each with both values. */
export function versionChanges(then: Provenance, now: Provenance): string[] {
  const fields = ['faultline', 'node', 'git'] as const;
  return fields
    .filter((field) => then[field] !== now[field])
    .map((field) => `${field} ${then[field] ?? 'none'} then, ${now[field] ?? 'none'} now`);
}

function verdictChange({ stored, result }: Replay): string[] {
  const then = stored.result!.valid;
  return then === result.valid ? [] : [`the verdict was ${verdictWord(then)}`];
}

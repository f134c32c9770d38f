/** Explains a server's original run by the copies of its value, in a few replays and without shrinking. */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { shrunkNodeCountOf } from '../../core/scenario.ts';
import { isOtherCause } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { faultNoun } from '../../rca/conclusion/wording/faults.ts';
import { isDecisive } from '../../rca/copies/conclusion.ts';
import { NOT_MEASURED } from '../../rca/explain.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Explained } from '../../views/explained.ts';
import type { Cause } from '../../views/report.ts';
import type { Context } from '../context.ts';
import type { RecordedOriginal } from '../shrink/recorded-original.ts';
import type { OriginalTools } from '../shrink/search-start.ts';
import { withFinding } from './followed-replay.ts';
import { explainedRunOf, withMask } from './observed-replay.ts';
import { recordedRunText } from './original-cause.ts';
import { causeOfReplay } from './replay-cause.ts';
import { storeCause } from './stored-cause.ts';

const EXACT_REPLAY = 'a replay of the failing run up to its anomaly';
const DIVERGED_NOTICE =
  'the copies of the write in the original run are not known, because each replay with another value ' +
  'took another course';

/** Stores the cause with its report. Undefined if the copies do not show the cause. */
export async function followOriginal(
  stored: StoredRun,
  { prefix, record: recorded, diagnosis, change }: RecordedOriginal,
  { record, pairs, tracker }: OriginalTools,
  context: Context,
): Promise<Explained | undefined> {
  tracker.phase('following the value');
  const shrunkNodeCount = shrunkNodeCountOf(stored.scenario);
  const masked = { ...(await withMask(recorded, prefix, context.catalog)), shrunkNodeCount };
  const replay = await withFinding(masked, prefix, record, () => context.observer.note(DIVERGED_NOTICE));
  if (!isDecisive(replay.finding, diagnosis)) return undefined;
  const run = { smallest: prefix, pairs, isMinimal: false };
  const cause = {
    ...(await causeOfReplay(run, replay, NOT_MEASURED, context.catalog)),
    isUnshrunk: true as const,
    summary: `The conclusion describes ${change ? recordedRunText({ change }) : EXACT_REPLAY}, without shrinking.`,
    ...(recorded.anomaly.advice && { advice: recorded.anomaly.advice }),
    findings: [],
    curve: [],
  };
  return { cause, report: await storeCause(stored, cause, context, explainedRunOf(replay)), cutoff: null };
}

/**
 * The sentences about the original run's copies, if the shrunk run shows another cause or none, or has too
 * few nodes for those copies. Without a cause of its own, a shrunk run that has lost all the faults around
 * those copies refutes the sentences.
 */
export function lostCopiesCause(
  { conclusion, diagnosis, copies }: Explained['cause'],
  shrunk: Pick<Cause, 'diagnosis'>,
  faults: readonly FaultRecord[],
  nodeCount: number,
): readonly string[] | undefined {
  const names = copies!.faults.map(({ name }) => name);
  const hasFault = names.length === 0 || faults.some((fault) => names.includes(faultNoun(fault)));
  const isRefuted = !hasFault && (shrunk.diagnosis?.stage ?? 'unknown') === 'unknown';
  const hasMoreCopies = copies!.lanes.filter(({ held }) => held.length > 0).length > nodeCount;
  const saysMore = hasMoreCopies || isOtherCause(diagnosis!, shrunk.diagnosis);
  return saysMore && !isRefuted ? conclusion.slice(0, -1) : undefined;
}

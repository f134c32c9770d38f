/** Explains a server's original run by the copies of its value, in a few replays and without shrinking. */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { shrunkNodeCountOf } from '../../core/scenario.ts';
import { diagnose, isOtherCause } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { faultNoun } from '../../rca/conclusion/wording/faults.ts';
import { clipped } from '../../rca/conclusion/wording/phrases.ts';
import { isDecisive } from '../../rca/copies/conclusion.ts';
import type { Variant } from '../../rca/copies/follow-value.ts';
import { type Suspect, suspectedWrites } from '../../rca/copies/suspects.ts';
import { NOT_MEASURED } from '../../rca/explain.ts';
import { anomaliesLike } from '../../run/trial.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Explained } from '../../views/explained.ts';
import type { Cause } from '../../views/report.ts';
import type { Context } from '../context.ts';
import type { RecordedOriginal } from '../shrink/recorded-original.ts';
import type { OriginalTools } from '../shrink/search-start.ts';
import { withFinding } from './followed-replay.ts';
import { explainedRunOf, type ObservedReplay, withMask } from './observed-replay.ts';
import { recordedRunText } from './original-cause.ts';
import { causeOfReplay, conclusionInputOf } from './replay-cause.ts';
import { storeCause } from './stored-cause.ts';

export const FOLLOWING_STEP = 'finding out which nodes held the write';
const VALUE_CHARS_MAX = 24;
const EXACT_REPLAY = 'a replay of the failing run up to its anomaly';
const DIVERGED_NOTICE =
  'the copies of the write in the original run are not known, because each replay with another value ' +
  'took another course';

/** A recording with its finding. It is that of `variant` if that is set. */
interface FollowedReplay {
  readonly replay: ObservedReplay;
  readonly variant?: Variant;
}

/** Stores the cause with its report. Undefined if the copies do not show the cause. */
export async function followOriginal(
  stored: StoredRun,
  original: RecordedOriginal,
  { record, pairs, tracker }: OriginalTools,
  context: Context,
): Promise<(Explained & { readonly subject: string }) | undefined> {
  const { prefix, record: recorded, change } = original;
  tracker.phase(FOLLOWING_STEP);
  const shrunkNodeCount = shrunkNodeCountOf(stored.scenario);
  const masked = { ...(await withMask(recorded, prefix, context.catalog)), shrunkNodeCount };
  const { replay, variant } = await followedOrVariant(masked, prefix, record, context);
  const run = { smallest: variant?.reproduction ?? prefix, pairs, isMinimal: false };
  const diagnosis = variant ? diagnose(conclusionInputOf(run, replay)!) : original.diagnosis;
  if (!isDecisive(replay.finding, diagnosis)) return undefined;
  const own = await causeOfReplay(run, replay, NOT_MEASURED, context.catalog);
  const named = (text: string): string => (variant ? `a variant of ${text}` : text);
  const cause = {
    ...own,
    // The sentences are quoted without the summary, so they must say themselves which run they describe.
    ...(variant && { conclusion: [variantSentence(variant), ...own.conclusion] }),
    isUnshrunk: true as const,
    summary: `The conclusion describes ${named(change ? recordedRunText(original) : EXACT_REPLAY)}, without shrinking.`,
    ...(replay.anomaly!.advice && { advice: replay.anomaly!.advice }),
    findings: [],
    curve: [],
  };
  const report = await storeCause(stored, cause, context, explainedRunOf(replay));
  return { cause, report, cutoff: null, subject: named(recordedRunText(original)) };
}

/**
 * If every unused value is longer than the written one, each may shift the run's timing. Those values do not
 * differ in size from each other, so a variant that has the same anomaly for that write can be followed.
 */
async function followedOrVariant(
  recorded: ObservedReplay,
  prefix: Reproduction,
  record: OriginalTools['record'],
  { observer }: Context,
): Promise<FollowedReplay> {
  const divergence: { isSeen?: true; variant?: Variant | undefined } = {};
  const replay = await withFinding(recorded, prefix, record, (variant) =>
    Object.assign(divergence, { isSeen: true, variant }),
  );
  const { isSeen, variant } = divergence;
  const made = variant && (await record(variant.reproduction));
  if (variant && made) {
    const isRenamed = ({ key, value }: Suspect): boolean =>
      key === variant.write.key && value === variant.value;
    const anomaly = anomaliesLike(prefix.failure, made.results).find((each) =>
      suspectedWrites(made.history, each).some(isRenamed),
    );
    const base = { ...recorded, ...made, anomaly, witness: anomaly?.ops ?? [] };
    const followed = await withFinding(base, variant.reproduction, record);
    if (followed.finding !== undefined) return { replay: followed, variant };
  }
  if (isSeen) observer.note(DIVERGED_NOTICE);
  return { replay };
}

function variantSentence({ write, value }: Variant): string {
  const [old, renamed] = [write.value, value].map((each) => clipped(JSON.stringify(each), VALUE_CHARS_MAX));
  return (
    `This describes a replay that writes ${renamed} in place of ${old}, since faultline finds copies by ` +
    `swapping a value for an unused one of the same length, and ${old} had none. The run that wrote ${old} ` +
    'has the same anomaly, but its times may differ.'
  );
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

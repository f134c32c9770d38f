/** What the recording of the original run says about the cause, by itself and beside the shrunk run. */
import type { Catalog } from '../../catalog.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import { lostDiagnosis } from '../../rca/conclusion/mechanisms/lost-diagnosis.ts';
import { isOtherCause } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { diagnosisSentences } from '../../rca/conclusion/wording/diagnosis.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Explained } from '../../views/explained.ts';
import { type RecordedOriginal, recordWithActions } from '../shrink/recorded-original.ts';
import type { ShrinkSession } from '../shrink/session.ts';
import { causeOfAnomaly } from './anomaly-cause.ts';
import { withMask } from './observed-replay.ts';

const WITHDRAWAL =
  'The conclusion above is withdrawn: the shrunk run fails in the same way without the steps that it cites.';

const CHANGED_RUNS = {
  'shorter-waits':
    'a replay with shorter waits, whose later times differ from those of the original simulated run',
  'fewer-rounds':
    'a replay of only the failing rounds, whose times differ from those of the original simulated run',
} as const;

/** Names the run that was recorded, as the object of "describes". */
export function recordedRunText({ change }: Pick<RecordedOriginal, 'change'>): string {
  return change === undefined ? 'the original simulated run' : CHANGED_RUNS[change];
}

/** Undefined if the recording does not show the cause. */
export async function recordedCause(
  stored: StoredRun,
  original: RecordedOriginal,
  catalog: Catalog,
): Promise<Explained['cause'] | undefined> {
  // The sentences cite times and operations, which must be those of the stored run.
  if (original.diagnosis === undefined || original.storedAnomaly === undefined) return undefined;
  const { stage, defect } = original.diagnosis;
  const cause = causeOfAnomaly(stored, original.storedAnomaly);
  return {
    ...cause,
    // The last sentence says what the clients saw, which the recording's shorter waits would misstate.
    conclusion: [...(await maskedSentences(original, catalog)), cause.conclusion.at(-1)!],
    diagnosis: { stage, defect },
    summary: `The conclusion comes from the recorded calls of ${recordedRunText(original)}, without shrinking.`,
  };
}

/** Empty unless the conclusion about the shrunk run has dropped `early`, which the user has already read. */
export function withdrawalOf(early: Explained['cause'] | undefined, final: Explained['cause']): string[] {
  if (early?.diagnosis === undefined || final.originalConclusion !== undefined) return [];
  return isOtherCause(early.diagnosis, final.diagnosis) ? [WITHDRAWAL] : [];
}

/**
 * The original run's cause, if the shrunk run neither shows nor refutes it. Null if there is no time to
 * compare them.
 */
export async function lostCause(
  smallest: Reproduction,
  { original, pool, budget, tracker }: ShrinkSession,
  catalog: Catalog,
): Promise<readonly string[] | undefined | null> {
  if (original?.diagnosis === undefined) return undefined;
  tracker.phase('comparing the causes');
  const record = await recordWithActions(smallest, pool, budget.signal(), catalog);
  if (record === null) return null;
  const { anomaly } = record;
  const unshrunk = { ...original.record, nodes: nodesOfScenario(original.prefix.scenario) };
  const shrunk = anomaly && { ...record, anomaly, unshrunk, nodes: nodesOfScenario(smallest.scenario) };
  return lostDiagnosis(unshrunk, shrunk) && maskedSentences(original, catalog);
}

async function maskedSentences(
  { record, prefix, diagnosis }: RecordedOriginal,
  catalog: Catalog,
): Promise<readonly string[]> {
  const { mask } = await withMask(record, prefix, catalog);
  return mask.excerpts(diagnosisSentences(diagnosis!));
}

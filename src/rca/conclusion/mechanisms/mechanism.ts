/** Names the step at which a simulated service went wrong, from what its programs were recorded to do. */

import type { ProgramAction } from '../../../core/program-action.ts';
import { type AnomalySymptom, anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import type { Evidence, StepReference } from '../../steps/key-steps.ts';
import { isOutage } from '../symptoms.ts';
import { abandonedPeer } from './abandoned-peer.ts';
import { accountOf } from './account.ts';
import type { Call } from './calls.ts';
import { referencesIn, withoutReferences } from './citations.ts';
import { dataTrail } from './data-trail.ts';
import { discardedWrite, invertedTimestamps } from './discarded.ts';
import {
  appendedToFragment,
  damagedAtStart,
  destroyedFile,
  onlyInMemory,
  unsyncedWrite,
  volatileStore,
} from './durability.ts';
import { erasedData, erasedFile, erasedInRecovery } from './erasure.ts';
import { evictedKey, expiredData } from './expiry.ts';
import { blindOverwrite, fracturedRead, racingUpdates, skippedRow } from './interleaving.ts';
import { lateReply } from './late-reply.ts';
import { withNeededFaults, withOnlyFault } from './needed-fault.ts';
import { overdraft } from './overdraft.ts';
import { firstOf, type Sentences } from './phrases.ts';
import { type RecordedRun, Recording } from './recording.ts';
import { repeatedWrite } from './repetition.ts';
import { requeuedJob } from './requeue.ts';
import { failedButApplied, skippedWrite, unconfirmedWrite } from './responses.ts';
import { readElsewhere, staleCache } from './staleness.ts';
import { type Suspect, suspectsOf } from './suspects.ts';
import { wrongTransaction } from './transactions.ts';
import { ignoredFailure, interruptedWork } from './unfinished.ts';

export interface MechanismInput extends Omit<RecordedRun, 'actions'> {
  /** Shrinking has confirmed that every fault is necessary. */
  readonly isMinimal?: boolean | undefined;
  readonly isShrunk?: boolean | undefined;
  readonly anomaly: Anomaly;
  readonly actions?: readonly ProgramAction[] | undefined;
}

/** The patterns with the most specific evidence come first. */
const PATTERNS: readonly ((suspect: Suspect) => Sentences)[] = [
  repeatedWrite,
  wrongTransaction,
  failedButApplied,
  racingUpdates,
  staleCache,
  unsyncedWrite,
  appendedToFragment,
  destroyedFile,
  fracturedRead,
  skippedRow,
  ignoredFailure,
  interruptedWork,
  invertedTimestamps,
  unconfirmedWrite,
  erasedInRecovery,
  volatileStore,
  onlyInMemory,
  erasedFile,
  expiredData,
  evictedKey,
  readElsewhere,
  blindOverwrite,
  erasedData,
  skippedWrite,
  discardedWrite,
  requeuedJob,
  lateReply,
];
/** What became of a write does not explain these anomalies. */
const WITHOUT_PATTERNS: readonly AnomalySymptom[] = ['unhealthy', 'error'];

/** One or two sentences, or null if the recorded steps show nothing. */
export function mechanismOf(input: MechanismInput): Sentences {
  const run = recordingOf(input);
  const sentences = (run && explain(run, input.anomaly))?.map(withoutReferences) ?? null;
  if (run === null || sentences === null) return null;
  if (input.isMinimal) return withNeededFaults(sentences, run);
  return input.isShrunk ? withOnlyFault(sentences, run) : sentences;
}

/** The steps that the sentences of `mechanismOf` cite, and the others that touch the anomaly's data. */
export function evidenceOf(input: MechanismInput): Evidence {
  const run = recordingOf(input);
  if (run === null) return { cited: [], related: [] };
  const cited = referencesIn(explain(run, input.anomaly) ?? []);
  const related = isOutage(input.anomaly) ? [] : dataTrail(run, input.anomaly, cited);
  return { cited, main: mainOf(run, cited), related };
}

/** The last cited step that changed anything. A read or a repetition usually only follows from it. */
function mainOf(run: Recording, cited: readonly StepReference[]): StepReference | undefined {
  const inOrder = cited.toSorted((a, b) => a.at - b.at);
  const calls = run.calls.filter(({ sent }) => cited.some(({ at }) => at === sent));
  const isRepetition = (call: Call) =>
    (call.change !== 'replaces' || call.protocol === 'file') &&
    calls.some(({ sent, text, data }) => sent < call.sent && text === call.text && data === call.data);
  const isConsequence = ({ at }: StepReference) =>
    calls.some(
      (call) => call.sent === at && (call.kind === 'read' || (call.kind === 'write' && isRepetition(call))),
    );
  return inOrder.findLast((each) => !isConsequence(each)) ?? inOrder.at(-1);
}

function recordingOf({ actions = [], anomaly, ...input }: MechanismInput): Recording | null {
  const isService = actions.some(({ kind }) => kind === 'connect');
  const hasPatterns = !WITHOUT_PATTERNS.includes(anomalyTraits(anomaly).symptom);
  return isService && hasPatterns ? new Recording({ ...input, actions }) : null;
}

function explain(run: Recording, anomaly: Anomaly): Sentences {
  if (anomalyTraits(anomaly).symptom === 'exit') return damagedAtStart(run);
  if (isOutage(anomaly)) return abandonedPeer(run, anomaly);
  const suspects = suspectsOf(run, anomaly);
  return (
    firstOf(PATTERNS, (pattern) => firstOf(suspects, pattern)) ??
    overdraft(run, anomaly) ??
    accountOf(suspects)
  );
}

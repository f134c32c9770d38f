/** Names the step at which a simulated service went wrong, from what its programs were recorded to do. */
import type { ProgramAction } from '../../../core/program-action.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import { accountOf } from './account.ts';
import { damagedAtStart, destroyedFile, onlyInMemory, unsyncedWrite, volatileStore } from './durability.ts';
import { blindOverwrite, fracturedRead, racingUpdates, skippedRow } from './interleaving.ts';
import { withNeededFault } from './needed-fault.ts';
import { firstOf, type Sentences } from './phrases.ts';
import { type RecordedRun, Recording } from './recording.ts';
import { repeatedWrite } from './repetition.ts';
import { failedButApplied, skippedWrite, unconfirmedWrite } from './responses.ts';
import { readElsewhere, staleCache } from './staleness.ts';
import { type Suspect, suspectsOf } from './suspects.ts';
import { wrongTransaction } from './transactions.ts';
import { ignoredFailure, interruptedWork } from './unfinished.ts';

export interface MechanismInput extends Omit<RecordedRun, 'actions'> {
  /** Shrinking has confirmed that every fault is necessary. */
  readonly isMinimal?: boolean | undefined;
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
  destroyedFile,
  fracturedRead,
  skippedRow,
  ignoredFailure,
  interruptedWork,
  unconfirmedWrite,
  volatileStore,
  onlyInMemory,
  readElsewhere,
  blindOverwrite,
  skippedWrite,
];
/** What became of a write does not explain these anomalies. */
const NOT_ABOUT_DATA = /unavailable|unhealthy|unanswered|outage|threshold|in-flight|error|exception/;

/** One or two sentences, or null if the recorded steps show nothing. */
export function mechanismOf({ actions = [], anomaly, ...input }: MechanismInput): Sentences {
  if (!actions.some(({ kind }) => kind === 'connect')) return null;
  if (NOT_ABOUT_DATA.test(anomaly.type)) return null;
  const sentences = explain(new Recording({ ...input, actions }), anomaly);
  return sentences && input.isMinimal ? withNeededFault(sentences, input.faults) : sentences;
}

function explain(run: Recording, anomaly: Anomaly): Sentences {
  if (anomaly.type === 'node-exit') return damagedAtStart(run);
  const suspects = suspectsOf(run, anomaly);
  return firstOf(PATTERNS, (pattern) => firstOf(suspects, pattern)) ?? accountOf(suspects);
}

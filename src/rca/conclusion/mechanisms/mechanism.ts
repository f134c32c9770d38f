/** Names the step at which a simulated service went wrong, from what its programs were recorded to do. */
import type { ProgramAction } from '../../../core/program-action.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import { lastWrites } from './account.ts';
import { damagedAtStart, destroyedFile, onlyInMemory, unsyncedWrite, volatileStore } from './durability.ts';
import { blindOverwrite, fracturedRead, racingUpdates, skippedRow } from './interleaving.ts';
import { firstOf, type Sentences } from './phrases.ts';
import { type RecordedRun, Recording } from './recording.ts';
import { repeatedWrite } from './repetition.ts';
import { readElsewhere, staleCache } from './staleness.ts';
import { type Suspect, suspectsOf } from './suspects.ts';
import { wrongTransaction } from './transactions.ts';
import { failedButApplied, interruptedWork, unconfirmedWrite } from './unfinished.ts';

export interface MechanismInput extends Omit<RecordedRun, 'actions'> {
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
  interruptedWork,
  unconfirmedWrite,
  volatileStore,
  onlyInMemory,
  readElsewhere,
  blindOverwrite,
];
/** What became of a write does not explain these anomalies. */
const NOT_ABOUT_DATA = /unavailable|unhealthy|unanswered|outage|threshold|in-flight|error|exception/;

/** One or two sentences, or null if the recorded steps show nothing. */
export function mechanismOf({ actions = [], anomaly, ...input }: MechanismInput): Sentences {
  if (!actions.some(({ kind }) => kind === 'connect')) return null;
  if (NOT_ABOUT_DATA.test(anomaly.type)) return null;
  const run = new Recording({ ...input, actions });
  if (anomaly.type === 'node-exit') return damagedAtStart(run);
  const suspects = suspectsOf(run, anomaly);
  const recognized = firstOf(PATTERNS, (pattern) => firstOf(suspects, pattern));
  // An account of one write among several would suggest that this write is to blame.
  return recognized ?? (suspects.length === 1 ? lastWrites(suspects[0]!) : null);
}

/**
 * Finds the cause of a service's failure in what its programs were recorded to do.
 *
 * For a wrong result, it follows each write that the anomaly is about through the stages of `Defects`, and
 * reports the first stage that is missing, repeated or out of order. For a stall or an exit, it looks at what
 * the node last waited for. An operation that went well shows which steps were due.
 */
import type { ProgramAction } from '../../../core/program-action.ts';
import { anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import type { Evidence, StepReference } from '../../steps/key-steps.ts';
import { fieldsOf } from '../facts.ts';
import { accountOf } from './account.ts';
import { dataTrail } from './data-trail.ts';
import type { CauseEvent, Diagnosis } from './diagnosis.ts';
import { datedLabel } from './fault-labels.ts';
import { firstOf, type Journey, journeyOf, type Usual, usualOperation } from './journey.ts';
import { type RecordedRun, Recording, type Request } from './recording.ts';
import { acknowledged, applied, committed, sent } from './stages/delivery.ts';
import { durable, restored } from './stages/durability.ts';
import { handled } from './stages/exit.ts';
import { observed, returned } from './stages/observation.ts';
import { checked } from './stages/race.ts';
import { repeated, withOtherRepeats } from './stages/repetition.ts';
import { retained, stamped } from './stages/retention.ts';
import { resumed } from './stages/stall.ts';
import { truncated } from './stages/truncation.ts';
import { unattributedRace } from './stages/unattributed-race.ts';
import { undoneDeletion } from './stages/undone-deletion.ts';
import { delivered, finished, handed } from './stages/work.ts';
import { failingObserver, lastObserver, suspectsOf } from './suspects.ts';
import { withTransactions } from './transactions.ts';
import { isSupported } from './wire-evidence.ts';

export interface MechanismInput extends Omit<RecordedRun, 'actions'> {
  /** Shrinking has confirmed that every fault is necessary. */
  readonly isMinimal?: boolean | undefined;
  readonly isShrunk?: boolean | undefined;
  readonly anomaly: Anomaly;
  readonly actions?: readonly ProgramAction[] | undefined;
  /** The run before shrinking, which still has operations that went well. */
  readonly unshrunk?: RecordedRun | undefined;
}

/** Each check returns a diagnosis if its stage went wrong for the write. */
const STAGE_CHECKS: readonly ((journey: Journey) => Diagnosis | undefined)[] = [
  stamped,
  sent,
  repeated,
  committed,
  checked,
  applied,
  acknowledged,
  finished,
  durable,
  undoneDeletion,
  restored,
  handed,
  retained,
  observed,
  truncated,
];

/** Decoding a run takes longer than its diagnosis, and a report needs it several times. */
const recordings = new WeakMap<readonly ProgramAction[], Recording>();

/** Whether the run has recorded the calls of a service. Programs on `Env` make none. */
export function hasRecordedCalls({ actions = [] }: Pick<MechanismInput, 'actions'>): boolean {
  return actions.some(({ kind }) => kind === 'connect');
}

export function recordingOf(run: RecordedRun): Recording {
  if (!recordings.has(run.actions)) recordings.set(run.actions, new Recording(run));
  return recordings.get(run.actions)!;
}

/** Undefined if the recorded steps show nothing. */
export function diagnose(input: MechanismInput): Diagnosis | undefined {
  if (!hasRecordedCalls(input)) return undefined;
  const run = recordingOf({ ...input, actions: input.actions! });
  const defect = firstDefect(run, input);
  const detailed = defect && withTransactions(run, defect);
  const found = detailed && isSupported(run, detailed, []) ? detailed : defect;
  const isSingle = input.isShrunk && run.faults.length === 1 && run.faults[0]!.effectCount > 0;
  if (found === undefined || !(input.isMinimal || isSingle)) return found;
  const shown = found.events.flatMap(({ faults = [] }) => faults);
  const labels = [...run.faults.keys()]
    .filter((index) => !shown.includes(index))
    .map((index) => datedLabel(run, index));
  return labels.length === 0
    ? found
    : { ...found, otherFaults: { labels, areNeeded: input.isMinimal === true } };
}

/** The diagnosis of a stall rests on the calls up to the end of the run. */
export function isStall(anomaly: Anomaly): boolean {
  const { symptom } = anomalyTraits(anomaly);
  return symptom === 'outage' || symptom === 'error' || symptom === 'unhealthy';
}

/** The whole witness is examined first. If that shows no cause, the part up to the wrong result is. */
function firstDefect(run: Recording, input: MechanismInput): Diagnosis | undefined {
  const [last, failing] = [lastObserver(run, input.anomaly), failingObserver(run, input.anomaly)];
  const found = defectSeenBy(last, run, input);
  const isKnown = found !== undefined && found.stage !== 'unknown';
  return isKnown || failing === last ? found : defectSeenBy(failing, run, input);
}

function defectSeenBy(
  observer: Request | undefined,
  run: Recording,
  { anomaly, unshrunk }: MechanismInput,
): Diagnosis | undefined {
  const { symptom } = anomalyTraits(anomaly);
  const supported = (found: Diagnosis | undefined, ...subjects: Request[]): Diagnosis | undefined =>
    found && isSupported(run, found, subjects) ? found : undefined;
  if (symptom === 'exit') {
    const { node } = fieldsOf(anomaly.detail);
    const exits = run.crashes.filter((each) => each.how === 'exit' && each.node === (node ?? each.node));
    const exit = exits.findLast(({ at }) => run.msAt(at) <= (anomaly.atNs ?? 0) / 1e6) ?? exits[0];
    return exit && supported(handled(run, exit));
  }
  const witness = run.requests.filter(({ index }) => anomaly.ops.includes(index));
  // Without its request, the read that revealed the anomaly would be mistaken for another operation.
  const isUnseen = (op: number): boolean =>
    run.history.outcomeOf(op) === 'ok' && !run.requestOf({ operation: op });
  if (run.wire !== undefined && anomaly.ops.some((op) => run.history.accessAt(op) === 'read' && isUnseen(op)))
    return undefined;
  const suspects = isStall(anomaly) ? [] : suspectsOf(run, anomaly, observer);
  const runs = [...(unshrunk ? [recordingOf(unshrunk)] : []), run];
  const usuals = new Map<string, Usual | undefined>();
  const usualFor = ({ f }: Request): Usual | undefined => {
    const isSuspect = (each: Request): boolean => each === observer || !!suspects[0]?.attempts.includes(each);
    if (!usuals.has(f))
      usuals.set(f, usualOperation(runs, { f, hasIds: suspects[0]?.hasId ?? false }, isSuspect));
    return usuals.get(f);
  };
  if (isStall(anomaly))
    return firstOf(
      witness.filter(({ outcome }) => outcome !== 'ok'),
      (each) => supported(resumed(run, each, usualFor(each)), each),
    );
  const journeys = suspects.map((suspect) => journeyOf(suspect, usualFor(suspect.request)));
  const checkedStage = (check: (typeof STAGE_CHECKS)[number], journey: Journey): Diagnosis | undefined => {
    const found = check(journey);
    // The calls of the observer show where a write should have arrived.
    return supported(found, ...journey.attempts, ...(found?.defect === 'missing' ? [journey.observer] : []));
  };
  const found =
    (observer && supported(returned(run, observer, usualFor(observer)), observer)) ??
    firstOf(STAGE_CHECKS, (check) => firstOf(journeys, (each) => checkedStage(check, each))) ??
    (journeys[0] && unattributedRace(journeys[0])) ??
    firstOf(journeys, (each) => checkedStage(delivered, each)) ??
    supported(accountOf(journeys));
  return (
    found && withOtherRepeats(found, () => journeys.flatMap((each) => checkedStage(repeated, each) ?? []))
  );
}

/** Whether the original run went wrong at another stage. One mistake may show as two defects of a stage. */
export function isOtherCause({ stage }: { stage: string }, shrunk: { stage: string } | undefined): boolean {
  return stage !== 'unknown' && stage !== shrunk?.stage;
}

/** The steps that the diagnosis cites, and the others that touch the anomaly's data. */
export function evidenceOf(input: MechanismInput): Evidence {
  if (!hasRecordedCalls(input)) return { cited: [], related: [] };
  const { events = [], main, name } = diagnose(input) ?? {};
  const reference = (event: CauseEvent): StepReference => ({
    at: event.action,
    resource: event.kind === 'call' ? event.resource : '',
  });
  const cited = events
    .filter(({ kind }) => ['call', 'reply', 'file', 'expiry', 'log'].includes(kind))
    .map(reference);
  const run = recordingOf({ ...input, actions: input.actions! });
  const isOutage = anomalyTraits(input.anomaly).symptom === 'outage';
  // Data that was lost on its way to a worker has no steps besides the cited ones.
  const isComplete = name === 'lost-delivery' && cited.length > 1;
  return {
    cited,
    main: main && reference(main),
    related: isOutage || isComplete ? [] : dataTrail(run, input.anomaly, cited),
  };
}

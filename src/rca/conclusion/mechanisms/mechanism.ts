/**
 * Finds the cause of a service's failure in what its programs were recorded to do.
 *
 * For a wrong result, it follows each write that the anomaly is about through the stages of `Defects`, and
 * reports the first stage that is missing, repeated or out of order. For a stall or an exit, it looks at what
 * the node last waited for. An operation that went well shows which steps were due. A stage only proposes a
 * diagnosis; the first whose claims the recording confirms is the result.
 */
import type { ProgramAction } from '../../../core/program-action.ts';
import { anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import type { Evidence, StepReference } from '../../steps/key-steps.ts';
import { fieldsOf } from '../facts.ts';
import { novelLogLine } from '../novel-log-line.ts';
import { scopeOf } from '../scope.ts';
import { accountOf } from './account.ts';
import { verified } from './claims.ts';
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

const NANOSECOND_MS = 1e-6;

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
  if (defect === undefined) return undefined;
  const found = withLogLine(accepted(run, withTransactions(run, defect), []) ?? defect, run, input);
  const isSingle = input.isShrunk && run.faults.length === 1 && run.faults[0]!.effectCount > 0;
  if (!(input.isMinimal || isSingle)) return found;
  const shown = found.events.flatMap(({ faults = [] }) => faults);
  const labels = [...run.faults.keys()]
    .filter((index) => !shown.includes(index))
    .map((index) => datedLabel(run, index));
  return labels.length === 0
    ? found
    : { ...found, otherFaults: { labels, areNeeded: input.isMinimal === true } };
}

/** `subjects` are the requests from whose calls the diagnosis was made. */
function accepted(run: Recording, found: Diagnosis, subjects: readonly Request[]): Diagnosis | undefined {
  return isSupported(run, found, subjects) ? verified(run, found) : undefined;
}

function withLogLine(found: Diagnosis, run: Recording, input: MechanismInput): Diagnosis {
  // The simulated disk has shown what was lost and why, and the node's later lines only describe its restart.
  if (found.stage === 'durable' && found.events.some(({ kind }) => kind === 'loss')) return found;
  const { main, events } = found;
  const scope = scopeOf(input);
  const shown = events.flatMap(({ faults = [] }) => faults).map((index) => run.faults[index]!);
  const faultsMs = (shown.length > 0 ? shown : run.faults)
    .map(({ atMs }) => atMs)
    .filter((ms) => ms < scope.untilMs);
  // Without a fault, the first event takes its place. A node logs its reaction to that at the same instant.
  const sinceMs = faultsMs.length > 0 ? Math.min(...faultsMs) : events[0]!.atMs - NANOSECOND_MS;
  const peers = events.flatMap((event) => ('peer' in event ? event.peer : []));
  const nodes = [main.node, ...events.map(({ node }) => node), ...scope.nodes, ...peers];
  const logLine = novelLogLine(input, { sinceMs, nodes });
  return logLine === undefined ? found : { ...found, logLine };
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
    found && accepted(run, found, subjects);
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
      (each) => firstOf(resumed(run, each, usualFor(each)), (found) => supported(found, each)),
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
    firstOf(journeys.slice(0, 1), (each) => {
      // This diagnosis is made for calls whose operations a real run cannot tell.
      const race = unattributedRace(each);
      return race && verified(run, race);
    }) ??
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
  const { events = [], main, name, logLine } = diagnose(input) ?? {};
  const reference = (event: CauseEvent): StepReference => ({
    at: event.action,
    resource: event.kind === 'call' ? event.resource : '',
  });
  const cited = events
    .filter(({ kind }) => ['call', 'reply', 'file', 'expiry'].includes(kind))
    .map(reference);
  const run = recordingOf({ ...input, actions: input.actions! });
  const isOutage = anomalyTraits(input.anomaly).symptom === 'outage';
  // Data that was lost on its way to a worker has no steps besides the cited ones.
  const isComplete = name === 'lost-delivery' && cited.length > 1;
  const logged = run.actions.findIndex(
    (each) =>
      each.kind === 'log' &&
      each.node === logLine?.node &&
      each.timeNs === logLine.timeNs &&
      each.text === logLine.text,
  );
  return {
    cited: logged < 0 ? cited : [...cited, { at: logged, resource: '' }],
    main: main && reference(main),
    related: isOutage || isComplete ? [] : dataTrail(run, input.anomaly, cited),
  };
}

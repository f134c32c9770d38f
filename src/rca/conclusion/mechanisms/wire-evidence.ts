/**
 * A real run is recorded only on the links between its nodes. A diagnosis of such a run must not take what
 * the agents could not see for something that did not happen.
 */
import { MASK } from '../../../core/credentials.ts';
import { isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import type { Message } from '../../steps/messages.ts';
import { type Call, isSameStatement, NEVER } from './calls.ts';
import type { CauseEvent, Diagnosis, Stage } from './diagnosis.ts';
import type { Recording, Request } from './recording.ts';

export interface WireEvidence {
  /** The messages of the run's actions, with credentials masked and operations inferred. */
  readonly messages: readonly Message[];
  /** The operations whose calls may be those of a concurrent one. */
  readonly uncertain: ReadonlySet<number>;
  /** When the recording ended. Infinity if it covers the whole run. A later witness gets no diagnosis. */
  readonly cutOffNs: number;
  /** See `RecordedTraffic`. */
  readonly hasOneClock: boolean;
  readonly hasAllSends: boolean;
}

/** A driver may send a call shortly after the response of its request. */
const FLUSH_MS = 2;
const FILE_STAGES: readonly Stage[] = ['durable', 'restored'];
/** These say that a node did nothing of a kind, which it may have done in a file or on an unseen link. */
const UNOBSERVABLE: readonly string[] = ['store', 'write', 'read', 'relay'];

/** `subjects` are the requests from whose calls the diagnosis was made. */
export function isSupported(run: Recording, found: Diagnosis, subjects: readonly Request[]): boolean {
  if (run.wire === undefined) return true;
  const { uncertain, hasOneClock, hasAllSends } = run.wire;
  const { stage, defect, events } = found;
  if (FILE_STAGES.includes(stage) || (defect === 'out-of-order' && !hasOneClock)) return false;
  const cited = run.calls.filter(({ sent }) => events.some(({ action }) => action === sent));
  const operations = [
    ...subjects.map(({ index }) => index),
    ...cited.map(({ operation }) => operation ?? -1),
  ];
  if (operations.some((each) => uncertain.has(each))) return false;
  if (defect === 'out-of-order' && cited.some((call) => lacksItsOperation(run, call))) return false;
  const omissions = events.filter((each) => each.kind === 'omission');
  if (defect !== 'missing' && omissions.length === 0) return true;
  if (!hasAllSends) return false;
  if (stage !== 'resumed' && stage !== 'handed' && subjects.some((each) => hasStrayCall(run, each)))
    return false;
  // Background work is followed by its values, and a masked one may be the value in question.
  const mayHideValue = ({ kind, operation, data }: Call): boolean =>
    kind === 'write' && operation === undefined && data.includes(MASK);
  if (stage !== 'resumed' && events.some(({ node, at }) => run.callsOf(node, at, NEVER).some(mayHideValue)))
    return false;
  const hasUndecoded = run.wire.messages.some(
    ({ isUndecoded, from, to }) =>
      isUndecoded && run.nodes.includes(to) && events.some(({ node }) => node === from),
  );
  return (
    !hasUndecoded && omissions.every((each) => !UNOBSERVABLE.includes(each.what) && !mayBeDropped(run, each))
  );
}

/** Operations send such calls too, so two of them without an operation need not belong to one task. */
function lacksItsOperation(run: Recording, call: Call): boolean {
  const isAttributedTwin = (each: Call): boolean =>
    each.operation !== undefined && each.node === call.node && isSameStatement(each, call);
  return call.operation === undefined && run.calls.some(isAttributedTwin);
}

/** A call that counts as background work may still be the request's own. */
function hasStrayCall(run: Recording, { node, received, responded }: Request): boolean {
  return run
    .callsOf(node, received, NEVER)
    .some(
      ({ kind, operation, sent }) =>
        kind !== 'other' && operation === undefined && run.msAt(sent) <= run.msAt(responded) + FLUSH_MS,
    );
}

/** A fault may drop a packet before the agent sees it. */
function mayBeDropped(run: Recording, { atMs }: CauseEvent): boolean {
  return run.faults.some(
    (fault) =>
      isFaultOfKind(fault, 'partition', 'packet', 'drop') &&
      fault.atMs <= atMs &&
      atMs <= (fault.untilMs ?? Infinity),
  );
}

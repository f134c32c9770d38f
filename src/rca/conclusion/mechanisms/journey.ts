/** How far the data of a write came, and how far that of a comparable write that went well did. */
import {
  appliedAt,
  type Call,
  decidingCall,
  isApplied,
  isSameData,
  isUnsuccessful,
  mayHaveApplied,
  NEVER,
} from './calls.ts';
import type { CauseEvent } from './diagnosis.ts';
import { callEvent, eventAt, type Optional, responseEvent } from './events.ts';
import { callQuote } from './labels.ts';
import type { Recording, Request } from './recording.ts';
import { hasWord, isObserved, mayBeMissed, mentions, type Suspect, trailOf } from './suspects.ts';

export interface Journey extends Suspect {
  /** The calls that carried the data onward, in the order in which their peers got or answered them. */
  readonly hops: readonly Call[];
  /** The last take or read with which a worker got the data. */
  readonly fetch: Call | undefined;
  /** The last write that took effect in time, in the data that the observer used. */
  readonly arrival: Call | undefined;
  readonly usual: Usual | undefined;
}

/** An operation of the same kind that went well, and its calls. */
export interface Usual {
  readonly run: Recording;
  readonly request: Request;
  readonly calls: readonly Call[];
}

/** One operation may be an exception, such as the one that fills a cache or triggers a compaction. */
const SAMPLES_MAX = 5;

export function journeyOf(suspect: Suspect, usual: Usual | undefined): Journey {
  const { run, request, trail, observer } = suspect;
  const moment = (call: Call): number => (call.change === 'takes' ? call.answered : call.received);
  const hops = trail
    .filter((call) => mayHaveApplied(call) || (call.protocol === 'other' && call.received !== NEVER))
    .filter((call) => moment(call) !== NEVER)
    .sort((a, b) => moment(a) - moment(b));
  const removals = hops.filter(
    (call) => call.change === 'takes' || (call.change === 'removes' && run.isOfWorker(call)),
  );
  const isFetch = (call: Call): boolean =>
    call.kind === 'read' &&
    run.isOfWorker(call) &&
    hasWord(call.returned ?? '', request.value) &&
    hops.some((put) => isSameData(put, call) && put.received < call.answered);
  const fetch =
    removals.findLast(({ change }) => change === 'takes') ??
    trail.findLast(isFetch) ??
    firstOf(removals, (removal) =>
      basisOf(run, removal, (call) => call.kind === 'read' && isSameData(call, removal)),
    );
  // A reader may also count the entries of a queue, but only until a worker has removed them.
  const isConsumed = (call: Call): boolean =>
    fetch !== undefined && removals.some((each) => isSameData(each, call) && each.answered >= call.received);
  const arrival = hops.findLast(
    (call) =>
      call.change !== 'takes' &&
      appliedAt(call) < observer.received &&
      !isConsumed(call) &&
      !(call.change === 'removes' && run.isOfWorker(call)) &&
      (isObserved(suspect, call) || observer.calls.some((each) => isSameData(each, call))),
  );
  return { ...suspect, hops, fetch, arrival, usual };
}

/**
 * Looks in each run in turn for the earliest operations of the function `f` that succeeded without a
 * failed call. Only the calls that most of them made count as usual.
 */
export function usualOperation(
  runs: readonly Recording[],
  { f, hasIds }: { readonly f: string; readonly hasIds: boolean },
  isSuspect: (request: Request) => boolean,
): Usual | undefined {
  for (const run of runs) {
    const requests = run.requests
      .filter((each) => each.f === f && each.outcome === 'ok' && !isSuspect(each))
      .filter(({ calls, node }) => !calls.some((call) => call.node === node && isUnsuccessful(call)))
      .slice(0, SAMPLES_MAX);
    const trails = requests.map((each) =>
      withoutPeriodic(trailOf(run, [each], !each.isRead && hasIds), each),
    );
    const isCommon = ({ shape }: Call): boolean =>
      2 * trails.filter((trail) => trail.some((call) => call.shape === shape && !call.isVoid)).length >
      trails.length;
    const samples = requests.map((request, i) => ({ run, request, calls: trails[i]!.filter(isCommon) }));
    const variety = ({ calls }: Usual): number => new Set(calls.map(({ shape }) => shape)).size;
    if (samples.length > 0) return samples.sort((a, b) => variety(b) - variety(a))[0];
  }
  return undefined;
}

/**
 * The first requests have small ids, which a heartbeat may contain by chance, as an epoch or a count. A write
 * for a request that went well takes effect once, whereas a heartbeat does so again with the same data.
 */
function withoutPeriodic(trail: readonly Call[], request: Request): Call[] {
  const textOf = ({ node, peer, shape, data }: Call): string => [node, peer, shape, data].join('\n');
  const background = trail.filter((call) => call.operation !== request.index && isApplied(call));
  const groups = [...Map.groupBy(background, textOf).values()];
  const periodic = new Set(groups.filter(({ length }) => length > 1).flat());
  return trail.filter((call) => !periodic.has(call));
}

/** Whether some effect of the operation was due, and had not reached the observer's data. */
export function isIncomplete(journey: Journey): boolean {
  if (journey.symptom !== 'partial') return mayBeMissed(journey) && journey.arrival === undefined;
  const [effect, ...others] = journey.hops.filter((call) => isObserved(journey, call));
  return (
    effect !== undefined && others.length === 0 && decidingCall(effect).received < journey.observer.responded
  );
}

/** The response, and for a client's retry also the reply that made the node regard the work as done. */
export function responseAfter({ run, request, attempts }: Journey, call: Call): Optional[] {
  const isRetry = attempts.some((each) => each !== request && each === run.requestOf(call));
  const check = request.calls.findLast(
    ({ kind, isVoid, confirmed }) => (kind === 'read' || isVoid) && confirmed < request.responded,
  );
  return [isRetry && check && callEvent(run, check), responseEvent(run, request)];
}

/** A usual write that no node has even attempted for this operation: the observed one, or else the first. */
export function unattempted(journey: Journey): Call | undefined {
  const writes = (journey.usual?.calls ?? []).filter(
    (call) =>
      isApplied(call) && call.change !== 'takes' && !journey.trail.some(({ shape }) => shape === call.shape),
  );
  return writes.find((call) => isObserved(journey, call)) ?? writes[0];
}

/** Of the writes of one transaction, the first with the operation's value stands for all of them. */
export function representative({ trail, request }: Journey, write: Call): Call {
  const isCarrier = (call: Call): boolean =>
    call.transaction === write.transaction &&
    call.kind === 'write' &&
    !call.isVoid &&
    mentions(call, request.value);
  return (write.transaction && trail.find(isCarrier)) ?? write;
}

export function omittedWrite(journey: Journey, node: string, at: number): CauseEvent | undefined {
  const { run, usual, observer } = journey;
  const omitted = unattempted(journey);
  if (omitted === undefined) return undefined;
  const quote = callQuote(usual!.run, omitted);
  const isOfPeer = journey.fetch === undefined && omitted.node !== usual!.request.node;
  return eventAt(run, isOfPeer ? omitted.node : node, at, {
    ...quote,
    kind: 'omission',
    what: 'call',
    basis: 'others',
    shape: omitted.shape,
    since: journey.request.received,
    until: observer.responded,
  });
}

/** The last read, take or conditional write whose reply the writer had when it sent the write. */
export function basisOf(run: Recording, write: Call, isRelevant: (call: Call) => boolean): Call | undefined {
  const since = run.lifeStart(write.node, write.sent);
  return run
    .callsOf(write.node, since, write.sent)
    .findLast((call) => call.confirmed < write.sent && !call.isRejected && isRelevant(call));
}

/** The first result that is defined. */
export function firstOf<T, R>(items: Iterable<T>, find: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const result = find(item);
    if (result !== undefined) return result;
  }
  return undefined;
}

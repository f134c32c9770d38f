/** A stage that the data passed twice, and what happened between the two times. */
import { appliedAt, type Call, decidingCall, isSameData, isSameStatement, isUnsuccessful } from '../calls.ts';
import type { CauseEvent, Diagnosis } from '../diagnosis.ts';
import {
  type CallOptions,
  callEvent,
  crashEvent,
  diagnosis,
  eventAt,
  type Optional,
  overlapEvent,
} from '../events.ts';
import { basisOf, type Journey } from '../journey.ts';
import { callQuote, operationLabel } from '../labels.ts';
import { keyRemoval } from '../removals.ts';
import { hasTaken, isObserved, mentions } from '../suspects.ts';

type Pair = readonly [Call, Call];

/** A request with more writes is polling or retrying in a loop, and its first writes show that. */
const WRITES_MAX = 100;
/** A diagnosis cites this many executions besides the first two, and counts the others. */
const FURTHER_CITED_MAX = 1;

export function repeated(journey: Journey): Diagnosis | undefined {
  const { run, request, hops, symptom } = journey;
  if (symptom === 'missing') return undefined;
  const writes = hops
    .filter(({ kind }) => kind === 'write')
    .sort((a, b) => a.sent - b.sent)
    .slice(0, WRITES_MAX);
  const pairs = writes.flatMap((second, i): Pair[] => {
    const earlier = writes.slice(0, i).filter((each) => isRepetition(journey, [each, second]));
    const first = earlier.find((each) => isIdentical([each, second])) ?? earlier[0];
    return first === undefined ? [] : [[first, second]];
  });
  const rank = (pair: Pair): number => 2 * Number(isObserved(journey, pair[0])) + Number(isIdentical(pair));
  const effects = pairs.toSorted((a, b) => rank(b) - rank(a));
  const retry = effects.find((pair) => isRetry(journey, pair));
  const pair = retry ?? (symptom === 'extra' ? effects[0] : undefined);
  if (pair === undefined) return symptom === 'extra' ? takenTwice(journey, []) : undefined;
  const [first, second] = pair;
  const both = [
    executionEvent(journey, pair, second),
    executionEvent(journey, pair, first, retry && { asOf: second.sent }),
  ];
  const disturbances = between(journey, pair).filter(Boolean);
  if (retry !== undefined || disturbances.length > 0)
    return repeatedWrite(journey, pair, [...disturbances, ...both]);
  const [one, other] = pair.map((write) =>
    basisOf(
      run,
      write,
      (call) => (call.kind === 'read' || !!call.isIfAbsent) && call.operation === write.operation,
    ),
  );
  const record = decidingCall(nextWrite(journey, first) ?? first);
  if (
    one &&
    other &&
    one !== other &&
    one.text === other.text &&
    one.reply === other.reply &&
    other.sent < record.confirmed
  )
    return diagnosis(['checked', 'out-of-order'], request, [
      ...both,
      callEvent(run, one),
      callEvent(run, other),
    ]);
  return (
    takenTwice(journey, both) ??
    repeatedWrite(journey, pair, [
      ...both,
      other && other.sent > first.sent && callEvent(run, other),
      overlapEvent(run, run.requestOf(first), run.requestOf(second)),
    ])
  );
}

/** One reset can make a client resend a whole pipeline, and then one write does not explain the result. */
export function withOtherRepeats(found: Diagnosis, ofAllSuspects: () => readonly Diagnosis[]): Diagnosis {
  const isRepeat = ({ stage, defect }: Diagnosis): boolean => stage === 'applied' && defect === 'repeated';
  if (!isRepeat(found)) return found;
  const others = ofAllSuspects().filter(
    (each) => isRepeat(each) && each.operation?.index !== found.operation?.index,
  );
  return others.length === 0 ? found : { ...found, otherRepeatCount: others.length };
}

function repeatedWrite(journey: Journey, pair: Pair, events: readonly Optional[]): Diagnosis {
  const further = furtherExecutions(journey, pair);
  const cited = further.slice(0, FURTHER_CITED_MAX).map((call) => executionEvent(journey, pair, call));
  const found = diagnosis(['applied', 'repeated'], journey.request, [...events, ...cited]);
  const executions = { count: pair.length + further.length, uncitedCount: further.length - cited.length };
  return further.length === 0 ? found : { ...found, executions };
}

/** A client library resends a write in the context of whichever request made it reconnect. */
function executionEvent(journey: Journey, pair: Pair, call: Call, options?: CallOptions): CauseEvent {
  const { run, request, attempts } = journey;
  const event = callEvent(run, call, options);
  const isResent = pair[0].node === pair[1].node && isIdentical(pair) && isRetry(journey, pair);
  if (!isResent || event.operation === undefined || attempts.includes(run.requestOf(call)!)) return event;
  const owner = attempts.find((each) => each === run.requestOf(pair[0])) ?? request;
  return { ...event, operation: owner.node === call.node ? operationLabel(owner) : undefined };
}

/** An execution after the observer's query is not part of the wrong result. */
function furtherExecutions(journey: Journey, pair: Pair): Call[] {
  const { run, hops, observer } = journey;
  const [first] = pair;
  const query = observer.calls.findLast((call) => call.kind === 'read' && isSameData(call, first));
  const readAt = Math.min(query?.answered ?? observer.responded, observer.responded);
  // The replies to a pipeline share one moment.
  const isBeforeRead = (call: Call): boolean =>
    appliedAt(call) < readAt ||
    (appliedAt(call) === query?.answered && run.calls.indexOf(call) < run.calls.indexOf(query));
  return hops.filter(
    (call) =>
      !pair.includes(call) &&
      isBeforeRead(call) &&
      (isIdentical([first, call]) || !isIdentical(pair)) &&
      isRepetition(journey, [first, call]),
  );
}

function isIdentical([first, second]: Pair): boolean {
  return first.text === second.text && first.data === second.data;
}

function isRepetition(journey: Journey, pair: Pair): boolean {
  const { hasId, request, symptom } = journey;
  const [first, second] = pair;
  const { change, protocol } = second;
  if (change === 'takes' || change === 'removes' || !isSameStatement(first, second)) return false;
  if (first.transaction !== undefined && first.transaction === second.transaction) return false;
  const isEqual = isIdentical(pair);
  if (isEqual && symptom === 'inconsistent' && overwrittenRival(journey, pair)) return true;
  // Storing the same value again is harmless, but a retry may have computed a new value from the first one.
  if (change === 'replaces')
    return (
      (!isEqual || second.traits?.increments === true) &&
      symptom === 'extra' &&
      protocol !== 'file' &&
      isObserved(journey, first)
    );
  // The peer may have recognized the second request, unless the clients saw a duplicate.
  if (change === 'unknown' && symptom !== 'extra') return false;
  if (isEqual) return true;
  // One request may well append several records about its data.
  const isOfOneRequest =
    protocol === 'file' &&
    journey.attempts.filter(({ calls }) => pair.some((call) => calls.includes(call))).length < 2;
  if (hasId) return !isOfOneRequest && pair.every((call) => mentions(call, request.value));
  return symptom === 'extra' && protocol !== 'redis' && decidingCall(first).confirmed > second.sent;
}

/** The same task sent the write again while it had no reply, or the first connection had broken. */
function isRetry({ run }: Journey, [first, second]: Pair): boolean {
  const isBroken = first.closing !== undefined && first.closing.order < second.sent;
  const isSameTask =
    first.node === second.node && first.operation === second.operation && first.operation !== undefined;
  return (
    isUnsuccessful(first, second.sent) &&
    (isBroken || isSameTask) &&
    !run.crashOf(first.node, first.sent, second.sent)
  );
}

/** Another request's write to the same data, which the later of the two attempts has overwritten. */
function overwrittenRival({ run, request, trail }: Journey, pair: Pair): Call | undefined {
  if (pair[0].change === 'adds' || pair[0].script !== undefined) return undefined;
  const [from, until] = pair.map(({ received }) => received).sort((a, b) => a - b);
  return run.calls.find(
    (call) =>
      appliedAt(call) > from! &&
      appliedAt(call) < until! &&
      isSameData(call, pair[0]) &&
      !trail.includes(call) &&
      run.requestOf(call)?.key === request.key,
  );
}

/** What may have kept the system from knowing, at the second write, that the first had been made. */
function between(journey: Journey, [first, second]: Pair): Optional[] {
  const { run, trail, symptom } = journey;
  const crash = run.crashOf(first.node, first.sent, second.sent);
  const next = nextWrite(journey, first);
  const record = next !== undefined && next.sent < (crash?.at ?? second.sent) ? next : undefined;
  const storeCrash = run.crashOf((record ?? first).peer, (record ?? first).received, second.received);
  const recordEvent = record && callEvent(run, record, { asOf: second.sent });
  // A write that is merely in flight indicates a race.
  const hasFailed =
    record?.isRejected || (recordEvent?.kind === 'call' && Object.values(recordEvent.obstacle).some(Boolean));
  const omitted = crash && !record && nextWrite(journey, second);
  const readBack =
    storeCrash &&
    run
      .callsOf(storeCrash.node, storeCrash.at, second.received)
      .find(({ protocol, kind, isRejected }) => protocol === 'file' && kind === 'read' && !isRejected);
  const rival = !readBack && symptom === 'inconsistent' && overwrittenRival(journey, [first, second]);
  return [
    keyRemoval(run, trail, first, second),
    (hasFailed || (crash && record && isUnsuccessful(record)) || storeCrash !== undefined) && recordEvent,
    crashEvent(run, crash ?? storeCrash),
    omitted &&
      eventAt(run, first.node, crash.at, {
        ...callQuote(run, omitted),
        kind: 'omission',
        what: 'call',
        basis: 'others',
        shape: omitted.shape,
        since: first.sent,
        until: second.sent,
      }),
    readBack && callEvent(run, readBack),
    rival && callEvent(run, rival),
  ];
}

/** The node's next write for the same work, outside the transaction of this one. */
function nextWrite({ run, observer }: Journey, write: Call): Call | undefined {
  const next = run
    .callsOf(write.node, decidingCall(write).sent, observer.responded)
    .find(({ kind, operation }) => kind === 'write' && operation === write.operation);
  return next === undefined || next.change === 'takes' || isSameStatement(next, write) ? undefined : next;
}

/** Two takes returned the data from the same place, although only one request had put it there. */
function takenTwice(
  { run, request, hops, attempts }: Journey,
  effects: readonly Optional[],
): Diagnosis | undefined {
  const takes = hops.filter((call) => hasTaken(call, request.value));
  const first = takes.find((take, i) => takes.slice(i + 1).some((each) => isSameData(each, take)));
  if (first === undefined) return undefined;
  const second = takes.find((each) => each.answered > first.answered && isSameData(each, first));
  const puts = hops.filter(
    (call) => call.change === 'adds' && isSameData(call, first) && attempts.includes(run.requestOf(call)!),
  );
  if (second === undefined || puts.length > 1) return undefined;
  const back = hops.find(
    (call) =>
      call.answered > first.answered &&
      call.answered < second.answered &&
      call.args?.includes(first.resource),
  );
  const crash = run.crashOf(back?.node ?? first.peer, first.answered, second.answered);
  const calls = [back, second, first].map((call) => call && callEvent(run, call));
  return diagnosis(['handed', 'repeated'], request, [...calls, crashEvent(run, crash), ...effects]);
}

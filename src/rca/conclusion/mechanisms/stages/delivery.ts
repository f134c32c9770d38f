/** The stages up to a write's effect: sent, applied, committed and acknowledged. */
import {
  appliedAt,
  type Call,
  decidingCall,
  fateAt,
  isApplied,
  isSameData,
  isSameStatement,
  isUnsuccessful,
  mayHaveApplied,
  NEVER,
} from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, eventAt, type Optional, responseEvent } from '../events.ts';
import { firstOf, isIncomplete, type Journey, omittedWrite, responseAfter } from '../journey.ts';
import { silenceAfter } from '../links.ts';
import type { Recording } from '../recording.ts';
import { isObserved, mayBeMissed } from '../suspects.ts';
import { sharingName } from '../transactions.ts';
import { handed } from './work.ts';

/** The request was acknowledged although nothing that may carry its data had left the node. */
export function sent(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, usual } = journey;
  const { node, received, responded, index } = request;
  if (!mayBeMissed(journey) || hops.length > 0 || trail.some(({ kind }) => kind === 'write'))
    return undefined;
  const store = observer.calls.findLast(({ kind, protocol }) => kind === 'read' && protocol !== 'file')?.peer;
  if (store === undefined && (!usual?.calls.some(isApplied) || mayHaveStoredLocally(journey)))
    return undefined;
  const failed = trail.findLast((call) => isUnsuccessful(call, responded));
  // A batch may have carried the data.
  const carriers = run
    .callsOf(node, received, observer.received)
    .filter(
      ({ sent, operation = index }) => operation === index || (sent < responded && failed === undefined),
    );
  const mayStore = (call: Call): boolean =>
    call.protocol === 'other' || call.mayAlsoWrite
      ? !isUnsuccessful(call) && !call.isFarewell
      : appliedAt(call) < observer.received;
  if (carriers.some(mayStore)) return undefined;
  const check = request.calls.findLast(({ kind, confirmed }) => kind === 'read' && confirmed < responded);
  const flush = run
    .callsOf(node, responded, NEVER)
    .find(
      (call) =>
        call.peer === store &&
        call.operation === undefined &&
        (call.kind === 'write' || isUnsuccessful(call)),
    );
  const reason = failed ?? check ?? flush;
  const crash = run.crashOf(node, responded, observer.responded);
  // A node that writes later as a rule has only been stopped too soon, which the stage `durable` reports.
  const isUsuallyAwaited = usual?.calls.some((call) => appliedAt(call) < usual.request.responded);
  if (reason === undefined && crash !== undefined && !isUsuallyAwaited) return undefined;
  return diagnosis(['sent', 'missing'], request, [
    reason && callEvent(run, reason, { asOf: reason === failed ? responded : NEVER }),
    responseEvent(run, request),
    reason !== flush || flush === undefined
      ? (omittedWrite(journey, node, responded) ??
        eventAt(run, node, responded, { kind: 'omission', what: 'write', since: received, until: responded }))
      : undefined,
  ]);
}

/** A native program's file writes are not among the calls, and may have the data in any format. */
function mayHaveStoredLocally({ run, request: { node, index, received }, observer }: Journey): boolean {
  if (!run.native.has(node)) return false;
  return run
    .fileActions(node, received, observer.received)
    .some(({ call, operation = index }) => call === 'write' && operation === index);
}

/** A write ran in another transaction than its request had begun or ended, as on a shared connection. */
export function committed(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, symptom } = journey;
  const calls = trail.filter(({ protocol, operation }) => protocol === 'sql' && operation === request.index);
  const isUnwanted = symptom !== 'missing' && symptom !== 'partial' && request.outcome === 'fail';
  const isTorn =
    symptom === 'partial' && calls.filter((call) => appliedAt(call) < observer.responded).length === 1;
  const writes = calls.filter(
    (call) => call.kind === 'write' && !call.isVoid && !call.isRejected && call.answered < NEVER,
  );
  const found = firstOf(writes, (write): [Diagnosis['name'], ...Optional[]] | undefined => {
    const own = calls.findLast(
      ({ kind, sent }) => sent < write.sent && ['begin', 'commit', 'rollback'].includes(kind),
    );
    const { begin, end } = write.transaction ?? {};
    const [asOf, isDone] = [
      Math.min(write.confirmed + 1, request.responded),
      appliedAt(write) < observer.responded,
    ];
    const intruder = observer.calls.find(
      (call) =>
        request !== observer &&
        begin &&
        call.transaction === write.transaction &&
        call.sent > write.sent &&
        isSameData(call, write),
    );
    if (intruder !== undefined && symptom !== 'missing' && !isDone)
      return [
        sharingName(run, write, intruder),
        callEvent(run, intruder),
        callEvent(run, write, { asOf: intruder.sent + 1 }),
        responseEvent(run, request),
      ];
    if (!isIncomplete(journey) && !isUnwanted && !isTorn) return undefined;
    const failed = calls.findLast(
      (call) => call !== write && call.sent < request.responded && isUnsuccessful(call, request.responded),
    );
    const failure = failed && callEvent(run, failed, { asOf: request.responded });
    if (own?.kind === 'begin' && own.connection !== write.connection)
      return [
        'split-transaction',
        callEvent(run, write),
        callEvent(run, own),
        failed !== undefined && failed.sent < write.sent && failure,
      ];
    if (begin !== undefined && begin.operation !== request.index && !isDone)
      return [
        sharingName(run, begin, write),
        callEvent(run, write, { asOf: Math.max(observer.responded, write.confirmed + 1) }),
        callEvent(run, begin),
        responseEvent(run, request),
      ];
    if (end === undefined || end.operation === request.index || (isDone && !isObserved(journey, write)))
      return undefined;
    if (!isDone && (isUnwanted || end.kind !== 'rollback')) return undefined;
    return [
      sharingName(run, write, end),
      callEvent(run, end),
      callEvent(run, write, { asOf }),
      failure,
      responseEvent(run, request),
    ];
  });
  if (found === undefined) return undefined;
  const [name, ...events] = found;
  const origin = firstOf(writes, (write) => abandonment(run, write)) ?? [];
  // The origin of the sharing says more than the response of a request that only suffered from it.
  const own = origin.length === 0 ? events : events.slice(0, 2);
  return { ...diagnosis(['committed', 'out-of-order'], request, [...own, ...origin]), name };
}

/** An earlier request gave up in the middle of a transaction on the connection of this write. */
function abandonment(run: Recording, write: Call): Optional[] | undefined {
  const earlier = run.connections
    .get(write.connection)!
    .calls.filter(({ sent, operation }) => sent < write.sent && operation !== write.operation);
  return firstOf(earlier.toReversed(), (call) => {
    const request = run.requestOf(call);
    if (
      request === undefined ||
      request.outcome === 'ok' ||
      !call.transaction ||
      call.confirmed < request.responded ||
      request.responded > write.sent
    )
      return undefined;
    return [callEvent(run, call, { asOf: request.responded }), responseEvent(run, request)];
  });
}

/** A write that the data needed was attempted, but did not take effect in time. */
export function applied(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, symptom } = journey;
  const failed = isIncomplete(journey) || mayBeMissed(journey) ? decisiveFailure(journey) : undefined;
  if (failed === undefined || (failed.isVoid && handed(journey) !== undefined)) return undefined;
  const { node, transaction } = failed;
  const last = decidingCall(failed);
  // A real run cannot attribute a call that follows the response, and knows it only by its value.
  const cause = run.requestOf(failed) ?? (run.wire && request);
  const isOwn = node === request.node && cause === request && symptom !== 'partial';
  const crash = run.crashOf(node, failed.sent, observer.received);
  if (isOwn && Math.min(last.confirmed, last.closing?.order ?? NEVER) > request.responded)
    return diagnosis(['acknowledged', 'out-of-order'], request, [
      callEvent(run, failed),
      responseEvent(run, request),
      !isApplied(failed) && crashEvent(run, crash),
    ]);
  // Background work that took effect after the observer had started was late at most, and did not fail.
  if (isApplied(failed) && !isUnsuccessful(failed)) return undefined;
  const previous = hops.findLast(
    (call) =>
      call.node === node && call.sent < failed.sent && (call !== journey.arrival || symptom === 'partial'),
  );
  const next = hops.find((call) => call.node === node && call.sent > failed.sent && call.change !== 'takes');
  const error = trail.find(
    (call) => transaction && call.transaction === transaction && call.isRejected && call !== last,
  );
  const isInterrupted =
    crash !== undefined &&
    (failed.protocol === 'file' || crash.at < Math.min(last.confirmed, last.closing?.order ?? NEVER));
  const isCommitMissing = failed.confirmed < NEVER && last !== failed && !failed.isVoid;
  return diagnosis(
    [isCommitMissing || fateAt(failed, NEVER) === 'uncommitted' ? 'committed' : 'applied', 'missing'],
    request,
    [
      callEvent(run, failed, { asOf: observer.responded }),
      ...[previous, error, next].map((call) => call && callEvent(run, call)),
      isInterrupted && crashEvent(run, crash),
      ...(isOwn || crash ? [] : silenceAfter(run, failed, observer.responded)),
      ...(request.responded > failed.sent ? responseAfter(journey, failed) : []),
    ],
  );
}

/** The first write that no later attempt made up for. A write beside the data's way does not count. */
function decisiveFailure(journey: Journey): Call | undefined {
  const { run, observer, trail, hops, arrival, symptom } = journey;
  const isDone = (call: Call): boolean =>
    symptom === 'partial' ? mayHaveApplied(call) : appliedAt(call) < observer.received;
  const done = trail.filter(isDone);
  const isRepaired = (call: Call): boolean =>
    done.some(
      (each) =>
        isSameStatement(each, call) && isSameData(each, call) && (call.isVoid || each.sent > call.sent),
    );
  const isOnWay = (call: Call): boolean =>
    arrival !== undefined && symptom !== 'partial'
      ? isObserved(journey, call) &&
        !call.isVoid &&
        call.peer !== arrival.peer &&
        call.protocol !== arrival.protocol
      : isObserved(journey, call) ||
        call.peer === observer.node ||
        hops.every((each) => each === call || each.sent < call.sent);
  const failures = trail.filter(
    (call) =>
      call.kind === 'write' &&
      !isDone(call) &&
      (call.change !== 'takes' || call.script !== undefined) &&
      (!call.isVoid || !run.isOfWorker(call)) &&
      !isRepaired(call) &&
      isOnWay(call),
  );
  const real = failures.filter(({ isVoid }) => !isVoid);
  return real.find((call) => isObserved(journey, call)) ?? real[0] ?? failures[0];
}

/** The request was reported as failed, although its write took effect. */
export function acknowledged(journey: Journey): Diagnosis | undefined {
  const { run, request, attempts, hops, symptom } = journey;
  if (symptom === 'missing' || symptom === 'partial' || attempts.some(({ outcome }) => outcome !== 'fail'))
    return undefined;
  const writes = hops.filter(
    (call) => call.kind === 'write' && (symptom === 'extra' || isObserved(journey, call)),
  );
  const write =
    writes.find((call) => isUnsuccessful(call, request.responded)) ??
    writes.find((call) => journey.hasId || isObserved(journey, call));
  if (write === undefined) return undefined;
  const next = request.calls.findLast(
    (call) =>
      call.sent > decidingCall(write).sent &&
      call.sent < request.responded &&
      (call.isVoid || call.kind === 'read' || isUnsuccessful(call)),
  );
  const asOf = appliedAt(write) < request.responded ? request.responded : NEVER;
  return diagnosis(['acknowledged', 'missing'], request, [
    callEvent(run, write, { asOf }),
    next && callEvent(run, next),
    responseEvent(run, request),
  ]);
}

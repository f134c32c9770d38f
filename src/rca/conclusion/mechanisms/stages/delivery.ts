/** The stages up to a write's effect: sent, applied, committed, acknowledged, handed and finished. */
import {
  appliedAt,
  type Call,
  decidingCall,
  fateAt,
  isApplied,
  isSameData,
  isSameStatement,
  isTroubled,
  mayHaveApplied,
  NEVER,
} from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, eventAt, type Optional, responseEvent } from '../events.ts';
import { firstOf, type Journey, omittedWrite, representative, unattempted } from '../journey.ts';
import { lastBreak, silenceAfter } from '../links.ts';
import { hasTaken, hasWord, isObserved, mayBeMissed } from '../suspects.ts';
import { stalledWorker } from './stall.ts';

/** Whether some effect of the operation was due, and had not reached the observer's data. */
function isIncomplete(journey: Journey): boolean {
  if (journey.symptom !== 'partial') return mayBeMissed(journey) && journey.arrival === undefined;
  const [effect, ...others] = journey.hops.filter((call) => isObserved(journey, call));
  return (
    effect !== undefined && others.length === 0 && decidingCall(effect).received < journey.observer.responded
  );
}

/** The request was acknowledged although nothing that may carry its data had left the node. */
export function sent(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, usual } = journey;
  const { node, received, responded, index } = request;
  if (!mayBeMissed(journey) || hops.length > 0 || trail.some(({ kind }) => kind === 'write'))
    return undefined;
  const store = observer.calls.findLast(({ kind, protocol }) => kind === 'read' && protocol !== 'file')?.peer;
  if (store === undefined && !usual?.calls.some(isApplied)) return undefined;
  const failed = trail.findLast((call) => isTroubled(call, responded));
  // A batch may have carried the data.
  const carriers = run
    .callsOf(node, received, observer.received)
    .filter(
      ({ sent, operation = index }) => operation === index || (sent < responded && failed === undefined),
    );
  const mayStore = (call: Call): boolean =>
    call.protocol === 'other' || call.mayAlsoWrite
      ? !isTroubled(call) && !call.isFarewell
      : appliedAt(call) < observer.received;
  if (carriers.some(mayStore)) return undefined;
  const check = request.calls.findLast(({ kind, confirmed }) => kind === 'read' && confirmed < responded);
  const flush = run
    .callsOf(node, responded, NEVER)
    .find(
      (call) =>
        call.peer === store && call.operation === undefined && (call.kind === 'write' || isTroubled(call)),
    );
  const reason = failed ?? check ?? flush;
  const crash = run.crashOf(node, responded, observer.responded);
  // A node that writes later as a rule has only been stopped too soon, which the stage `durable` reports.
  if (reason === undefined && crash !== undefined) return undefined;
  return diagnosis(['sent', 'missing'], request, [
    reason && callEvent(run, reason, { asOf: reason === failed ? responded : NEVER }),
    responseEvent(run, request),
    reason !== flush || flush === undefined
      ? (omittedWrite(journey, node, responded) ??
        eventAt(run, node, responded, { kind: 'omission', what: 'write', until: responded }))
      : undefined,
  ]);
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
  const events = firstOf(writes, (write): Optional[] | undefined => {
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
        callEvent(run, intruder, { connection: 'same' }),
        callEvent(run, write, { asOf: intruder.sent + 1 }),
        responseEvent(run, request),
      ];
    if (!isIncomplete(journey) && !isUnwanted && !isTorn) return undefined;
    const failed = calls.findLast(
      (call) => call !== write && call.sent < request.responded && isTroubled(call, request.responded),
    );
    const failure = failed && callEvent(run, failed, { asOf: request.responded });
    if (own?.kind === 'begin' && own.connection !== write.connection)
      return [
        callEvent(run, write, { connection: 'other' }),
        callEvent(run, own),
        failed !== undefined && failed.sent < write.sent && failure,
      ];
    if (begin !== undefined && begin.operation !== request.index && !isDone)
      return [
        callEvent(run, write, { asOf: observer.responded, connection: 'same' }),
        callEvent(run, begin),
        responseEvent(run, request),
      ];
    if (end === undefined || end.operation === request.index || (isDone && !isObserved(journey, write)))
      return undefined;
    if (!isDone && (isUnwanted || end.kind !== 'rollback')) return undefined;
    return [
      callEvent(run, end, { connection: 'same' }),
      callEvent(run, write, { asOf }),
      failure,
      responseEvent(run, request),
    ];
  });
  return events && diagnosis(['committed', 'out-of-order'], request, events);
}

/** A write that the data needed was attempted, but did not take effect in time. */
export function applied(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, symptom } = journey;
  const failed = isIncomplete(journey) || mayBeMissed(journey) ? decisiveFailure(journey) : undefined;
  if (failed === undefined || (failed.isVoid && handed(journey) !== undefined)) return undefined;
  const { node, transaction } = failed;
  const last = decidingCall(failed);
  const isOwn = node === request.node && run.requestOf(failed) === request && symptom !== 'partial';
  const crash = run.crashOf(node, failed.sent, observer.received);
  if (isOwn && Math.min(last.confirmed, last.closing?.order ?? NEVER) > request.responded)
    return diagnosis(['acknowledged', 'out-of-order'], request, [
      callEvent(run, failed),
      responseEvent(run, request),
      !isApplied(failed) && crashEvent(run, crash),
    ]);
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
      (!call.isVoid || run.requestOf(call)?.node === call.node) &&
      !isRepaired(call) &&
      isOnWay(call),
  );
  const real = failures.filter(({ isVoid }) => !isVoid);
  return real.find((call) => isObserved(journey, call)) ?? real[0] ?? failures[0];
}

/** The response, and for a client's retry also the reply that made the node regard the work as done. */
function responseAfter({ run, request, attempts }: Journey, call: Call): Optional[] {
  const isRetry = attempts.some((each) => each !== request && each === run.requestOf(call));
  const check = request.calls.findLast(
    ({ kind, isVoid, confirmed }) => (kind === 'read' || isVoid) && confirmed < request.responded,
  );
  return [isRetry && check && callEvent(run, check), responseEvent(run, request)];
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
    writes.find((call) => isTroubled(call, request.responded)) ??
    writes.find((call) => isObserved(journey, call));
  if (write === undefined || request.responded === NEVER) return undefined;
  const next = request.calls.findLast(
    (call) =>
      call.sent > decidingCall(write).sent &&
      call.sent < request.responded &&
      (call.isVoid || call.kind === 'read' || isTroubled(call)),
  );
  const asOf = appliedAt(write) < request.responded ? request.responded : NEVER;
  return diagnosis(['acknowledged', 'missing'], request, [
    callEvent(run, write, { asOf }),
    next && callEvent(run, next),
    responseEvent(run, request),
  ]);
}

/** The data reached a queue, and no worker got it from there. */
export function handed(journey: Journey): Diagnosis | undefined {
  const { run, request, attempts, observer, trail, hops, symptom } = journey;
  if (symptom !== 'missing' || !mayBeMissed(journey)) return undefined;
  // A published message is void if it has no subscriber.
  const puts = trail.filter(
    (call) =>
      attempts.some(({ node }) => node === call.node) &&
      call.protocol !== 'file' &&
      (hops.includes(call) || call.isVoid),
  );
  if (journey.fetch !== undefined && hasWord(journey.fetch.returned ?? '', request.value)) return undefined;
  return firstOf(puts, (put) => {
    const skipped = skippedByCursor(journey, put);
    if (skipped !== undefined) return diagnosis(['handed', 'out-of-order'], request, skipped);
    const stall = isIncomplete(journey) ? stalledWorker(run, put, observer.responded) : undefined;
    return stall && diagnosis(['handed', 'missing'], request, stall);
  });
}

/** A poll returned a later row before this one was committed, and no later poll returned this one. */
function skippedByCursor({ run, request }: Journey, insert: Call): Optional[] | undefined {
  const related = run.calls.filter((call) => call.received > insert.received && isSameData(call, insert));
  const polls = related.filter(
    (call) => call.kind === 'read' && call.rows && run.requestOf(call)?.node !== call.node,
  );
  const poll = polls.findLast(({ received, rows }) => received < appliedAt(insert) && rows?.length);
  const later = polls.filter(({ sent }) => sent > (poll?.confirmed ?? NEVER));
  const overtaker = poll && related.findLast((call) => appliedAt(call) < poll.answered);
  const next = later.find(({ received }) => received > appliedAt(insert));
  if (
    !overtaker ||
    !next ||
    later.some(({ returned, isDataCut }) => isDataCut || hasWord(returned!, request.value))
  )
    return undefined;
  return [next, overtaker, poll, insert].map((call) => callEvent(run, call));
}

/** A node had the data and had begun the work, but did not attempt the next write. */
export function finished(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, symptom } = journey;
  const writes = hops.filter(({ kind }) => kind === 'write');
  const take = journey.fetch;
  const isOfTaker = ({ node, sent }: Call): boolean =>
    take === undefined || (node === take.node && sent >= take.sent);
  const last =
    symptom === 'partial' ? writes.find((call) => isObserved(journey, call)) : writes.findLast(isOfTaker);
  if (!isIncomplete(journey) || last === undefined) return undefined;
  // A script that took other work got this request as an argument, and so may have finished it.
  if (take?.script && !hasTaken(take, request.value)) return undefined;
  // The worker has passed the data on to another queue.
  if (take !== undefined && last.change === 'adds' && symptom !== 'partial') return undefined;
  const { node, answered } = decidingCall(last);
  const owner = run.requestOf(last);
  // A request that has responded has done all that it meant to do.
  const end =
    take === undefined && owner?.node === node && owner.responded > last.sent ? owner.responded : NEVER;
  const crash = run.crashOf(node, last.sent, Math.min(end, observer.responded));
  const until = Math.min(crash?.at ?? end, observer.responded);
  const failed = run
    .callsOf(node, (take ?? last).confirmed, last === take || take === undefined ? until : last.sent)
    .find(
      (call) =>
        isTroubled(call, until) &&
        call.change !== 'takes' &&
        (trail.includes(call) || run.requestOf(call)?.node !== node),
    );
  const omission = omittedWrite(
    journey,
    node,
    crash?.at ?? Math.min(Math.max(answered, failed?.sent ?? -1), until),
  );
  const isInterrupted = crash !== undefined || failed !== undefined || isTroubled(last, until);
  // If the observer read from memory, only a comparison shows that a further write was due.
  const isDue =
    take !== undefined || omission !== undefined || observer.calls.some(({ kind }) => kind === 'read');
  const isSkipped = omission !== undefined && (take !== undefined || isUsuallyAwaited(journey));
  if (!isSkipped && !(isInterrupted && isDue)) return undefined;
  return diagnosis(['finished', 'missing'], request, [
    ...[
      symptom === 'partial' || take ? last : representative(journey, last),
      take,
      crash ? undefined : failed,
    ].map((call) => call && callEvent(run, call, { asOf: crash ? NEVER : until })),
    crashEvent(run, crash),
    omission,
    !isInterrupted && lastBreak(run, node, unattempted(journey)!.peer, answered),
    ...(request.responded > last.sent && take === undefined ? responseAfter(journey, last) : []),
  ]);
}

/** Whether a usual request waits for a write that this one lacks. A program may alternate between files. */
function isUsuallyAwaited({ usual, trail }: Journey): boolean {
  const { calls, request } = usual!;
  return calls.some(
    (call) =>
      appliedAt(call) < request.responded &&
      !trail.some(
        ({ shape, protocol }) => shape === call.shape || (protocol === 'file' && call.protocol === 'file'),
      ),
  );
}

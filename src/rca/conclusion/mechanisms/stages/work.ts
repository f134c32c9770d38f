/** The stages of work that takes several steps: handed to a worker, and finished. */
import { appliedAt, type Call, decidingCall, fateAt, isSameData, isUnsuccessful, NEVER } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, eventAt, type Optional } from '../events.ts';
import {
  firstOf,
  isIncomplete,
  type Journey,
  omittedWrite,
  representative,
  responseAfter,
  unattempted,
} from '../journey.ts';
import { disturbance, lastBreak, linkOf } from '../links.ts';
import { hasTaken, hasWord, isObserved, mayBeMissed, mentions } from '../suspects.ts';
import { stalledWorker } from './stall.ts';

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
    // A job and its result may be in one table, so the data may seem to have arrived.
    const isWaiting = isIncomplete(journey) || hops.every((call) => puts.includes(call));
    const stall = isWaiting ? stalledWorker(run, put, observer.responded) : undefined;
    return stall ? diagnosis(['handed', 'missing'], request, stall) : unrelayed(journey, put);
  });
}

/**
 * A broker got the message, but none with this id arrived at its receiver: a node to which the broker passes
 * a usual request's message, or else that of the observer.
 */
function unrelayed(journey: Journey, put: Call): Diagnosis | undefined {
  const { run, request, observer, hasId, usual } = journey;
  if (put.protocol !== 'other' || !hasId || !mentions(put, request.value)) return undefined;
  const isRelay = (call: Call): boolean => call.node === put.peer && call.protocol === 'other';
  const receivers = (usual?.calls ?? [])
    .filter((call) => isRelay(call) && mentions(call, usual!.request.value))
    .map(({ peer }) => peer);
  // Replicas also send to each other directly, so none of them has to pass the data on.
  const direct = [run, usual?.run].flatMap((each) => [...(each?.opaquePeersOf(put.node) ?? [])]);
  const peers = [...new Set([...receivers, observer.node])].filter(
    (peer) => peer !== put.node && !direct.includes(peer),
  );
  const found = peers.map((peer) => unrelayedTo(peer, journey, put));
  // Receivers may share the work, so the message need not reach each of them.
  const isShared = peers.some((peer, i) => receivers.includes(peer) && found[i] === undefined);
  return isShared ? found[peers.indexOf(observer.node)] : found.find((each) => each !== undefined);
}

function unrelayedTo(peer: string, { run, request, observer }: Journey, put: Call): Diagnosis | undefined {
  const [broker, until] = [put.peer, observer.received];
  const relayed = run.callsOf(broker, -1, until).filter((call) => call.peer === peer);
  // A short binary message is an acknowledgment. A long one may hide the id.
  const carriers = relayed.filter(
    (call) =>
      call.sent > put.received &&
      (mentions(call, request.value) || (call.isDataCut && call.data.length >= put.data.length)),
  );
  if (relayed.length === 0 || carriers.some(({ received }) => received < until)) return undefined;
  const last = carriers.at(-1);
  const omission = eventAt(
    run,
    broker,
    Math.max(last?.sent ?? -1, put.answered === NEVER ? put.received : put.answered),
    { kind: 'omission', what: 'relay', peer, since: put.received, until },
  );
  return {
    ...diagnosis(['handed', 'missing'], request, [
      last && callEvent(run, last),
      callEvent(run, put),
      omission,
      ...disturbance(linkOf(run, peer, broker, until), undefined),
    ]),
    name: 'lost-message',
  };
}

/** A poll returned a later row before this one was committed, and no later poll returned this one. */
function skippedByCursor({ run, request }: Journey, insert: Call): Optional[] | undefined {
  const related = run.calls.filter((call) => call.received > insert.received && isSameData(call, insert));
  const polls = related.filter((call) => call.kind === 'read' && call.rows && run.isOfWorker(call));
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
  const writes = hops.filter(
    ({ kind, change, isZero }) => kind === 'write' && !(change === 'removes' && isZero),
  );
  const take = journey.fetch;
  const isOfTaker = ({ node, sent }: Call): boolean =>
    take === undefined || (node === take.node && sent >= take.sent);
  const last =
    symptom === 'partial' ? writes.find((call) => isObserved(journey, call)) : writes.findLast(isOfTaker);
  if (last === undefined) return hungWorker(journey);
  if (!isIncomplete(journey)) return undefined;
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
        isUnsuccessful(call, until) &&
        call.change !== 'takes' &&
        (trail.includes(call) || run.requestOf(call)?.node !== node),
    );
  const omission = omittedWrite(
    journey,
    node,
    crash?.at ?? Math.min(Math.max(answered, failed?.sent ?? -1), until),
  );
  const isInterrupted = crash !== undefined || failed !== undefined || isUnsuccessful(last, until);
  // If the observer read from memory, only a comparison shows that a further write was due.
  const isDue =
    take !== undefined || omission !== undefined || observer.calls.some(({ kind }) => kind === 'read');
  const isSkipped = omission !== undefined && (take !== undefined || isUsuallyAwaited(journey));
  if (!isSkipped && !(isInterrupted && isDue)) return undefined;
  const found = diagnosis(['finished', 'missing'], request, [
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
  return last === take && isLostTake(take) ? { ...found, name: 'lost-delivery' } : found;
}

/**
 * The data left its queue only in replies that never arrived. No worker had it, so a later call that seems to
 * contain a short id, such as a heartbeat, does so by chance.
 */
export function delivered(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, symptom, fetch: take } = journey;
  if (symptom !== 'missing' || !mayBeMissed(journey) || take === undefined) return undefined;
  if (!isLostTake(take) || take.answered > observer.responded) return undefined;
  const own = hops.filter((call) => !run.isOfWorker(call));
  // A script may compute its keys, and then only the id in the reply links the take to the put.
  const isPut = (call: Call): boolean =>
    call.script === undefined
      ? call.change === 'adds' && isSameData(call, take)
      : call.peer === take.peer && hasTaken(take, request.value);
  const put = own.findLast((call) => isPut(call) && call.received < take.answered);
  const wasFetched = trail.some(
    (call) =>
      run.isOfWorker(call) &&
      call.confirmed !== NEVER &&
      !call.isVoid &&
      (call.change === 'takes' || call.kind === 'read') &&
      isSameData(call, take),
  );
  if (put === undefined || wasFetched || own.some((call) => isObserved(journey, call))) return undefined;
  // Redis may answer the waiting pop before the push, so the push is dated by its arrival.
  const events = [
    callEvent(run, take),
    { ...callEvent(run, put), at: put.received, atMs: run.msAt(put.received) },
  ];
  return { ...diagnosis(['finished', 'missing'], request, events), name: 'lost-delivery' };
}

function isLostTake(call: Call): boolean {
  return call.change === 'takes' && call.confirmed === NEVER && fateAt(call, NEVER) === 'reply-lost';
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

/** A worker had read the job, and its last call of the run never ended. */
function hungWorker(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, fetch } = journey;
  if (fetch === undefined || !mayBeMissed(journey)) return undefined;
  const last = run.callsOf(fetch.node, fetch.confirmed, observer.responded).at(-1);
  if (
    last === undefined ||
    last.sent > observer.received ||
    last.confirmed !== NEVER ||
    last.closing ||
    !isUnsuccessful(last)
  )
    return undefined;
  return {
    ...diagnosis(['finished', 'missing'], request, [callEvent(run, last), callEvent(run, fetch)]),
    name: 'endless-wait',
  };
}

/** The stages of the read that revealed the anomaly: whom its node asked, and what it did with the reply. */
import {
  appliedAt,
  type Call,
  decidingCall,
  isApplied,
  isSameData,
  isUnsuccessful,
  NEVER,
} from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import {
  callEvent,
  crashEvent,
  diagnosis,
  eventAt,
  type Optional,
  replyEvent,
  responseEvent,
} from '../events.ts';
import type { Journey, Usual } from '../journey.ts';
import { operationLabel } from '../labels.ts';
import type { Recording, Request } from '../recording.ts';
import { isObserved, mayBeMissed, mentions } from '../suspects.ts';

/** The response of a read was not made from the reply to its own query, so no write is to blame. */
export function returned(run: Recording, observer: Request, usual: Usual | undefined): Diagnosis | undefined {
  const { node, received, responded, outcome, isRead, index } = observer;
  const awaited = ownQueries(observer);
  if (
    awaited.some(
      (call) =>
        call.confirmed < responded &&
        !call.isRejected &&
        isRelayed(observer, call) &&
        (call.sendingOperation ?? index) === index,
    )
  )
    return undefined;
  // A driver that is out of step resumes a request with a reply that is not its own.
  const sent = ownQueries({
    ...observer,
    calls: run.calls.filter((call) => call.sendingOperation === index),
  });
  // After a reconnection, a driver sends the waiting queries outside the turns of their requests.
  const resent = ownQueries({
    ...observer,
    calls: run
      .callsOf(node, received, responded)
      .filter((call) => call.sendingOperation === undefined && call.confirmed < responded),
  });
  const queries = [awaited, sent].find((calls) => calls.some(({ confirmed }) => confirmed < responded)) ?? [
    ...awaited,
    ...resent.filter((call) => call.protocol !== 'other'),
  ];
  const query = queries.at(-1);
  if (!isRead || outcome !== 'ok' || query === undefined) return undefined;
  const isAnswered = (call: Call): boolean => call.confirmed < responded && !call.isRejected;
  // A reader that asks several nodes need not wait for all of them.
  const lacksReply = !queries.some(
    (call) => isAnswered(call) && (call === query || call.shape === query.shape),
  );
  const shared = run
    .callsOf(node, -1, responded)
    .filter((call) => call.connection === query.connection && !queries.includes(call));
  const foreign = shared.filter(
    (call) =>
      call.confirmed > received &&
      call.confirmed < responded &&
      (call.sendingOperation ?? call.operation) !== index,
  );
  const source =
    foreign.find(
      (call) =>
        isRelayed(observer, call) && (lacksReply || call.shape !== query.shape || !resent.includes(query)),
    ) ?? (lacksReply && !query.isReplyCut && query.confirmed > responded ? foreign.at(-1) : undefined);
  const model = usual && ownQueries(usual.request).at(-1);
  const isUsuallyRelayed =
    !resent.includes(query) && model?.shape === query.shape && isRelayed(usual!.request, model);
  if (
    !lacksReply &&
    (isRelayed(observer, query) || query.isDataCut || (source === undefined && !isUsuallyRelayed))
  )
    return undefined;
  const own = [
    { ...callEvent(run, query, { asOf: responded }), operation: operationLabel(observer) },
    responseEvent(run, observer),
  ];
  if (lacksReply && source === undefined)
    return query.protocol === 'other' && query.answered === NEVER
      ? undefined
      : diagnosis(['returned', 'missing'], observer, own);
  const origin = firstMismatch(run, query, shared);
  if (origin.length === 0 && source === undefined) return undefined;
  return diagnosis(['returned', source ? 'out-of-order' : 'missing'], observer, [
    ...origin,
    ...(lacksReply || origin.length > 1 ? own.slice(1) : own),
    source && replyEvent(run, source),
  ]);
}

function ownQueries({ calls, node, responded }: Request): Call[] {
  return calls.filter(
    (call) =>
      call.node === node &&
      call.sent < responded &&
      call.protocol !== 'file' &&
      // Both ends of a connection within one node look alike, so an undecoded message may be a reply.
      (call.kind === 'read' || (call.protocol === 'other' && call.peer !== node)),
  );
}

/** Whether the result of the request has exactly the values of this reply. */
function isRelayed({ result }: Request, { returned, reply }: Call): boolean {
  const values = (text: string): string =>
    [...new Set(text.replace(/"\w+":/g, '').match(/-?[\w.]+/g))].sort().join();
  return values(JSON.stringify(result ?? null)) === values(returned ?? reply);
}

/** Requests and replies get out of step when a request is given up, or when its connection breaks. */
function firstMismatch(run: Recording, query: Call, shared: readonly Call[]): Optional[] {
  const abandoned = shared.find(
    (call) =>
      call.sent < query.sent &&
      call.confirmed > (run.requestOf(call)?.responded ?? NEVER) &&
      run.requestOf(call)!.outcome !== 'ok',
  );
  if (abandoned !== undefined) {
    const request = run.requestOf(abandoned)!;
    return [callEvent(run, abandoned, { asOf: request.responded }), responseEvent(run, request)];
  }
  const broken = run
    .callsOf(query.node, run.lastStart(query.node, query.sent), query.sent)
    .filter((call) => call.peer === query.peer && call.confirmed === NEVER && isUnsuccessful(call));
  const last = broken.find(({ connection }) => connection === broken.at(-1)!.connection);
  return last === undefined ? [] : [callEvent(run, last)];
}

export function observed(journey: Journey): Diagnosis | undefined {
  return journey.symptom === 'partial' ? fracturedRead(journey) : readElsewhere(journey);
}

/** The observer read one write of the request after it took effect, and another before. */
function fracturedRead(journey: Journey): Diagnosis | undefined {
  const { run, request, observer } = journey;
  const reads = observer.calls.filter(({ kind }) => kind === 'read');
  const writes = request.calls.filter((call) => isApplied(call) && isObserved(journey, call));
  const readAfter = (write: Call) =>
    reads.find((read) => isSameData(read, write) && decidingCall(write).received < read.answered);
  const readBefore = (write: Call) =>
    reads.findLast((read) => isSameData(read, write) && read.received < appliedAt(write));
  const seen = writes.find(
    (write) => readAfter(write) && writes.some((other) => other !== write && readBefore(other)),
  );
  const missed = writes.findLast((write) => write !== seen && readBefore(write));
  if (seen === undefined || missed === undefined) return undefined;
  const isAtomic = decidingCall(seen) === decidingCall(missed);
  const early = readBefore(missed)!;
  const late = reads.find(
    (read) => read !== early && isSameData(read, seen) && decidingCall(seen).received < read.answered,
  );
  if (isAtomic && (late === undefined || early.transaction?.mayUseSnapshot)) return undefined;
  const events = [missed, isAtomic ? late! : seen, early].map((call) => callEvent(run, call));
  return diagnosis([isAtomic ? 'observed' : 'finished', 'out-of-order'], request, events);
}

/** The observer's node used its memory, a cache or a replica, and none of the nodes that had the write. */
function readElsewhere(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, hops } = journey;
  if (!mayBeMissed(journey) || !observer.isRead) return undefined;
  const asked = observer.calls.filter(
    (call) => call.protocol !== 'file' && !isUnsuccessful(call, observer.responded),
  );
  const query = asked.findLast(({ kind }) => kind === 'read');
  const write = hops.find((call) => call.protocol !== 'file' && appliedAt(call) < request.responded);
  const [holder, source] = [write?.peer ?? request.node, query?.peer ?? observer.node];
  if (holder === source || (asked.length > 0 && !query)) return undefined;
  if (!hasKnownCopies(journey, write, query)) return undefined;
  // Without a decoder, any message may have been a query.
  if (asked.some(({ peer, protocol }) => peer === holder || protocol === 'other')) return undefined;
  if (hops.some((call) => call.peer === source && appliedAt(call) < observer.received)) return undefined;
  // A replica has the same tables or keys, and a cache is filled by reads. Any other node is behind a queue.
  const isReplica =
    write !== undefined &&
    write.protocol === query?.protocol &&
    isObserved(journey, { ...write, peer: source });
  const isCache =
    query !== undefined &&
    run.calls.some((call) => isApplied(call) && isSameData(call, query) && run.requestOf(call)?.isRead);
  if (query !== undefined && !isReplica && !isCache) return undefined;
  // A node without any link to the holder gets its data through a third one, and is not meant to ask.
  const isLinked = [...run.connections.values()].some(({ node, peer }) =>
    [holder, source].every((each) => each === node || each === peer),
  );
  if (
    query === undefined &&
    !isLinked &&
    run.calls.some(({ node, protocol }) => node === source && protocol !== 'file')
  )
    return undefined;
  const failed = observer.calls.find(({ peer }) => peer === holder);
  const propagation = run
    .callsOf(holder, request.received, NEVER)
    .find(
      (call) =>
        call.peer === source &&
        call.kind !== 'read' &&
        (call.operation === request.index || mentions(call, request.value)),
    );
  // The node that has answered a write's client may only have forwarded the data, or dropped it.
  if (write === undefined && propagation === undefined && !hasShownData(journey)) return undefined;
  const fill = query ? undefined : lastFill(journey, holder);
  const isOld =
    fill !== undefined &&
    (isUnsuccessful(fill) || fill.answered < (write ? appliedAt(write) : request.responded));
  const unasked = eventAt(run, observer.node, observer.responded, {
    kind: 'omission',
    what: 'ask',
    peer: holder,
    since: observer.received,
    until: observer.responded,
  });
  return diagnosis(['observed', 'missing'], request, [
    isOld &&
      (!isUnsuccessful(fill) && fill.confirmed > (write?.confirmed ?? NEVER)
        ? replyEvent(run, fill)
        : callEvent(run, fill)),
    write ? callEvent(run, write) : responseEvent(run, request),
    propagation &&
      propagation.received > observer.received &&
      callEvent(run, propagation, { asOf: observer.received }),
    crashEvent(run, run.crashOf(holder, isOld ? fill.answered : request.received, observer.received)),
    failed ? callEvent(run, failed, { asOf: observer.responded }) : !query && unasked,
    query ? callEvent(run, query) : responseEvent(run, observer),
  ]);
}

/**
 * Nodes that speak a protocol of their own may pass on any data and any query in it. Only a decoded write and
 * a decoded query then show who had the data and who was asked. Shrinking may have removed those messages.
 */
function hasKnownCopies({ run, usual, request, observer }: Journey, write?: Call, query?: Call): boolean {
  if (write !== undefined && query !== undefined) return true;
  const isOpaque = (node: string): boolean =>
    [run, usual?.run].some((each) => each !== undefined && each.opaquePeersOf(node).size > 0);
  return write === undefined
    ? !isOpaque(request.node) && !isOpaque(query?.peer ?? observer.node)
    : !isOpaque(write.peer) || !isOpaque(observer.node);
}

/** Whether the node of the request has written its data to a file, or returned it to a client. */
function hasShownData({ run, request, hops }: Journey): boolean {
  const isReturned = ({ node, key, isRead, received, result }: Request): boolean =>
    isRead &&
    node === request.node &&
    key === request.key &&
    received > request.received &&
    [result].flat().includes(request.value);
  return (
    hops.some(({ protocol, node }) => protocol === 'file' && node === request.node) ||
    run.requests.some(isReturned)
  );
}

/** The last query from which the observer's node can have taken the state in its memory. */
function lastFill({ run, observer }: Journey, holder: string): Call | undefined {
  const ended = (call: Call): number => (call.confirmed === NEVER ? call.sent : call.confirmed);
  return run
    .callsOf(observer.node, run.lastStart(observer.node, observer.received), observer.responded)
    .filter((call) => call.kind === 'read' && call.peer === holder && ended(call) < observer.responded)
    .filter((call) => (run.requestOf(call) ?? observer).key === observer.key)
    .sort((a, b) => ended(a) - ended(b))
    .at(-1);
}

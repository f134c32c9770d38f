/** What other writes did to the data: they erased it, or outranked it by their timestamp. */
import { isFaultOfKind } from '../../../../core/faults/fault-kind.ts';
import { appliedAt, type Call, isApplied, isSameData, isWholeWrite, namesKey } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, diagnosis, overlapEvent, responseEvent } from '../events.ts';
import { basisOf, firstOf, type Journey, omittedWrite } from '../journey.ts';
import type { Recording, Request } from '../recording.ts';
import { keyRemoval } from '../removals.ts';
import { mayBeMissed, mentions } from '../suspects.ts';
import { updateOf } from './race.ts';
import { emptyRead } from './truncation.ts';

/** Milliseconds since 1970. */
const TIMESTAMP = /\b1\d{12}\b/g;

/** The data was in place, and was deleted, trimmed, replaced or left to expire before it was used. */
export function retained(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, hops, arrival, symptom } = journey;
  const write = arrival ?? hops.at(-1);
  if (!mayBeMissed(journey) || write === undefined || write.change === 'removes' || write.change === 'takes')
    return undefined;
  if (write.protocol === 'file') return rewrittenFile(journey, write);
  // A worker removes the entries that it has read.
  const isConsumer = (call: Call): boolean =>
    basisOf(
      run,
      call,
      (each) => isSameData(each, call) && (each.kind === 'read' || each.change === 'takes'),
    ) !== undefined && run.isOfWorker(call);
  const isCached = hops.some(({ peer, protocol }) => peer !== write.peer && protocol !== 'file');
  const isHarmful = (call: Call): boolean => {
    if (call.change === 'removes')
      return !call.isZero && (symptom === 'missing' || observer.isRead) && !isConsumer(call);
    if (
      write !== arrival ||
      isCached ||
      call.change !== 'replaces' ||
      !isWholeWrite(call) ||
      hops.includes(call)
    )
      return false;
    if (journey.hasId && mentions(call, request.value)) return false;
    const cause = run.requestOf(call);
    if (cause === undefined || cause.isRead || cause.responded < request.received) return true;
    // A client's update is meant to replace a register. A node that works in turn may know the current value.
    const isInformed =
      updateOf(run, call, write) !== undefined ||
      (cause.node === request.node && cause.received > request.responded);
    return symptom === 'missing' && !isInformed;
  };
  const erasure = run.calls.find(
    (call) =>
      isSameData(call, write) &&
      appliedAt(call) > appliedAt(write) &&
      appliedAt(call) < observer.received &&
      isHarmful(call),
  );
  // A reader that also asks another node may use Redis only as a cache.
  const isOnlySource = observer.calls.every(({ kind, peer }) => kind === 'other' || peer === write.peer);
  const use = isOnlySource ? observer.calls.find((call) => namesKey(call, write.resource)) : undefined;
  const removal = erasure ? callEvent(run, erasure) : use && keyRemoval(run, [write], write, use);
  return (
    removal &&
    diagnosis(['retained', 'missing'], request, [
      removal,
      callEvent(run, write),
      !erasure && callEvent(run, run.calls.find(({ sent }) => sent === removal.action) ?? use!),
    ])
  );
}

/** Another request wrote the whole file anew without the data, and no later write brought it back. */
function rewrittenFile({ run, request, observer, hasId }: Journey, write: Call): Diagnosis | undefined {
  const later = run
    .callsOf(write.node, write.sent, observer.received)
    .filter((call) => call.protocol === 'file' && isApplied(call));
  if (!hasId || later.some((call) => call.isDataCut || mentions(call, request.value))) return undefined;
  const rewrite = later.find((call) => isSameData(call, write) && call.change === 'replaces');
  if (rewrite === undefined) return undefined;
  const overlap = overlapEvent(run, request, run.requestOf(rewrite));
  return diagnosis(['retained', 'missing'], request, [
    callEvent(run, rewrite),
    callEvent(run, write),
    ...(emptyRead(run, run.requestOf(rewrite), write.resource, write.sent) ?? [overlap]),
  ]);
}

/** Under a clock fault, the write got a lower timestamp than one that had completed before it. */
export function stamped(journey: Journey): Diagnosis | undefined {
  const { run, request } = journey;
  const own =
    mayBeMissed(journey) &&
    run.faults.some((fault) => isFaultOfKind(fault, 'clock')) &&
    firstStamp(run, request);
  if (!own) return undefined;
  const earlier = run.requests.filter(
    ({ isRead, key, responded }) => !isRead && key === request.key && responded < request.received,
  );
  const higher = earlier
    .map((other) => firstStamp(run, other))
    .findLast((stamp) => stamp && stamp.ms > own.ms);
  return (
    higher &&
    diagnosis(['applied', 'out-of-order'], request, [
      callEvent(run, own.call),
      callEvent(run, higher.call),
      responseEvent(run, request),
      omittedWrite(journey, own.call.peer, request.responded),
    ])
  );
}

/** The first timestamp that the request's own node sent or wrote, and that no node had used before. */
function firstStamp(
  run: Recording,
  request: Request,
): { readonly call: Call; readonly ms: number } | undefined {
  return firstOf(
    request.calls.filter(({ node }) => node === request.node),
    (call) => {
      const isNew = (stamp: string): boolean =>
        !run.calls.some(({ sent, data, reply }) => sent < call.sent && `${data} ${reply}`.includes(stamp));
      const stamp = call.data.match(TIMESTAMP)?.find(isNew);
      return stamp === undefined ? undefined : { call, ms: Number(stamp) };
    },
  );
}

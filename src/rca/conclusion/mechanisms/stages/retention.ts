/** What other writes did to the data: those that were based on an older state, and those that erased it. */
import { isFaultOfKind } from '../../../../core/faults/fault-kind.ts';
import { appliedAt, type Call, isApplied, isSameData, isWholeWrite, namesKey } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, type Optional, overlapEvent, responseEvent } from '../events.ts';
import { basisOf, firstOf, type Journey, omittedWrite } from '../journey.ts';
import type { Recording, Request } from '../recording.ts';
import { keyRemoval } from '../removals.ts';
import { mayBeMissed, mentions } from '../suspects.ts';

/** A write, and the call from which its task knew the state. */
interface Update {
  readonly basis: Call;
  readonly write: Call;
}

/** Milliseconds since 1970. */
const TIMESTAMP = /\b1\d{12}\b/g;

/**
 * Another task read the data before this write, and wrote after it. That is a lost update if it replaced the
 * same data, a stale fill if it replaced a copy in a cache, and otherwise a check that no longer held.
 */
export function checked(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, trail, hops, symptom, rivals } = journey;
  if (symptom === 'extra') return undefined;
  const others = run.calls.filter(
    (call) =>
      call.answered > request.received &&
      call.sent < observer.responded &&
      !trail.includes(call) &&
      !call.isIfAbsent &&
      (rivals === undefined || rivals.includes(run.requestOf(call)!)) &&
      (isApplied(call) || isIgnoredMiss(run, call)) &&
      // Increments and inserts lose nothing, although they may break a rule that the read has checked.
      (call.change === 'replaces' || symptom === 'inconsistent'),
  );
  return firstOf(hops.filter(isApplied), (write) => {
    const own = updateOf(run, write, write);
    return firstOf(others, (other) => {
      const isSame = isSameData(other, write);
      if (other.change !== 'replaces' && (own === undefined || run.isOfWorker(other))) return undefined;
      // The anomaly may also be about the request that has acted on the old state.
      const earlier =
        isSame &&
        own &&
        symptom !== 'missing' &&
        appliedAt(other) < appliedAt(write) &&
        updateOf(run, other, other);
      if (earlier) return isStale(own, other, earlier) ? race(journey, own, other, earlier.basis) : undefined;
      const refresh = hops.findLast((call) => isSameData(call, other) && appliedAt(call) < appliedAt(other));
      if (refresh === undefined || (!isSame && other !== lastChange(journey, other))) return undefined;
      const rival = updateOf(run, other, write);
      if (rival === undefined || !isStale(rival, write, isSame ? own : undefined)) return undefined;
      return race(journey, rival, write, isSame ? own?.basis : refresh);
    });
  });
}

/** `stale` has missed the write. `related` is the basis of that write, or its refresh of a cache. */
function race({ run, request }: Journey, stale: Update, write: Call, related: Call | undefined): Diagnosis {
  const lock = brokenLock(run, write, stale.write);
  const events = [stale.write, stale.basis, write, lock.length === 0 && related].map(
    (call) => call && callEvent(run, call),
  );
  const found = diagnosis(
    [stale.write.change === 'replaces' ? 'retained' : 'checked', 'out-of-order'],
    request,
    [...events, ...lock],
  );
  return isSameData(stale.write, write) ? found : { ...found, name: 'stale-fill' };
}

/** The loser of a race for a row finds nothing to delete, and may succeed regardless. */
function isIgnoredMiss(run: Recording, call: Call): boolean {
  const request = run.requestOf(call);
  return (
    !!call.isVoid && call.change === 'removes' && request?.outcome === 'ok' && !request.calls.some(isApplied)
  );
}

/** The write whose result the observer got from this data, unless the observer also read other data. */
function lastChange({ run, observer }: Journey, data: Call): Call | undefined {
  const [hit, ...rest] = observer.calls.filter(({ kind }) => kind !== 'other');
  if (hit === undefined || rest.length > 0 || !isSameData(hit, data)) return undefined;
  const changes = run.calls.filter((call) => isSameData(call, hit) && appliedAt(call) < hit.answered);
  return changes.sort((a, b) => a.answered - b.answered).at(-1);
}

/** A task that fills a cache may also know the value from its own write to the `source`. */
function updateOf(run: Recording, write: Call, source: Call): Update | undefined {
  const isBasis = (call: Call): boolean =>
    call.operation === write.operation &&
    isSameData(call, source) &&
    (call.kind === 'read' || (isApplied(call) && write.peer !== source.peer));
  // A new value comes from the last read, but the decision to write may rest on the first.
  const check =
    write.change === 'replaces'
      ? undefined
      : run.requestOf(write)?.calls.find((call) => call.confirmed < write.sent && isBasis(call));
  const basis = check ?? basisOf(run, write, isBasis);
  return basis && { basis, write };
}

function isStale(rival: Update, write: Call, own: Update | undefined): boolean {
  const { received, answered, kind, traits } = rival.basis;
  if (kind === 'write') return answered < write.answered;
  // A locking read waits for the write, and may return before the reply to its commit.
  if (traits?.locksRows && own?.basis.traits?.locksRows) return false;
  if (own !== undefined && (own.basis.shape === rival.basis.shape || own.basis.keys !== undefined))
    return received < appliedAt(write) && resultOf(own) === resultOf(rival);
  return answered < (traits?.locksRows ? write.received : appliedAt(write));
}

/** If the read returned several rows or keys, this is the one that the task then wrote. */
function resultOf({ basis: { keys, items, rows, reply }, write }: Update): string {
  if (keys !== undefined && keys.length === items?.length)
    return items[keys.indexOf(write.resource)] ?? reply;
  return rows?.find((each) => each.length > 1 && each[0] === write.row?.value)?.join() ?? reply;
}

/** Both writers had acquired the same lock. These events say how the first one came to lose it. */
function brokenLock(run: Recording, ...writes: readonly Call[]): Optional[] {
  const isLock = (call: Call): boolean =>
    !!call.isIfAbsent && call.lifetimeMs !== undefined && isApplied(call);
  const [held, taken] = writes
    .flatMap(
      (write) => basisOf(run, write, (call) => call.operation === write.operation && isLock(call)) ?? [],
    )
    .sort((a, b) => a.answered - b.answered);
  if (held === undefined || taken === undefined || !isSameData(held, taken)) return [];
  return [
    callEvent(run, held),
    keyRemoval(run, [held], held, taken) ??
      crashEvent(run, run.crashOf(held.peer, held.answered, taken.answered)),
  ];
}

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
    overlap,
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

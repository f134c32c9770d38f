/** Writes that were based on an older state, because another write came after their read. */
import { appliedAt, type Call, isApplied, isSameData, isSameStatement } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, type Optional } from '../events.ts';
import { basisOf, firstOf, type Journey } from '../journey.ts';
import type { Recording } from '../recording.ts';
import { keyRemoval } from '../removals.ts';

/** A write, and the call from which its task knew the state. */
interface Update {
  readonly basis: Call;
  readonly write: Call;
}

/** A conclusion with more writes would be too long to read. */
const MORE_WRITES_MAX = 3;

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
  const observed = lastChange(journey);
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
      if (earlier)
        return isStale(run, own, other, earlier) ? race(journey, own, other, earlier.basis) : undefined;
      const refresh = hops.findLast((call) => isSameData(call, other) && appliedAt(call) < appliedAt(other));
      if (refresh === undefined || (!isSame && other !== observed)) return undefined;
      const rival = updateOf(run, other, write);
      if (rival === undefined || !isStale(run, rival, write, isSame ? own : undefined)) return undefined;
      return race(journey, rival, write, isSame ? own?.basis : refresh);
    });
  });
}

/** `stale` has missed the write. `related` is the basis of that write, or its refresh of a cache. */
function race({ run, request }: Journey, stale: Update, write: Call, related: Call | undefined): Diagnosis {
  const lock = brokenLock(run, write, stale.write);
  const stage = stale.write.change === 'replaces' ? 'retained' : 'checked';
  // One overwritten update shows a lost update, but a check may only fail by the sum of all missed writes.
  const [from, until] = [stale.basis.received, appliedAt(stale.write)];
  const more = stage === 'checked' ? thirdWrites(run, write, stale.write, from, until) : [];
  const cited = more.slice(0, MORE_WRITES_MAX);
  const isPair = lock.length === 0 && more.length === 0;
  const events = [stale.write, stale.basis, write, ...cited, isPair && related].map(
    (call) => call && callEvent(run, call),
  );
  return {
    ...diagnosis([stage, 'out-of-order'], request, [...events, ...lock]),
    ...(!isSameData(stale.write, write) && { name: 'stale-fill' }),
    ...(more.length > cited.length && { uncitedWriteCount: more.length - cited.length }),
  };
}

/** The writes of further operations to the row or key of `write`, which took effect in the period. */
function thirdWrites(run: Recording, write: Call, rival: Call, from: number, until: number): Call[] {
  return run.calls.filter(
    (call) =>
      appliedAt(call) > from &&
      appliedAt(call) < until &&
      call.operation !== write.operation &&
      call.operation !== rival.operation &&
      isSameItem(call, write),
  );
}

/** The loser of a race for a row finds nothing to delete, and may succeed regardless. */
function isIgnoredMiss(run: Recording, call: Call): boolean {
  const request = run.requestOf(call);
  return (
    !!call.isVoid && call.change === 'removes' && request?.outcome === 'ok' && !request.calls.some(isApplied)
  );
}

/** The write whose result the observer got, unless the observer also read other data. */
function lastChange({ run, observer }: Journey): Call | undefined {
  const [hit, ...rest] = observer.calls.filter(({ kind }) => kind !== 'other');
  if (hit === undefined || rest.length > 0) return undefined;
  const changes = run.calls.filter((call) => isSameData(call, hit) && appliedAt(call) < hit.answered);
  return changes.sort((a, b) => a.answered - b.answered).at(-1);
}

/** A task that fills a cache may also know the value from its own write to the `source`. */
export function updateOf(run: Recording, write: Call, source: Call): Update | undefined {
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

function isStale(run: Recording, rival: Update, write: Call, own: Update | undefined): boolean {
  const { received, answered, kind, traits } = rival.basis;
  if (kind === 'write') return answered < write.answered;
  // A locking read waits for the write, and may return before the reply to its commit.
  if (traits?.locksRows && own?.basis.traits?.locksRows) return false;
  const isComparable = own?.basis.shape === rival.basis.shape || own?.basis.keys !== undefined;
  if (own !== undefined && isComparable && !hasThirdWrite(run, own, rival))
    return received < appliedAt(write) && resultOf(own) === resultOf(rival);
  return answered < (traits?.locksRows ? write.received : appliedAt(write));
}

/** A third write between the two reads makes their results differ, even if one read is stale. */
function hasThirdWrite(run: Recording, one: Update, other: Update): boolean {
  const [from, until] = [one.basis.answered, other.basis.answered].sort((a, b) => a - b);
  return thirdWrites(run, one.write, other.write, from!, until!).length > 0;
}

/** Unlike `isSameData`, this function does not assume that a statement without a known row affects all. */
function isSameItem(call: Call, write: Call): boolean {
  if (!isSameData(call, write)) return false;
  return call.protocol !== 'sql' || (write.row ? call.row !== undefined : isSameStatement(call, write));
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

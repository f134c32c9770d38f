/** Selects the requests that an anomaly is about, and follows each of them into background work. */
import { type AnomalySymptom, anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import { citedOperations } from '../../../core/verdict/cited-operations.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import { fieldsOf } from '../facts.ts';
import { appliedAt, type Call, isApplied, isSameData, namesKey } from './calls.ts';
import type { Recording, Request } from './recording.ts';

/** What the clients saw of a write: too little, too much, only a part, or any of these. */
export type Symptom = 'missing' | 'extra' | 'partial' | 'inconsistent';

/** A write whose handling may explain the anomaly. */
export interface Suspect {
  readonly run: Recording;
  readonly symptom: Symptom;
  readonly request: Request;
  /** The request and the client's retries of it. */
  readonly attempts: readonly Request[];
  /** The anomaly is about the request's value, which is a unique id. */
  readonly hasId: boolean;
  /** The calls that the attempts caused, and the background calls that contain the id. */
  readonly trail: readonly Call[];
  /** The operation of the witness that revealed the anomaly. */
  readonly observer: Request;
  /** The witness proves the anomaly without this write. */
  readonly isOutsideWitness?: boolean;
  /** If set, only a race with one of these requests can explain the anomaly. */
  readonly rivals?: readonly Request[];
}

/** In a run with more writes, a write outside the witness probably has nothing to do with the anomaly. */
const FEW_WRITES = 6;
const SUSPECTS_MAX = 40;
/** A smaller number also occurs in the data of other requests, as a key or a count. */
const DISTINCTIVE_MIN = 1000;

export function lastObserver(run: Recording, { ops }: Anomaly): Request | undefined {
  return run.requests
    .filter(({ index, outcome }) => ops.includes(index) && outcome !== 'info')
    .sort((a, b) => a.responded - b.responded)
    .at(-1);
}

/**
 * A witness may continue after the wrong result, to show that nothing was lost. Its checker then names a
 * culprit.
 */
export function failingObserver(run: Recording, anomaly: Anomaly): Request | undefined {
  const ops = anomaly.ops.filter((op) => op === fieldsOf(anomaly.detail).culprit);
  return lastObserver(run, { ...anomaly, ops }) ?? lastObserver(run, anomaly);
}

/** The witness's writes come first, and later writes before earlier ones. */
export function suspectsOf(
  run: Recording,
  anomaly: Anomaly,
  observer: Request | undefined = failingObserver(run, anomaly),
): Suspect[] {
  const witness = run.requests.filter(({ index }) => anomaly.ops.includes(index));
  if (observer === undefined || !witness.some(({ outcome }) => outcome === 'ok')) return [];
  const key = anomaly.key ?? observer.key;
  const writes = run.requests.filter(
    (each) =>
      !each.isRead && each.received < observer.responded && (each.key === key || witness.includes(each)),
  );
  const id = idOf(anomaly);
  const attempts = writes.filter(({ value }) => id !== undefined && value === id);
  const { symptom } = anomalyTraits(anomaly);
  const common = { run, observer, symptom: symptomOfWrites(symptom, writes) };
  // A transfer that was still running when the observer responded is not an unfinished one.
  const isInTime = ({ sent }: Call) => sent < observer.responded || symptom === 'partial';
  const cited = citedOperations(anomaly);
  const named = writes.filter(({ index }) => cited.includes(index));
  const single = (request: Request): Suspect => {
    const isDistinctive =
      Number(request.value) >= DISTINCTIVE_MIN &&
      !writes.some((each) => each !== request && each.value === request.value);
    const calls = trailOf(run, [request], writes.length === 1 || isDistinctive);
    return { ...common, request, attempts: [request], hasId: false, trail: calls.filter(isInTime) };
  };
  if (attempts.length > 0) {
    const request = attempts.find(({ outcome }) => outcome === 'ok') ?? attempts[0]!;
    const trail = trailOf(run, attempts, true).filter(isInTime);
    // Two dequeues that returned the same value have written too.
    const takers = common.symptom === 'extra' ? named.filter((each) => !attempts.includes(each)) : [];
    return [
      { ...common, request, attempts, hasId: true, trail },
      ...takers.map((each): Suspect => ({ ...single(each), symptom: 'inconsistent' })),
    ];
  }
  const misapplied = (anomaly.misapplied?.writes ?? []).flatMap(({ op, effect }): Suspect[] => {
    const request = run.requestOf({ operation: op });
    return request ? [{ ...single(request), symptom: effect === 'lost' ? 'missing' : 'extra' }] : [];
  });
  if (misapplied.length > 0) return misapplied.slice(0, SUSPECTS_MAX);
  // The witness of an overdraft is a single read.
  if (symptom === 'overdrawn') return overdraftSuspects(debits(writes, anomaly), single);
  // Such a witness is a sum, which does not say which of its writes went wrong. A crash takes the latest.
  if (named.length > SUSPECTS_MAX) {
    const crash = run.crashes.findLast(({ at }) => at < observer.received);
    const before = writes
      .filter(({ responded }) => crash !== undefined && responded < crash.at)
      // The loss of a decrement would make the read higher.
      .filter(({ value }) => symptom !== 'too-low' || !(Number(value) < 0));
    if (before.length > 0) return before.slice(-SUSPECTS_MAX).reverse().map(single);
  }
  const includesOthers = common.symptom === 'partial' || writes.length <= FEW_WRITES;
  const others = includesOthers ? writes.filter((each) => !named.includes(each)) : [];
  return [...others, ...named]
    .slice(-SUSPECTS_MAX)
    .reverse()
    .map((each) => ({ ...single(each), isOutsideWitness: others.includes(each) }));
}

/** The debit that took effect last comes first, because only all debits together overdraw the account. */
function overdraftSuspects(rivals: readonly Request[], single: (request: Request) => Suspect): Suspect[] {
  const effectOf = ({ trail, observer }: Suspect): number =>
    Math.max(-1, ...trail.map(appliedAt).filter((at) => at < observer.responded));
  return rivals
    .slice(-SUSPECTS_MAX)
    .map((each) => withoutCredit({ ...single(each), rivals }))
    .sort((a, b) => effectOf(b) - effectOf(a));
}

/** Two transfers may also race for the account that receives the money, which is harmless. */
function withoutCredit(suspect: Suspect): Suspect {
  const { from, to } = fieldsOf(suspect.request.value);
  const writesRow = (call: Call, id: unknown): boolean => isApplied(call) && call.row?.value === String(id);
  const debit = suspect.trail.find((call) => writesRow(call, from));
  const isCredit = (call: Call): boolean => call.resource === debit?.resource && writesRow(call, to);
  return { ...suspect, trail: suspect.trail.filter((call) => !isCredit(call)) };
}

function debits(transfers: readonly Request[], { detail }: Anomaly): Request[] {
  const accounts = [fieldsOf(detail).accounts].flat().map((each) => String([each].flat()[0]));
  return transfers.filter(({ value }) => accounts.includes(String(fieldsOf(value).from)));
}

function idOf({ detail }: Anomaly): unknown {
  const { id, element, value, lost } = (detail ?? {}) as Record<string, unknown>;
  return id ?? element ?? value ?? (Array.isArray(lost) ? lost[0] : undefined);
}

function symptomOfWrites(symptom: AnomalySymptom, writes: readonly Request[]): Symptom {
  if (symptom === 'missing' || symptom === 'extra' || symptom === 'partial') return symptom;
  if (symptom !== 'too-low' && symptom !== 'too-high') return 'inconsistent';
  const decrements = writes.filter(({ value }) => Number(value) < 0);
  if (decrements.length === 0) return symptom === 'too-low' ? 'missing' : 'extra';
  if (decrements.length < writes.length) return 'inconsistent';
  // A counter is also too high if a decrement is missing.
  return symptom === 'too-low' ? 'extra' : 'missing';
}

export function trailOf(run: Recording, attempts: readonly Request[], isValueUnique: boolean): Call[] {
  const { key, value, node, received, responded } = attempts[0]!;
  const filed = new Set(
    attempts
      .flatMap(({ calls }) => calls)
      .filter((call) => call.protocol === 'file' && isApplied(call))
      .map((call) => call.node),
  );
  // A worker may know a job by another id. With only one job, every change to the queue concerns that job.
  const isAlone = run.requests.every((each) => each.isRead || attempts.includes(each));
  const puts = attempts
    .flatMap(({ calls }) => calls)
    .filter((call) => call.protocol !== 'file' && isApplied(call));
  const queued = isAlone ? puts : [];
  // A database may have given the only job an id of its own.
  const ids = [value, ...queued.flatMap(({ rows = [] }) => (rows.length === 1 ? rows[0]!.slice(0, 1) : []))];
  const carries = (call: Call): boolean => ids.some((id) => mentions(call, id));
  /** The workers that have read the data from its queue, and have yet to remove it there. */
  const fetchers = new Set<string>();
  return run.calls.filter((call) => {
    const cause = run.requestOf(call);
    const isOwn = cause !== undefined && attempts.includes(cause);
    // A client library that reconnects sends the queued commands of all requests in one turn.
    const isMisattributed =
      call.protocol === 'redis' &&
      call.change === 'adds' &&
      call.node === node &&
      (isValueUnique || cause?.key === key) &&
      !mentions(call, cause?.value);
    if (isMisattributed && call.sent > received && call.sent < responded && mentions(call, value))
      return true;
    if (!isValueUnique) return isOwn;
    if (cause?.node !== call.node && call.answered > received && puts.some((put) => isSameData(put, call))) {
      const isFetch = call.kind === 'read' && ids.some((id) => hasWord(call.returned ?? '', id));
      if (isFetch) fetchers.add(call.node);
      if (isFetch || (call.change === 'removes' && fetchers.delete(call.node))) return true;
    }
    if (
      call.answered > received &&
      isApplied(call) &&
      cause === undefined &&
      queued.some(
        (each) => isSameData(each, call) || (call.change === 'takes' && namesKey(each, call.resource)),
      )
    )
      return true;
    // A blocking pop is sent before the request whose data it returns.
    if (call.change === 'takes') return call.answered > received && carries(call);
    // A snapshot or a compaction writes old data again.
    if (!isOwn && call.protocol === 'file' && call.change === 'replaces' && filed.has(call.node))
      return false;
    // Nothing shows that such a call of a reader wrote anything.
    if (cause?.isRead && call.change === 'unknown') return false;
    const isBackground =
      cause === undefined || cause.isRead || call.sent > cause.responded || fetchers.has(call.node);
    return isOwn || (isBackground && call.kind === 'write' && call.sent > received && carries(call));
  });
}

/** Whether the value is a whole word of the data that the call wrote or took. */
export function mentions(call: Call, value: unknown): boolean {
  return hasTaken(call, value) || ((call.change !== 'takes' || !!call.script) && hasWord(call.data, value));
}

export function hasTaken({ change, returned = '' }: Call, value: unknown): boolean {
  return change === 'takes' && hasWord(returned, value);
}

export function hasWord(text: string, value: unknown): boolean {
  return text.split(/[^\w.]+/).includes(String(value));
}

/** Whether the observer read the data that this call wrote. */
export function isObserved({ observer }: Suspect, write: Call): boolean {
  return observer.calls.some(
    ({ kind, peer, protocol, resource, keys = [resource] }) =>
      kind === 'read' && peer === write.peer && (protocol === 'http' || keys.includes(write.resource)),
  );
}

/** Whether the write was acknowledged before the observer started, and may be what the observer missed. */
export function mayBeMissed({ symptom, request, observer, isOutsideWitness }: Suspect): boolean {
  // Results that contradict each other do not show that a write besides theirs is missing.
  const isLoss = symptom === 'missing' || (symptom === 'inconsistent' && !isOutsideWitness);
  return isLoss && request.outcome === 'ok' && request.responded < observer.received;
}

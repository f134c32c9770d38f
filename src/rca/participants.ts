/**
 * Reads from the decoded calls of a failing run which operations and faults took part in its failure. A
 * diagnosis names only the steps that went wrong, and a replay also needs whatever prepared those steps.
 */
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { isStepFault } from '../core/faults/protocol-step.ts';
import type { Participants } from '../core/reproduction.ts';
import { citedOperations, POINTED_OPS_MAX } from '../core/verdict/cited-operations.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';
import {
  type Call,
  decidingCall,
  isApplied,
  isSameData,
  isSameStatement,
} from './conclusion/mechanisms/calls.ts';
import type { Diagnosis } from './conclusion/mechanisms/diagnosis.ts';
import type { Recording } from './conclusion/mechanisms/recording.ts';
import { lastObserver } from './conclusion/mechanisms/suspects.ts';
import { lastedMsOf, type TracedHit, tracedHits } from './steps/step-hits.ts';

/** A program handles an error or a late reply within this time. */
const AT_ONCE_MS = 20;

/** The narrower selection comes first. Empty if neither a diagnosis nor a moment points at anything. */
export function findParticipants(run: Recording, anomaly: Anomaly, diagnosis?: Diagnosis): Participants[] {
  const events = diagnosis?.events ?? [];
  const timesMs = [...events.map(({ atMs }) => atMs), ...(anomaly.atNs ? [anomaly.atNs / 1e6] : [])];
  if (timesMs.length === 0) return [];
  const [fromMs, untilMs] = [Math.min(...timesMs), Math.max(...timesMs)];
  const hits = tracedHits(run.history, run.faults).map((hit) => ({ ...hit, calls: hitCalls(run, hit) }));
  const active = hits.filter(
    (each) => each.hit.atMs <= untilMs && each.hit.atMs + lastedMsOf(each) + AT_ONCE_MS >= fromMs,
  );
  const cited =
    diagnosis === undefined
      ? active.flatMap(({ calls }) => calls)
      : run.calls.filter(({ sent }) => events.some(({ action }) => action === sent));
  const observer = lastObserver(run, anomaly);
  // Of a sum, the diagnosis follows one write. Others of the same period may have gone wrong with it.
  const concurrent = anomaly.ops.filter((index) => {
    const atMs = run.history.timeNsAt(index) / 1e6;
    return atMs >= fromMs && atMs <= untilMs;
  });
  const named = [
    ...(anomaly.misapplied === undefined ? concurrent.slice(0, POINTED_OPS_MAX) : []),
    ...citedOperations(anomaly.ops.length > POINTED_OPS_MAX ? { ...anomaly, ops: [] } : anomaly),
    ...[observer, diagnosis?.operation, ...events.map(({ operation }) => operation)].map((op) => op?.index),
    ...events.map((event) => (event.kind === 'overlap' ? event.other.index : undefined)),
    ...cacheFills(run, observer?.calls ?? []).map(({ operation }) => operation),
  ];
  const selection = (faults: readonly FaultRecord[], others: readonly Call[]): Participants => {
    // A step fault hits a certain number of requests. Without them, it would hit others.
    const hit = hits.filter(({ record }) => faults.includes(record)).flatMap(({ calls }) => calls);
    const operations = [...named, ...[...hit, ...others].map((call) => ownOperation(run, call))];
    return {
      operations: [...new Set(operations.filter((index) => index !== undefined))],
      faults: [...new Set(faults)].map((fault) => run.faults.indexOf(fault)),
    };
  };
  const hitting = (calls: readonly Call[]): FaultRecord[] =>
    hits.filter((hit) => hit.calls.some((call) => calls.includes(call))).map(({ record }) => record);
  const direct = [
    ...events.flatMap(({ faults = [] }) => faults).map((index) => run.faults[index]!),
    ...hitting([...cited, ...cited.map(decidingCall)]),
    ...run.faults.filter(
      (fault) => !isStepFault(fault) && fault.atMs <= untilMs && (fault.untilMs ?? Infinity) >= fromMs,
    ),
  ];
  const indirect = [
    ...hitting(named.flatMap((operation) => run.requestOf({ operation })?.calls ?? [])),
    ...active.filter(({ hit }) => events.some(({ node }) => node === hit.node)).map(({ record }) => record),
  ];
  return [selection(direct, []), selection([...direct, ...indirect], precedents(run, cited))];
}

/** A node sends many calls at one instant after a pause. A fault hits the first that matches its step. */
function hitCalls(run: Recording, { hit, value }: TracedHit): Call[] {
  if (hit.isFromClient) return [];
  const calls = run.calls.filter(
    ({ node, sent, answered }) =>
      node === hit.node && run.msAt(value.at === 'reply' ? answered : sent) === hit.atMs,
  );
  const matching = calls.find(({ command = '' }) => command !== '' && hit.step.startsWith(command));
  return matching === undefined ? calls : [matching];
}

/** A worker inherits the operation of the last data that it has read, also for unrelated calls. */
function ownOperation(run: Recording, call: Call): number | undefined {
  return run.isOfWorker(call) ? undefined : call.operation;
}

/** The writes with which earlier reads of clients stored the data that these calls read. */
function cacheFills(run: Recording, reads: readonly Call[]): Call[] {
  const fills = run.calls.filter((call) => isApplied(call) && run.requestOf(call)?.isRead);
  return reads.flatMap(
    (read) => fills.findLast((fill) => fill.sent < read.sent && isSameData(fill, read)) ?? [],
  );
}

/** A node may remember something from the last time that it made a call, such as a result or a connection. */
function precedents(run: Recording, calls: readonly Call[]): Call[] {
  const isBefore = (one: Call, call: Call): boolean =>
    one.confirmed < call.sent && one.node === call.node && isSameStatement(one, call);
  return calls.flatMap((call) => run.calls.findLast((each) => isBefore(each, call)) ?? []);
}

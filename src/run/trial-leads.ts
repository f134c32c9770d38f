/**
 * Reads from a failing run of servers which operations and faults have touched its anomaly. Shrinking tries
 * those alone before it resorts to delta debugging.
 */
import { NEMESIS_THREAD } from '../core/context.ts';
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { hitsOf, isStepFault, type StepFault } from '../core/faults/protocol-step.ts';
import { operationAccess } from '../core/history/access.ts';
import { type History, NONE } from '../core/history/history.ts';
import type { Key } from '../core/history/op.ts';
import { REQUESTS_MIN } from '../core/liveness/excuses.ts';
import type { Leads, Participants, Reproduction } from '../core/reproduction.ts';
import { anomalyTraits } from '../core/verdict/anomaly-traits.ts';
import { citedOperations, POINTED_OPS_MAX } from '../core/verdict/cited-operations.ts';
import type { Anomaly, TimeSpan } from '../core/verdict/verdict.ts';

/** A worker takes a job, or a program handles an error, just after the operation has completed. */
const AT_ONCE_NS = 20e6;
/** The wider slices have everything that happened this close to the anomaly's origin. */
const MARGINS_NS = { near: 0.25e9, far: 2e9 };
/** Many operations may hang when a step fault hits. The request is probably that of one of the latest. */
const HIT_OPS_MAX = 2;

/** An invocation, until its completion. */
interface Operation extends TimeSpan {
  readonly historyIndex: number;
  readonly planIndex: number;
  readonly f: string;
  readonly key: Key | undefined;
  readonly isRead: boolean;
  readonly isOk: boolean;
}

interface Fault {
  readonly record: FaultRecord;
  readonly planIndex: number;
  /** Each hit of a step fault, or the whole duration of another fault. */
  readonly effects: readonly TimeSpan[];
}

/** Where an anomaly has arisen. */
interface Origin {
  readonly spans: readonly TimeSpan[];
  /** Every slice has these operations. */
  readonly kept: readonly Operation[];
  readonly witness: readonly Operation[];
  /** The operations that may have touched the same data. */
  readonly sharing: readonly Operation[];
}

interface FailingRun extends Pick<Reproduction, 'scenario' | 'plan'> {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
}

export function findLeads(run: FailingRun, anomaly: Anomaly): Leads {
  const all = plannedOperations(run);
  const ops = all.filter(({ historyIndex }) => run.history.isClient(historyIndex));
  const faults = effectiveFaults(run, all);
  const cited = new Set(citedOperations(anomaly));
  const witness = ops.filter(({ historyIndex }) => cited.has(historyIndex));
  const span = anomalyTraits(anomaly).symptom === 'outage' && witness.length > 0 ? anomaly.span : undefined;
  if (span === undefined) return { slices: slicesAround(dataOrigin(anomaly, witness, ops), ops, faults) };
  const [before, probes] = [
    ops.filter(({ fromNs }) => fromNs < span.fromNs),
    ops.filter(({ fromNs }) => fromNs >= span.fromNs),
  ];
  // A stall often begins under faults, long before the quiet period in which a checker can report it.
  const isAlike = ({ f }: Operation): boolean => witness.some((each) => each.f === f);
  const lastOk = before.findLast((op) => op.isOk && isAlike(op));
  const next = ops.find((op) => isAlike(op) && op.fromNs > (lastOk?.fromNs ?? -1)) ?? witness[0]!;
  const onset = { fromNs: (lastOk ?? next).fromNs, untilNs: next.fromNs };
  const kept = [lastOk ?? next, ...probes];
  const due = probes.filter(({ fromNs }) => fromNs <= span.fromNs + run.scenario.recoveryS * 1e9);
  const few = [
    ...witness.slice(0, REQUESTS_MIN),
    due.find(({ isOk }) => isOk),
    due.findLast(({ isOk }) => isOk),
    due.findLast((op) => !op.isOk && isAlike(op)),
    probes.at(-1),
  ];
  return {
    slices: slicesAround({ spans: [onset], kept, witness: kept, sharing: before }, before, faults),
    outage: { ...span, probes: planIndices(few.filter((op) => op !== undefined)) },
  };
}

/** Leads with one slice for each selection. That of an outage also has the requests that prove it. */
export function selectedSlices(
  run: FailingRun,
  anomaly: Anomaly,
  selections: readonly Participants[],
): Leads {
  const leads = findLeads(run, anomaly);
  const ops = plannedOperations(run);
  const effective = effectiveFaults(run, ops);
  const probes = ops.filter(
    ({ historyIndex, fromNs }) =>
      run.history.isClient(historyIndex) && fromNs >= (leads.outage?.fromNs ?? Infinity),
  );
  const slices = selections.map(({ operations, faults }) =>
    planIndices([
      ...ops.filter(({ historyIndex }) => operations.includes(historyIndex)),
      ...effective.filter(({ record }) => faults.includes(run.faults.indexOf(record))),
      ...probes,
    ]),
  );
  return { ...leads, slices };
}

function dataOrigin(anomaly: Anomaly, witness: Operation[], ops: Operation[]): Origin {
  const keys = new Set(witness.map(({ key }) => key));
  const isAnyKey = keys.size === 0 || keys.has(undefined);
  const sharing = ops.filter(({ key }) => isAnyKey || key === undefined || keys.has(key));
  const { atNs } = anomaly;
  if (atNs !== undefined)
    return { spans: [...witness, { fromNs: atNs, untilNs: atNs }], kept: witness, witness, sharing };
  if (witness.length !== 1 && witness.length <= POINTED_OPS_MAX)
    return { spans: witness, kept: witness, witness, sharing };
  // A wrong total shows what has happened since the previous read, which was still right.
  const read = witness.findLast(({ isRead }) => isRead) ?? witness.at(-1)!;
  const previous = sharing.findLast(({ f, isOk, untilNs }) => f === read.f && isOk && untilNs < read.fromNs);
  const span = { fromNs: (previous ?? read).fromNs, untilNs: read.untilNs };
  const named = new Set(citedOperations({ ...anomaly, ops: [] }));
  const suspects = witness.filter(({ historyIndex }) => named.has(historyIndex));
  const recent = suspects.length > 0 ? suspects : witness.filter((op) => overlap(op, span, 0));
  return { spans: [span, ...suspects], kept: [previous ?? read, ...recent, read], witness, sharing };
}

function slicesAround({ spans, kept, witness, sharing }: Origin, ops: Operation[], all: Fault[]): number[][] {
  const isNear = (span: TimeSpan, ns: number): boolean => spans.some((each) => overlap(each, span, ns));
  const hitOps = (faults: readonly Fault[], among: readonly Operation[]): Operation[] =>
    faults.flatMap(({ effects }) => effects.flatMap(({ fromNs }) => latestInFlight(among, fromNs)));
  const within = (ns: number): (Fault | Operation)[] | undefined => {
    const faults = all.filter(({ effects }) => effects.some((effect) => isNear(effect, ns)));
    // A step fault hits a certain number of requests, whatever their keys.
    const core = [...kept, ...faults, ...hitOps(faults, sharing), ...hitOps(faults, ops)];
    if (ns === AT_ONCE_NS) return core;
    if (faults.length === 0 && all.length > 0) return undefined;
    return [...core, ...sharing.filter((op) => isNear(op, ns))];
  };
  // A worker or a disk may handle the data at any time between a write and a much later read.
  const isLasting = spans.some(({ fromNs }) => fromNs - spans[0]!.untilNs > MARGINS_NS.far);
  const slices = [
    within(AT_ONCE_NS),
    within(MARGINS_NS.near),
    isLasting ? [...kept, ...all] : undefined,
    within(MARGINS_NS.far),
    // A leak adds up over all the faults of a run.
    [...witness, ...all, ...hitOps(all, ops)],
  ];
  return slices.filter((slice) => slice !== undefined).map(planIndices);
}

/** A fault's record has its times only to the millisecond. */
function latestInFlight(ops: readonly Operation[], atNs: number): Operation[] {
  return ops.filter((op) => op.fromNs <= atNs + 1e6 && atNs <= op.untilNs + AT_ONCE_NS).slice(-HIT_OPS_MAX);
}

function overlap(a: TimeSpan, b: TimeSpan, marginNs: number): boolean {
  return a.fromNs <= b.untilNs + marginNs && b.fromNs <= a.untilNs + marginNs;
}

function planIndices(items: readonly { readonly planIndex: number }[]): number[] {
  return [...new Set(items.map(({ planIndex }) => planIndex))].sort((a, b) => a - b);
}

/** A busy thread delays its operations, so the history has the plan's order only within each thread. */
function plannedOperations({ history, plan, scenario }: FailingRun): Operation[] {
  const lastIndices = new Map<number, number>();
  const ops: Operation[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.typeAt(i) !== 'invoke') continue;
    const process = history.processAt(i);
    const thread = process === 'nemesis' ? NEMESIS_THREAD : process % scenario.concurrency;
    let planIndex = (lastIndices.get(thread) ?? -1) + 1;
    while (planIndex < plan.ops.length && plan.ops[planIndex]!.thread !== thread) planIndex++;
    lastIndices.set(thread, planIndex);
    const end = history.pairOf(i);
    ops.push({
      historyIndex: i,
      planIndex,
      f: history.fAt(i),
      key: history.keyAt(i),
      isRead: operationAccess(history.accesses, history.fAt(i), () => history.valueAt(i)) === 'read',
      isOk: end !== NONE && history.typeAt(end) === 'ok',
      fromNs: history.timeNsAt(i),
      untilNs: history.timeNsAt(end === NONE ? history.length - 1 : end),
    });
  }
  return ops;
}

function effectiveFaults({ history, faults }: FailingRun, ops: readonly Operation[]): Fault[] {
  // The records are in the order of their invocations.
  const records = [...faults];
  return ops.flatMap(({ historyIndex, planIndex, f }) => {
    if (history.isClient(historyIndex) || records[0]?.f !== f) return [];
    const record = records.shift()!;
    const healedNs = 1e6 * (record.untilMs ?? Infinity);
    // Only its heal records the hits of a step fault.
    if (!isStepFault(record) || record.untilMs === null)
      return { record, planIndex, effects: [{ fromNs: 1e6 * record.atMs, untilNs: healedNs }] };
    const { durationMs = 0 } = history.valueAt(historyIndex) as Partial<StepFault>;
    const effects = hitsOf(record).map(({ atMs }) => ({
      fromNs: 1e6 * atMs,
      untilNs: Math.min(1e6 * (atMs + durationMs), healedNs),
    }));
    return effects.length === 0 ? [] : { record, planIndex, effects };
  });
}

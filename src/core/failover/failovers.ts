/**
 * Derives the failovers of a run. Take a primary that a partition isolates at 3 s:
 *
 *   n1 leads     ──────────────┤ 11 s
 *   partition        3 s ├───────────────────────────┤
 *   n2 leads                        24.1 s ├──────────────
 *   updates      ok ok ok  ok ok               ok (24.3 s)
 *
 * That is one failover from n1 to n2, of 21.3 s. The updates that n1 acknowledges in the partition do not
 * end it, and a node that leads without ever serving does not complete it.
 */
import type { FaultRecord } from '../faults/fault-record.ts';
import type { History } from '../history/history.ts';
import type { NodeId } from '../node.ts';
import { NS_PER_MS } from '../time.ts';
import type { LeaderPeriod } from './leadership.ts';

/** A brief fault may be healed this long before an election or a poll shows what it has done. */
const AFTERMATH_MS = 1500;

export interface Failover {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly group?: string;
  /** The fault that it followed: its nemesis, and the time of its injection. */
  readonly nemesis: string;
  readonly atMs: number;
  /** From the fault to the first update that was acknowledged under the new leader. */
  readonly durationMs: number;
}

export interface LedRun {
  /** In the order of their starts. */
  readonly leaderships: readonly LeaderPeriod[];
  readonly faults: readonly FaultRecord[];
  readonly history: History;
}

/** A deposed leader may go on serving reads, so those count only in a workload without updates. */
export function isAcknowledgedUpdate(history: History, index: number): boolean {
  if (history.typeAt(index) !== 'ok' || !history.isClient(index)) return false;
  if (history.accessAt(index) !== 'read') return true;
  const declared = Object.values(history.accesses);
  return declared.length > 0 && declared.every((access) => access === 'read');
}

export function failoversOf({ leaderships, faults, history }: LedRun): Failover[] {
  const effective = faults.filter(({ effectCount }) => effectCount > 0);
  if (effective.length === 0) return [];
  return [...new Set(leaderships.map(({ group }) => group))]
    .map((group) => leaderships.filter((each) => each.group === group))
    .flatMap((own) => failoversInGroup({ leaderships: own, faults: effective, history }))
    .sort((a, b) => a.atMs - b.atMs);
}

function failoversInGroup({ leaderships, faults, history }: LedRun): Failover[] {
  const firstFaultMs = faults[0]!.atMs;
  // The latest leadership of each current leader. A sharded system has several from its start.
  const incumbents = new Map<NodeId, LeaderPeriod>();
  const failovers: Failover[] = [];
  for (const [i, next] of leaderships.entries()) {
    const [old] = [...incumbents.values()].sort((a, b) => endMs(a) - endMs(b) || 0);
    if (old !== undefined && !incumbents.has(next.node)) {
      if (next.fromMs > firstFaultMs) {
        const untilMs = Math.min(endMs(next), leaderships[i + 1]?.fromMs ?? Infinity);
        const servedMs = firstUpdateMs(history, { ...next, untilMs }, old);
        if (servedMs === undefined) continue;
        const fault = deposingFault(faults, old, next);
        if (fault !== undefined) failovers.push(failover(old, next, fault, servedMs));
      }
      if (next.fromMs > firstFaultMs || endMs(old) < firstFaultMs) incumbents.delete(old.node);
    }
    incumbents.set(next.node, next);
  }
  return failovers;
}

function failover(old: LeaderPeriod, next: LeaderPeriod, fault: FaultRecord, servedMs: number): Failover {
  const { node: to, group } = next;
  const { nemesis, atMs } = fault;
  const durationMs = Math.round(servedMs - atMs);
  return { from: old.node, to, ...(group !== undefined && { group }), nemesis, atMs, durationMs };
}

function endMs({ untilMs }: LeaderPeriod): number {
  return untilMs ?? Infinity;
}

/** Ignores what the old leader acknowledges while it still claims to lead. */
function firstUpdateMs(history: History, period: LeaderPeriod, old: LeaderPeriod): number | undefined {
  for (let i = firstEventFrom(history, period.fromMs); i < history.length; i++) {
    const atMs = history.timeNsAt(i) / NS_PER_MS;
    if (atMs > endMs(period)) break;
    const isStale = history.nodeOf(i) === old.node && atMs <= endMs(old);
    if (!isStale && isAcknowledgedUpdate(history, i)) return atMs;
  }
  return undefined;
}

function firstEventFrom(history: History, atMs: number): number {
  let [low, high] = [0, history.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (history.timeNsAt(middle) / NS_PER_MS < atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The last fault before the old leader lost its role, and if possible one on that node. */
function deposingFault(
  faults: readonly FaultRecord[],
  old: LeaderPeriod,
  next: LeaderPeriod,
): FaultRecord | undefined {
  const lostMs = Math.min(endMs(old), next.fromMs);
  const recent = faults.filter(
    ({ atMs, untilMs }) => atMs <= lostMs && (untilMs ?? Infinity) >= lostMs - AFTERMATH_MS,
  );
  const onLeader = recent.filter(
    ({ nodes, untilMs }) => nodes.includes(old.node) && (untilMs ?? Infinity) > old.fromMs,
  );
  return onLeader.at(-1) ?? recent.at(-1);
}

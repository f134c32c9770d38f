/**
 * A heal completes only when the servers that are starting are ready, whichever fault has stopped them. The
 * checkers excuse a system until then, but a reader must not take that wait for a part of the fault.
 */
import { type History, NONE } from '../history/history.ts';
import { NS_PER_MS } from '../time.ts';
import { type FaultKind, isFaultOfKind } from './fault-kind.ts';
import { type FaultRecord, startupMs } from './fault-record.ts';

/** The heals of these faults start no node, and take no virtual time. */
export const UNDONE_AT_ONCE: readonly FaultKind[] = [
  'partition',
  'packet',
  'reset',
  'drop',
  'proxy',
  'dns',
  'pause',
  'clock',
  'disk-slow',
];

export interface DatedFault extends FaultRecord {
  /** When the heal completed, if it waited for nodes after it had undone the fault at `untilMs`. */
  readonly waitedUntilMs?: number;
}

/**
 * Ends each fault when it was undone. In the simulator that is the invocation of its heal. A real heal takes
 * some time itself, so only the wait that it has recorded is taken off.
 */
export function withoutHealWaits(
  faults: readonly FaultRecord[],
  history: History,
  isSimulated: boolean,
): readonly DatedFault[] {
  const invokedMs = healInvocations(history);
  return faults.map((fault): DatedFault => {
    const { atMs, untilMs } = fault;
    if (untilMs === null || !isFaultOfKind(fault, ...UNDONE_AT_ONCE)) return fault;
    const healMs = invokedMs.get(`${fault.healedBy} ${untilMs}`);
    if (healMs === undefined) return fault;
    const undoneMs = Math.max(atMs, healMs, isSimulated ? 0 : untilMs - startupMs(fault));
    return undoneMs < untilMs ? { ...fault, untilMs: undoneMs, waitedUntilMs: untilMs } : fault;
  });
}

/** When each nemesis operation was invoked, by its function and the time of its completion. */
function healInvocations(history: History): Map<string, number> {
  const invokedMs = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) || history.typeAt(i) !== 'invoke' || history.pairOf(i) === NONE) continue;
    const key = `${history.fAt(i)} ${history.timeNsAt(history.pairOf(i)) / NS_PER_MS}`;
    // The final heal may repeat the operation at the same instant.
    if (!invokedMs.has(key)) invokedMs.set(key, history.timeNsAt(i) / NS_PER_MS);
  }
  return invokedMs;
}

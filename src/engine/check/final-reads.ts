/** Recognizes the final reads in a file that does not mark them, such as Maelstrom's history.txt. */
import type { History } from '../../core/history/history.ts';
import type { ProcessId } from '../../core/history/op.ts';
import type { LoadedHistory } from '../history-source.ts';

interface FinalReads {
  /** The index of the first invocation. */
  readonly from: number;
  /** The reads are clearly a separate phase of the test, and not its last operations by chance. */
  readonly isPhase: boolean;
}

const RECOVERY_NS_MIN = 5e9;
const SIMULTANEOUS_READS_MIN = 3;

/** Finds the last round of reads after all updates: one read each by two or more clients. */
export function unmarkedFinalReads({ history, format, durations }: LoadedHistory): FinalReads | undefined {
  const invocations = new Map<ProcessId, number>();
  for (let i = history.length - 1; i >= 0; i--) {
    const { type, process, f } = history.op(i);
    if (process === 'nemesis') continue;
    if (f !== 'read' || invocations.has(process)) break;
    if (type === 'invoke') invocations.set(process, i);
  }
  const indices = [...invocations.values()];
  const from = indices.at(-1) ?? 0;
  if (indices.length < 2 || from === 0) return undefined;
  const followsPause =
    durations === 'known' && history.timeNsAt(from) - history.timeNsAt(from - 1) >= RECOVERY_NS_MIN;
  // A log has no times that could show the pause, but its final reads begin together.
  const beginTogether =
    format === 'jepsen-log' &&
    indices.length >= SIMULTANEOUS_READS_MIN &&
    indices[0]! - from < indices.length;
  const isSetApart = !history.isClient(from - 1) || followsPause || beginTogether;
  return { from, isPhase: isSetApart && liveClients(history).every((process) => invocations.has(process)) };
}

function liveClients(history: History): ProcessId[] {
  const live = new Set<ProcessId>();
  for (const { type, process } of history) {
    if (type === 'info') live.delete(process);
    else if (process !== 'nemesis') live.add(process);
  }
  return [...live];
}

export function canDecrease(history: History): boolean {
  for (const { type, f, value } of history)
    if (type === 'invoke' && (f === 'decrement' || (typeof value === 'number' && value < 0))) return true;
  return false;
}

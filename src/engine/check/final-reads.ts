/** Recognizes the final reads in a file that does not mark them, such as Maelstrom's history.txt. */
import type { History } from '../../core/history/history.ts';
import type { ProcessId } from '../../core/history/op.ts';

/** The index at which the last round of reads begins: one read each by two or more clients. */
export function unmarkedFinalReadsFrom(history: History): number | undefined {
  const invocations = new Map<ProcessId, number>();
  for (let i = history.length - 1; i >= 0; i--) {
    const { type, process, f } = history.op(i);
    if (process === 'nemesis') continue;
    if (f !== 'read' || invocations.has(process)) break;
    if (type === 'invoke') invocations.set(process, i);
  }
  const indices = [...invocations.values()];
  const from = indices.at(-1) ?? 0;
  return indices.length < 2 || from === 0 ? undefined : from;
}

export function canDecrease(history: History): boolean {
  for (const { type, f, value } of history)
    if (type === 'invoke' && (f === 'decrement' || (typeof value === 'number' && value < 0))) return true;
  return false;
}

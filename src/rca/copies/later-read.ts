/** Repeats a bad read after the end of a run. A late write then shows, and a discarded one does not. */
import type { History } from '../../core/history/history.ts';
import { type Plan, planOf } from '../../core/plan.ts';
import { leavesOf } from './payload.ts';
import type { Suspect } from './suspects.ts';

export interface LaterRead {
  /** The time since the bad read. */
  readonly afterMs: number;
  readonly hasWrite: boolean;
  /** No fault was active between the two reads, so no fault has kept the write from the node. */
  readonly isHealed: boolean;
}

/** Enough for a replica to catch up, and for a poll to notice a new leader. */
const DELAY_NS = 2e9;

/** `history` is that of the plan's run. */
export function withLaterRead(plan: Plan, history: History, read: number, concurrency: number): Plan {
  const position = Array.from({ length: read }, (_, i) => i).filter(
    (i) => history.typeAt(i) === 'invoke',
  ).length;
  const timeNs = Math.max(plan.endNs ?? 0, history.timeNsAt(history.length - 1)) + DELAY_NS;
  const op = { ...planOf(history, concurrency).ops[position]!, timeNs };
  return { ...plan, ops: [...plan.ops, op], endNs: timeNs };
}

/** Undefined unless the same node has answered, with the write or with as little as before. */
export function laterReadIn(
  history: History,
  { observer, value }: Suspect,
  isHealed: boolean,
): LaterRead | undefined {
  const read = observer!;
  let last = history.length - 1;
  while (last > read && !(history.isClient(last) && history.typeAt(last) === 'invoke')) last--;
  const isRepeat = last > read && history.fAt(last) === history.fAt(read);
  if (!isRepeat || history.outcomeOf(last) !== 'ok' || history.nodeOf(last) !== history.nodeOf(read))
    return undefined;
  const [before, after] = [read, last].map((op) => leavesOf(history.valueAt(history.pairOf(op))));
  const hasWrite = after!.includes(value) && !before!.includes(value);
  const afterMs = (history.timeNsAt(last) - history.timeNsAt(read)) / 1e6;
  return hasWrite || after!.join() === before!.join() ? { afterMs, hasWrite, isHealed } : undefined;
}

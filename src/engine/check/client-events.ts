/** Maps and searches the events of a history's clients. */
import { History } from '../../core/history/history.ts';
import type { Op } from '../../core/history/op.ts';

export function mapped(history: History, change: (op: Op) => Op): History {
  const changed = new History();
  for (const op of history) changed.append(op.process === 'nemesis' ? op : change(op));
  return changed;
}

export function hasEvent(history: History, matches: (op: Op) => boolean): boolean {
  for (const op of history) if (op.process !== 'nemesis' && matches(op)) return true;
  return false;
}

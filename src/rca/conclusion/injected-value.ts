/** Finds the parameters of a fault, such as its links or its size, which its record does not have. */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import { type Fields, fieldsOf, namesIn } from './facts.ts';

/** Finds the invocation by binary search, since a run's history is in time order. */
export function injectedValue(history: History, { atMs, f, nodes }: FaultRecord): Fields {
  let [low, high] = [0, history.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (history.timeNsAt(middle) / 1e6 < atMs) low = middle + 1;
    else high = middle;
  }
  for (let i = low; i < history.length && history.timeNsAt(i) / 1e6 === atMs; i++) {
    if (history.isClient(i) || history.typeAt(i) !== 'invoke' || history.fAt(i) !== f) continue;
    const value = fieldsOf(history.valueAt(i));
    if (namesIn(value.nodes).join() === nodes.join()) return value;
  }
  return {};
}

/**
 * When the last fault ended. A history with nemesis operations but no fault records may contain unhealed
 * faults, so replicas are never required to converge. Agreement after the last nemesis operation still
 * counts.
 */
import { type CheckContext, type History, lastHealMs, NEMESIS_PROCESS, NS_PER_MS } from '../../src/index.ts';

export interface Healing {
  /** No fault was active after this time; infinity if there is no such time or it is unknown. */
  readonly healedNs: number;
  /** The last known fault activity; infinity if a fault never ended. */
  readonly lastNs: number;
}

export function healingOf(history: History, faults: CheckContext['faults']): Healing {
  if (faults.length > 0) {
    const healedNs = NS_PER_MS * lastHealMs(faults);
    return { healedNs, lastNs: healedNs };
  }
  const last = history.columns().process.lastIndexOf(NEMESIS_PROCESS);
  if (last < 0) return { healedNs: Number.NEGATIVE_INFINITY, lastNs: Number.NEGATIVE_INFINITY };
  return { healedNs: Number.POSITIVE_INFINITY, lastNs: history.timeNsAt(last) };
}

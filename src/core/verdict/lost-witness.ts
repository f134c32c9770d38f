/** A damaged run retains its stored anomalies, but its history may end before their operations. */
import type { History } from '../history/history.ts';
import type { Anomaly } from './verdict.ts';

export function hasLostWitness({ ops }: Anomaly, history: History): boolean {
  return ops.some((op) => op >= history.length);
}

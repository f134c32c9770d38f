/**
 * Suggests the weak isolation levels for a history of unknown origin if its operations are read/write
 * transactions and only session order is meaningful, as in the AWDIT and Plume text formats. If the history
 * also has real-time order, a checker for stronger models is more informative.
 */
import { type CheckContext, type History, TYPE } from '../../../src/index.ts';

const LOOKED_AT_MAX = 1000;

export function looksLikeSessions(history: History, { realtime }: Pick<CheckContext, 'realtime'>): boolean {
  if (realtime !== false) return false;
  const { type } = history.columns();
  const packed = history.txns();
  const end = Math.min(history.length, LOOKED_AT_MAX);
  let count = 0;
  for (let i = 0; i < end; i++) {
    if (!history.isClient(i) || type[i] !== TYPE.invoke) continue;
    if (packed.at[i] === -1) return false;
    count++;
  }
  return count > 0 && packed.fs.every((f) => f === 'r' || f === 'w');
}

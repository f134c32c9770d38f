/** Recognizes the histories of counters that only grow, and suggests the strictest order that they record. */
import type { CheckerOptions, History, HistoryTraits } from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { isIncrement } from '../lib/increments.ts';
import { isCounts } from './snapshots.ts';

const LOOKED_AT_MAX = 1000;

export function suggestedOrder(
  history: History,
  { realtime, finalReadsFrom }: HistoryTraits = {},
): CheckerOptions | undefined {
  const fs = [...clientFs(history)];
  if (!fs.every((f) => f === 'read' || isIncrement(f))) return undefined;
  let [numbers, maps] = [0, 0];
  for (let i = 0; i < Math.min(history.length, LOOKED_AT_MAX); i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'ok') continue;
    const [argument, result] = [history.valueAt(history.pairOf(i)), history.valueAt(i)];
    if (isCounts(result)) maps++;
    else if (history.fAt(i) !== 'read' && typeof argument === 'number' && argument <= 0) return undefined;
    else if (typeof result === 'number' && (argument === null || history.fAt(i) === 'read')) numbers++;
  }
  // A test that marks its final reads allows the earlier ones to be stale.
  const fits = maps > 1 || (numbers > 0 && fs.some(isIncrement) && finalReadsFrom === undefined);
  return fits ? { order: realtime === false ? 'process' : 'realtime' } : undefined;
}

/** Detects grow-only set histories: clients add elements and read the full list. */
import { type History, TYPE } from '../../../src/index.ts';
import { clientFs } from '../client-ops.ts';
import { isAdd } from './set-part.ts';

const LOOKED_AT_MAX = 1000;

export function isOfSets(history: History): boolean {
  const fs = clientFs(history);
  if (fs.size !== 2 || ![...fs].some(isAdd) || !fs.has('read')) return false;
  const { type } = history.columns();
  let reads = 0;
  for (let i = 0; i < history.length && (i < LOOKED_AT_MAX || reads === 0); i++) {
    if (type[i] !== TYPE.ok || !history.isClient(i) || history.fAt(i) !== 'read') continue;
    const value = history.valueAt(i) ?? null;
    if (value !== null && !Array.isArray(value)) return false;
    // A counter may read null too.
    if (value !== null || fs.has('broadcast')) reads++;
  }
  return reads > 0;
}

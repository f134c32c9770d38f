/** A history whose reads have all failed shows nothing of the state, so its check cannot fail. */

import { operationAccess } from '../../core/history/access.ts';
import type { History } from '../../core/history/history.ts';
import { isKnownFunction } from '../../formats/vocabulary.ts';

export const FAILED_READS = 'no read succeeded, so the history cannot show a lost or wrong update';

/** True if a read has failed or timed out, and only updates have succeeded. */
export function hasOnlyFailedReads(history: History): boolean {
  let hasFailedRead = false;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) === 'invoke') continue;
    const f = history.fAt(i);
    const access = operationAccess({}, f, () => history.valueAt(i));
    if (history.typeAt(i) !== 'ok') hasFailedRead ||= access === 'read';
    // An unknown function may be a read under another name.
    else if (access === 'read' || access === 'take' || !isKnownFunction(f)) return false;
  }
  return hasFailedRead;
}

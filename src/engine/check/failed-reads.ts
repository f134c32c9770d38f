/** A history whose reads have all failed shows nothing of the state, so its check cannot fail. */
import type { History } from '../../core/history/history.ts';
import { isRead } from '../../formats/vocabulary.ts';

export const FAILED_READS = 'no read succeeded, so the history cannot show a lost or wrong update';

/** The success of these updates, unlike that of a `cas`, does not depend on the state. */
const BLIND_UPDATES: readonly string[] = ['write', 'put', 'append', 'add', 'delete'];

/** True if a read has failed or timed out, and only blind updates have succeeded. */
export function hasOnlyFailedReads(history: History): boolean {
  let hasFailedRead = false;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) === 'invoke') continue;
    if (history.typeAt(i) === 'ok' && !BLIND_UPDATES.includes(history.fAt(i))) return false;
    hasFailedRead ||= isRead(history.fAt(i));
  }
  return hasFailedRead;
}

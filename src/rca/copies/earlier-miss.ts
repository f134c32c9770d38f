/** A program may discard a value from its memory unseen. Only the node's reads can show that. */
import { recipientOf } from '../../core/history/recipient.ts';
import type { Evidence } from './evidence.ts';
import type { Loss } from './trail.ts';

/**
 * The moment from which the node's reads lacked the write, before the end of its process. A value that is
 * not an id may only have been overwritten.
 */
export function earlierMiss(
  { trail, suspect, exposure }: Evidence,
  node: string,
  loss: Loss,
): number | undefined {
  const { differences } = trail;
  const { history } = differences;
  const { observer, isId } = suspect;
  if (loss.state !== 'lost' || !isId || observer === undefined) return undefined;
  const memory = trail.memoryOf(node).findLast(({ from }) => from <= loss.at)!;
  const since = Math.max(memory.from, exposure.response.sent);
  const reads = Array.from({ length: history.length }, (_, op) => op).filter(
    (op) =>
      history.typeAt(op) === 'invoke' &&
      history.accessAt(op) === 'read' &&
      history.fAt(op) === history.fAt(observer) &&
      history.keyAt(op) === history.keyAt(observer) &&
      differences.invokedAt(op) > since &&
      differences.completedAt(op) < loss.at &&
      history.outcomeOf(op) === 'ok' &&
      recipientOf(history, op) === node,
  );
  const first = reads[reads.findLastIndex((op) => differences.isInResultOf(op)) + 1];
  return first === undefined ? undefined : differences.completedAt(first);
}

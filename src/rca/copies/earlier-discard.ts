/** A program may discard a value from its memory unseen, so the end of its process need not be the loss. */
import { recipientOf } from '../../core/history/recipient.ts';
import type { Finding } from './finding.ts';
import { isHeld, isLoss, type Loss } from './trail.ts';

export interface DiscardSign {
  readonly at: number;
  /** The sender of a message that arrived at `at`. If unset, the node's reads lacked the write from `at`. */
  readonly sender?: string;
}

/** The sign that the node may have discarded the write before the end of its process. */
export function earlierDiscard(finding: Finding, node: string, loss: Loss): DiscardSign | undefined {
  return loss.state === 'lost' ? discardBefore(finding, node, loss.at) : undefined;
}

/** The sign that a node, which had the write only in memory, may have discarded it by that moment. */
export function discardBefore(finding: Finding, node: string, until: number): DiscardSign | undefined {
  const { trail, exposure } = finding;
  const { differences } = trail;
  const memory = trail.memoryOf(node).findLast(({ from }) => from <= until)!;
  const reads = readsOf(finding, node, Math.max(memory.from, exposure.response.sent), until);
  const shown = reads.findLastIndex((op) => differences.isInResultOf(op));
  if (shown + 1 < reads.length) return { at: differences.completedAt(reads[shown + 1]!) };
  const knownUntil = shown < 0 ? memory.from : differences.invokedAt(reads[shown]!);
  return resynchronization(finding, node, knownUntil, until);
}

/** The node's reads of the write's key. Empty unless the value is an id, which no other write overwrites. */
function readsOf({ trail, suspect }: Finding, node: string, since: number, until: number): number[] {
  const { differences } = trail;
  const { history } = differences;
  const { observer, isId } = suspect;
  if (!isId || observer === undefined) return [];
  return Array.from({ length: history.length }, (_, op) => op).filter(
    (op) =>
      history.typeAt(op) === 'invoke' &&
      history.accessAt(op) === 'read' &&
      history.fAt(op) === history.fAt(observer) &&
      history.keyAt(op) === history.keyAt(observer) &&
      differences.invokedAt(op) > since &&
      differences.completedAt(op) < until &&
      history.outcomeOf(op) === 'ok' &&
      recipientOf(history, op) === node,
  );
}

/** The first message from a node whose state the recipient may adopt: a leader, or a former holder. */
function resynchronization(
  { trail, leaders }: Finding,
  node: string,
  since: number,
  until: number,
): DiscardSign | undefined {
  const found = trail.transfers.find(({ from, to, sent, received }) => {
    if (to !== node || sent < since || received > until || !trail.nodes.includes(from)) return false;
    const holding = trail.holding(from, sent);
    return isLoss(holding) || (!isHeld(holding) && leaders.at(sent).some((term) => term.node === from));
  });
  return found && { at: found.received, sender: found.from };
}

/** The leaderships that concern a write. */
import type { NodeSpan } from '../../views/node-spans.ts';
import type { Trail } from './trail.ts';
import { NEVER } from './transfers.ts';

/** A poll notices a server's new role up to this much later. */
const POLL_DELAY_MS = 1000;

export class Leaders {
  /** In the order of their starts. Empty unless the write went through a leader. */
  readonly terms: readonly NodeSpan[];
  readonly #trail: Trail;

  constructor(all: readonly NodeSpan[], trail: Trail) {
    // Nothing shows which of a system's named groups has the data, and a leader may only coordinate.
    const terms = all.filter(({ node, group }) => group === undefined && trail.nodes.includes(node));
    this.terms = terms.some((term) => hasOrdered(term, trail))
      ? terms.map((term) => sinceRestart(term, trail))
      : [];
    this.#trail = trail;
  }

  /** The oldest comes first. */
  at(moment: number): NodeSpan[] {
    const atMs = this.#trail.differences.msAt(moment);
    return this.terms.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs);
  }

  /** The terms that had begun by this moment. That of a polled node in `sources` may be noticed later. */
  begunBy(moment: number, sources: readonly string[] = []): NodeSpan[] {
    const atMs = this.#trail.differences.msAt(moment);
    return this.terms.filter(
      ({ node, fromMs, isObserved }) =>
        fromMs <= atMs + (isObserved && sources.includes(node) ? POLL_DELAY_MS : 0),
    );
  }

  /** The node's last term, if the node was seen to step down from it between these moments. */
  stepDown(node: string, since: number, until: number): NodeSpan | undefined {
    const { differences } = this.#trail;
    const term = this.begunBy(until).findLast((each) => each.node === node);
    if (!term?.isDemoted || term.untilMs < differences.msAt(since)) return undefined;
    return (term.lastSeenMs ?? term.untilMs) <= differences.msAt(until) ? term : undefined;
  }

  /** The same node's term before this one. */
  previousOf({ node, fromMs }: NodeSpan): NodeSpan | undefined {
    return this.terms.findLast((term) => term.node === node && term.fromMs < fromMs);
  }

  /** The last term of another node that had begun before this one, and was seen to last beyond its start. */
  rivalOf({ node, fromMs }: NodeSpan): NodeSpan | undefined {
    return this.terms.findLast(
      (term) => term.node !== node && term.fromMs < fromMs && fromMs < (term.lastSeenMs ?? term.untilMs),
    );
  }

  /**
   * Whether the term only continues a claim that is older than the rival's, as when a primary restarts with
   * its old configuration. The node has then not succeeded its rival, although its term began later.
   */
  isComeback(term: NodeSpan, rival: NodeSpan): boolean {
    return (
      rival.untilMs > term.fromMs &&
      this.#firstClaimMs(term) < Math.min(term.fromMs, this.#firstClaimMs(rival))
    );
  }

  /** The start of the claim that the term continues, across any restarts of its node. */
  #firstClaimMs(term: NodeSpan): number {
    const previous = term.isResumed ? this.previousOf(term) : undefined;
    return previous === undefined ? term.fromMs : this.#firstClaimMs(previous);
  }

  /** The term of another node that had superseded this one by that moment. */
  successorOf({ node, fromMs }: NodeSpan, moment: number): NodeSpan | undefined {
    return this.begunBy(moment).findLast((term) => term.node !== node && term.fromMs > fromMs);
  }
}

/** A polled term cannot have begun before the node's process did. */
function sinceRestart(term: NodeSpan, trail: Trail): NodeSpan {
  if (term.earliestMs === undefined) return term;
  const restartsMs = trail
    .downtimesOf(term.node)
    .filter(({ until }) => until !== NEVER)
    .map(({ until }) => trail.differences.msAt(until));
  return { ...term, earliestMs: Math.max(term.earliestMs, ...restartsMs.filter((ms) => ms <= term.fromMs)) };
}

/** Whether the node had the value during this term, and no other node had stored the value before that. */
function hasOrdered({ node, fromMs, untilMs, isObserved }: NodeSpan, trail: Trail): boolean {
  const received = trail.memoryOf(node)[0]?.from;
  if (received === undefined) return false;
  const receivedMs = trail.differences.msAt(received);
  const isInTerm = fromMs - (isObserved ? POLL_DELAY_MS : 0) <= receivedMs && receivedMs <= untilMs;
  return isInTerm && trail.nodes.every((each) => (trail.filesOf(each)[0]?.written ?? NEVER) >= received);
}

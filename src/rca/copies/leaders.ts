/** The leaderships that concern a write. A leader may only coordinate, and a node may lead several groups. */
import type { NodeSpan } from '../../views/node-spans.ts';
import type { ReadPath } from './read-path.ts';
import type { Trail } from './trail.ts';
import { NEVER } from './transfers.ts';

/** A poll notices a server's new role up to this much later. */
const POLL_DELAY_MS = 1000;

export class Leaders {
  /** In the order of their starts. Empty unless exactly one group is known to be that of the write. */
  readonly terms: readonly NodeSpan[];
  readonly #trail: Trail;

  constructor(all: readonly NodeSpan[], trail: Trail, path: ReadPath | undefined) {
    const ofWrite = groupsOf(all, trail);
    const ofResult = path?.returned && groupsOf(all, path.returned.trail);
    const ledBySource = all.flatMap(({ node, group }) => (path?.sources?.includes(node) ? [group] : []));
    const groups = [ofResult ?? [], ledBySource].reduce(narrowed, ofWrite);
    this.terms = groups.length === 1 ? all.filter(({ group }) => group === groups[0]) : [];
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

  /** The term that had superseded the node's own at this moment, although the node still acted as leader. */
  successorOf(node: string, moment: number): NodeSpan | undefined {
    const own = this.at(moment).find((term) => term.node === node);
    return own && this.begunBy(moment).findLast((term) => term.node !== node && term.fromMs > own.fromMs);
  }
}

/** The groups whose leader was the first node to store the value, or else one that received it. */
function groupsOf(all: readonly NodeSpan[], trail: Trail): NodeSpan['group'][] {
  const leadsAt = ({ fromMs, untilMs, isObserved }: NodeSpan, at: number | undefined): boolean => {
    const atMs = at === undefined ? NaN : trail.differences.msAt(at);
    return fromMs - (isObserved ? POLL_DELAY_MS : 0) <= atMs && atMs <= untilMs;
  };
  const written = (node: string): number => trail.filesOf(node)[0]?.written ?? NEVER;
  const first = Math.min(...trail.nodes.map(written));
  const holding = all.filter(
    (term) => trail.nodes.includes(term.node) && leadsAt(term, trail.memoryOf(term.node)[0]?.from),
  );
  const storing = holding.filter(({ node }) => first !== NEVER && written(node) === first);
  return [...new Set(narrowed(holding, storing).map(({ group }) => group))];
}

/** The items that are also in `preferred`, or all items if none is. */
function narrowed<T>(items: T[], preferred: readonly T[]): T[] {
  const both = items.filter((item) => preferred.includes(item));
  return both.length > 0 ? both : items;
}

/** Which node was leader when, as far as the nodes log it. */
import { type NodeSpan, nodeSpansOf } from '../../views/node-spans.ts';
import type { ConclusionInput, Election } from './facts.ts';
import { IN_FLIGHT_MS, type Scope } from './scope.ts';

export class Leadership {
  readonly #terms: readonly NodeSpan[];

  constructor({ history, logs, faults, outages }: ConclusionInput) {
    const spans = logs.length === 0 ? [] : nodeSpansOf({ history, logs, faults, outages, endMs: Infinity });
    const terms = spans.filter(({ kind }) => kind === 'leader');
    // The leader of a named group, such as that of the metadata, need not lead what the witness used.
    const isOneGroup = terms.every(({ group }) => group === undefined);
    this.#terms = isOneGroup ? terms : [];
  }

  soleLeaderAt(atMs: number): string | undefined {
    const terms = this.#terms.filter(({ fromMs, untilMs }) => fromMs < atMs && atMs <= untilMs);
    return terms.length === 1 ? terms[0]!.node : undefined;
  }

  /** The last election before the failure, unless it is the first of the run. */
  lastElection(scope: Scope): Election | undefined {
    const earlier = this.#terms.filter(({ fromMs }) => fromMs <= scope.untilMs);
    const last = earlier.pop();
    if (last === undefined || earlier.length === 0) return undefined;
    const rival = earlier.findLast(
      ({ node, untilMs }) =>
        node !== last.node &&
        untilMs > last.fromMs &&
        scope.nodes.includes(node) &&
        untilMs >= scope.untilMs - IN_FLIGHT_MS,
    );
    return { kind: 'election', atMs: last.fromMs, node: last.node, rival: rival?.node };
  }
}

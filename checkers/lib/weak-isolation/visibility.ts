/** Explains why one transaction is visible to another under each level's axiom, for the evidence. */
import { NONE } from '../../../src/index.ts';
import type { CausalOrder } from './causal-order.ts';
import type { CommitEdge } from './commit-order.ts';
import type { Step, Visibility, VisibilityOf } from './cycle-evidence.ts';
import type { ExplanationBuilder } from './explanation-builder.ts';
import type { Recorded } from './recorded.ts';
import { isEarlierInSession } from './sessions.ts';

/** Read committed: the reader had already read from it. */
export const bySomeReadBefore: VisibilityOf = ({ reader, before }, builder) => {
  const read = builder.readFrom({ reader, writer: before });
  return { clause: `had read ${builder.readText(read)} from ${builder.name(before)} before`, steps: [] };
};

/** Read atomic: the reader read from it or follows it in session order. */
export const byReadOrSession: VisibilityOf = ({ reader, before }, builder) => {
  const read = builder.readFrom({ reader, writer: before });
  if (read !== NONE)
    return { clause: `read ${builder.readText(read)} from ${builder.name(before)}`, steps: [] };
  builder.usesSessions = true;
  return { clause: `follows ${builder.name(before)} in its session`, steps: [] };
};

/** Causal: a shortest path of session-order and reads-from edges. */
export function byCausality(recorded: Recorded, { rank }: CausalOrder): VisibilityOf {
  return ({ reader, before }, builder) =>
    visibilityAlong(
      shortestWay({ recorded, rank }, { from: before, to: reader }),
      { reader, before },
      builder,
    );
}

/** The visibility established by a path from `before` to `reader`. */
export function visibilityAlong(
  steps: readonly Step[],
  { reader, before }: Pick<CommitEdge, 'reader' | 'before'>,
  builder: ExplanationBuilder,
): Visibility {
  const isDirect = steps.length === 1 && steps[0]!.type !== 'co';
  if (isDirect) return byReadOrSession({ reader, before, after: NONE, read: NONE }, builder);
  return { clause: `comes after ${builder.name(before)}`, steps };
}

export interface Ways {
  readonly recorded: Recorded;
  /** Ranks in causal order, used to skip transactions before the start. If omitted, nothing is skipped. */
  readonly rank?: Int32Array;
  /** Additional steps that lead to a transaction. */
  readonly into?: (txn: number) => readonly Step[];
}

/** Breadth-first search backwards from the end, because transactions store their dependencies. */
export function shortestWay(
  { recorded, rank, into = () => [] }: Ways,
  { from, to }: { readonly from: number; readonly to: number },
): Step[] {
  const { sessions, seen } = recorded;
  const next = new Map<number, Step>();
  let level = [to];
  let further: number[] = [];
  const reach = (step: Step) => {
    const isOutside = step.from < 0 || (rank !== undefined && rank[step.from]! < rank[from]!);
    if (isOutside || next.has(step.from)) return;
    next.set(step.from, step);
    further.push(step.from);
  };
  for (; level.length > 0 && !next.has(from); level = further) {
    further = [];
    for (const txn of level) {
      // Any distance along a session counts as one step.
      const isFollower = isEarlierInSession(sessions, { before: from, after: txn });
      reach({ type: 'so', from: isFollower ? from : sessions.before[txn]!, to: txn });
      for (let read = seen.readsAt[txn]!; read < seen.readsAt[txn + 1]!; read++) {
        reach({ type: 'wr', from: seen.from[read]!, to: txn });
      }
      for (const step of into(txn)) reach(step);
    }
  }
  const way: Step[] = [];
  for (let step = next.get(from); step !== undefined; step = step.to === to ? undefined : next.get(step.to))
    way.push(step);
  return way;
}

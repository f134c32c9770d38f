/**
 * Explains a cycle of session order, reads-from and commit order. A commit-order edge depends on what is
 * visible to its reader, so each such edge is justified before it is used.
 */

import type { Anomaly, AnomalyEdge, History, Mismatch } from '../../../src/index.ts';
import { formatValue } from '../findings.ts';
import { misordered } from '../mismatch.ts';
import { cycleMessage } from '../wording.ts';
import { CAUSAL_TYPES, causalMessage, type StaleRead } from './causal-message.ts';
import type { CommitEdge } from './commit-order.ts';
import { ExplanationBuilder } from './explanation-builder.ts';
import { modelsRuledOutBy } from './models.ts';
import { INITIAL } from './observations.ts';
import type { Recorded } from './recorded.ts';
import { keyText } from './versions.ts';

/** A session-order, reads-from or commit-order edge. */
export interface Step {
  readonly type: 'so' | 'wr' | 'co';
  readonly from: number;
  readonly to: number;
  /** For a `co` step: the constraint that requires it. */
  readonly edge?: CommitEdge;
}

/** Why the transaction that must commit first is visible to the reader of a commit-order edge. */
export interface Visibility {
  /** A clause about the reader, e.g. `had read y = 2 from T1 before`. */
  readonly clause: string;
  /** Steps that it depends on, none of which depends on it. */
  readonly steps: readonly Step[];
}

export type VisibilityOf = (edge: CommitEdge, builder: ExplanationBuilder) => Visibility;

export interface CycleInput {
  readonly history: History;
  readonly recorded: Recorded;
  readonly type: string;
  readonly steps: readonly Step[];
  readonly visibilityOf: VisibilityOf;
}

class CycleExplainer {
  readonly builder: ExplanationBuilder;
  readonly #visibilityOf: VisibilityOf;
  /** The commit-order edges described, in machine-readable form. */
  readonly commitOrder: object[] = [];
  readonly staleReads = new Map<CommitEdge, StaleRead>();

  constructor({
    history,
    recorded,
    visibilityOf,
  }: Pick<CycleInput, 'history' | 'recorded' | 'visibilityOf'>) {
    this.builder = new ExplanationBuilder(history, recorded);
    this.#visibilityOf = visibilityOf;
  }

  /** Describes the evidence for a step, emitting its premises first. */
  clause({ type, from, to, edge }: Step): string {
    const { builder } = this;
    if (type === 'so') return builder.sessionClause({ before: from, after: to });
    if (type === 'wr') return builder.readClause({ reader: to, writer: from });
    return this.forced(edge!);
  }

  forced(edge: CommitEdge): string {
    const { builder } = this;
    const { before, after, reader, read } = edge;
    const [readerName, beforeName] = [builder.name(reader), builder.name(before)];
    const { clause, steps } = this.#visibilityOf(edge, builder);
    for (const step of steps) this.say(step);
    this.staleReads.set(edge, { edge, path: steps });
    this.commitOrder.push({
      before: builder.op(before),
      after: after === INITIAL ? null : builder.op(after),
      reader: builder.op(reader),
      key: builder.keyOfRead(read),
    });
    const what = builder.readText(read);
    const source = after === INITIAL ? ', the initial state,' : ` from ${builder.name(after)}`;
    const too = after === INITIAL ? '' : ' too';
    return `${readerName} read ${what}${source} although it ${clause}, and ${beforeName} wrote ${keyText(builder.keyOfRead(read))}${too}`;
  }

  say(step: Step): void {
    const clause = this.clause(step);
    this.builder.say(
      sentence(`${clause}: ${this.builder.name(step.from)} came before ${this.builder.name(step.to)}`),
    );
  }
}

function sentence(text: string): string {
  return `${text.slice(0, 1).toUpperCase()}${text.slice(1)}.`;
}

export function cycleAnomaly(input: CycleInput): Omit<Anomaly, 'type'> {
  const explainer = new CycleExplainer(input);
  const { builder } = explainer;
  const steps = rotated(input.steps);
  for (const { from } of steps) builder.name(from);
  const clauses: string[] = [];
  const edges = steps.map((step): AnomalyEdge => {
    const clause = explainer.clause(step);
    clauses.push(clause);
    const why = sentence(`${clause}: ${builder.name(step.from)} came before ${builder.name(step.to)}`);
    builder.say(why);
    const key = step.edge === undefined ? {} : { key: builder.keyOfRead(step.edge.read) };
    return { from: builder.op(step.from), to: builder.op(step.to), type: step.type, why, ...key };
  });
  builder.say('So each transaction precedes itself: a contradiction.');
  const reads = steps.flatMap(({ edge }) => (edge === undefined ? [] : explainer.staleReads.get(edge)!));
  const isCausal = CAUSAL_TYPES.includes(input.type) && reads.length > 0;
  return builder.anomaly({
    type: input.type,
    message: isCausal ? causalMessage(builder, reads) : cycleMessage(clauses),
    mismatch: cycleMismatch(builder, steps.at(-1)!),
    rulesOut: modelsRuledOutBy(input.type, builder.usesSessions),
    edges,
    ...(explainer.commitOrder.length === 0 ? {} : { detail: { commitOrder: explainer.commitOrder } }),
  });
}

/** Takes the step that closes the cycle. The other steps put its transactions in the opposite order. */
function cycleMismatch(builder: ExplanationBuilder, { from, to, edge }: Step): Mismatch {
  if (edge !== undefined) return staleMismatch(builder, edge);
  const both = `${builder.describe(to)}, and ${builder.describe(from)}`;
  const subject = `the order of ${both}, given the rest of the cycle`;
  return misordered(subject, builder.name(to), builder.name(from));
}

function staleMismatch(builder: ExplanationBuilder, { before, reader, read }: CommitEdge): Mismatch {
  const { txns, seen } = builder.recorded;
  const visible = formatValue(txns.versions.valueOf(builder.writtenVersion(before, read)));
  return builder.wrongRead(reader, seen.reads[read]!, `${visible} or a later value`);
}

/** A transaction read the initial state although a write of the key was visible to it. */
export function initialReadAnomaly(
  { type, ...input }: Omit<CycleInput, 'steps'>,
  edge: CommitEdge,
): Omit<Anomaly, 'type'> {
  const explainer = new CycleExplainer(input);
  const { builder } = explainer;
  builder.name(edge.before);
  const message = explainer.forced(edge);
  builder.say(
    sentence(`${message}: ${builder.name(edge.before)} came before the initial state, which nothing can`),
  );
  return builder.anomaly({
    type,
    message: CAUSAL_TYPES.includes(type)
      ? causalMessage(builder, [explainer.staleReads.get(edge)!])
      : message,
    mismatch: staleMismatch(builder, edge),
    rulesOut: modelsRuledOutBy(type, builder.usesSessions),
    key: builder.keyOfRead(edge.read),
    detail: { commitOrder: explainer.commitOrder },
  });
}

/**
 * Rotates the cycle to end with a commit-order edge, the most informative, or else to start at the earliest
 * transaction.
 */
function rotated(steps: readonly Step[]): readonly Step[] {
  const last = steps.findLastIndex(({ type }) => type === 'co');
  const earliest = steps.reduce((best, { from }, i) => (from < steps[best]!.from ? i : best), 0);
  const start = last >= 0 ? (last + 1) % steps.length : earliest;
  return [...steps.slice(start), ...steps.slice(0, start)];
}

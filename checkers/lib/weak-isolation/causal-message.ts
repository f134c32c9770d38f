/** The message of a causal anomaly. It names processes and values, and leaves the proof to the steps. */
import { NONE } from '../../../src/index.ts';
import { counted, fitting } from '../wording.ts';
import type { CommitEdge } from './commit-order.ts';
import type { ExplanationBuilder } from './explanation-builder.ts';

/** A read of one value although another write of its key was visible. */
export interface StaleRead {
  readonly edge: CommitEdge;
  /** The path from that write to the reader; empty if it is a single step. */
  readonly path: readonly { readonly type: string; readonly from: number; readonly to: number }[];
}

export const CAUSAL_TYPES: readonly string[] = ['causal-violation', 'conflict-cycle', 'happens-before-cycle'];

/** Takes the reads that force the commit-order edges of a cycle. */
export function causalMessage(builder: ExplanationBuilder, reads: readonly StaleRead[]): string {
  const [first] = reads;
  if (reads.length === 1) return clauseOf(builder, first!, { old: 'the old value ', newer: 'the newer ' });
  const clauses = reads.map((read) => clauseOf(builder, read, { old: '', newer: '' }));
  const contradiction = 'no order of the writes explains';
  return fitting(
    `${contradiction} these reads: ${clauses.join('; and ')}`,
    `${clauses[0]}, and ${contradiction} this together with ${counted(reads.length - 1, 'other read')}`,
  );
}

function clauseOf(
  builder: ExplanationBuilder,
  { edge, path }: StaleRead,
  { old, newer }: { readonly old: string; readonly newer: string },
): string {
  const { before, reader, read } = edge;
  const stale = `process ${builder.process(reader)} read ${old}${builder.readText(read)}`;
  const written = builder.writeText(before, read);
  if (path.some(({ type }) => type === 'co'))
    return `${stale}, although its other reads imply that ${newer}${written} had been written`;
  const link = path.length === 0 ? { from: before, to: reader } : path.findLast(({ type }) => type === 'wr');
  const seen = link === undefined ? NONE : builder.readFrom({ reader: link.to, writer: link.from });
  if (seen === NONE) return `${stale} after it had written ${newer}${written} itself`;
  const when = link!.to === reader ? ', although it also read' : ' after it had read';
  const text = builder.readText(seen);
  if (text === written) return `${stale}${when} ${newer}${written}`;
  const relation = link!.from === before ? 'was written together with' : 'depends on';
  return `${stale}${when} ${text}, which ${relation} ${newer}${written}`;
}

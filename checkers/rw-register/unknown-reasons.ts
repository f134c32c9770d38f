/** Reasons for an unknown verdict on a history with no anomalies. */

import type { DependencyGraph } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { keyText, wordText } from '../lib/transactions/txn-text.ts';
import { counted } from '../lib/wording.ts';
import type { Registers } from './registers.ts';

/** Statistics of the graph that includes every version order. */
export interface Graphed {
  readonly graph: DependencyGraph;
  readonly componentCount: number;
  readonly largest: number;
}

/** Returns messages without a trailing period. */
export function unknownReasonsOf(registers: Registers, { graph }: Graphed): string[] {
  const unknownReasons: string[] = [];
  const ambiguity = ambiguityOf(registers);
  if (ambiguity !== undefined) unknownReasons.push(ambiguity);
  if (!graph.types.some((type) => type === EDGE.wr || type === EDGE.rw)) {
    unknownReasons.push(
      'no read depends on the final write of another transaction, so no cycle could be tested',
    );
  }
  return unknownReasons;
}

function ambiguityOf({ table, writes: { ambiguous } }: Registers): string | undefined {
  const [first] = ambiguous.values();
  if (first === undefined) return undefined;
  const [one, other] = first.rows.map((row) => table.invoke[row]!);
  const more = ambiguous.size > 1 ? `, and ${counted(ambiguous.size - 1, 'other key')} likewise` : '';
  const value = wordText(table, first.word);
  return `${keyText(table, first.key)} is not checked because operations ${one} and ${other} both wrote ${value} to it${more}`;
}

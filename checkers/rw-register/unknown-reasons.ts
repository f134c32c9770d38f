/** Reasons for an unknown verdict on a history with no anomalies. */

import type { DependencyGraph } from '../lib/transactions/dependency-graph.ts';
import { keyText, wordText } from '../lib/transactions/txn-text.ts';
import { counted } from '../lib/wording.ts';
import type { Registers } from './registers.ts';

/** Statistics of the graph that includes every version order. */
export interface Graphed {
  readonly graph: DependencyGraph;
  readonly componentCount: number;
  readonly largest: number;
}

/** Returns a message without a trailing period. */
export function ambiguityOf({ table, writes: { ambiguous } }: Registers): string | undefined {
  const [first] = ambiguous.values();
  if (first === undefined) return undefined;
  const [one, other] = first.rows.map((row) => table.invoke[row]!);
  const more = ambiguous.size > 1 ? `, and ${counted(ambiguous.size - 1, 'other key')} likewise` : '';
  const value = wordText(table, first.word);
  return `${keyText(table, first.key)} is not checked because operations ${one} and ${other} both wrote ${value} to it${more}`;
}

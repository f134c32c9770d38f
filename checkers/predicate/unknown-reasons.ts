/** Reasons for an unknown verdict on a history with no anomalies. */

import { keyText, wordText } from '../lib/transactions/txn-text.ts';
import { counted } from '../lib/wording.ts';
import type { Predicates } from './predicates.ts';

/** Statistics of the dependency graph. */
export interface Graphed {
  readonly nodes: number;
  readonly edges: number;
  /** Edges inferred from values. */
  readonly dataEdges: number;
  readonly componentCount: number;
  /** Number of transactions in the largest component. */
  readonly largest: number;
}

/** Returns a message without a trailing period. */
export function ambiguityOf({ table, records: { ambiguous } }: Predicates): string | undefined {
  const [first] = ambiguous.values();
  if (first === undefined) return undefined;
  const [one, other] = first.txns.map((txn) => table.invoke[txn]!);
  const who = one === other ? `operation ${one} inserted` : `operations ${one} and ${other} both inserted`;
  const twice = one === other ? ' twice' : '';
  const more = ambiguous.size > 1 ? `, and ${counted(ambiguous.size - 1, 'other key')} likewise` : '';
  return `${keyText(table, first.key)} is not checked because ${who} ${wordText(table, first.word)} into it${twice}${more}`;
}

/** Reasons for an unknown verdict on a history with no anomalies. */

import type { Cycles } from '../lib/transactions/cycles.ts';
import { keyText, wordText } from '../lib/transactions/txn-text.ts';
import { counted } from '../lib/wording.ts';
import type { Lists } from './lists.ts';

/** Statistics of the dependency graph. */
export interface Graphed {
  readonly nodes: number;
  readonly edges: number;
  /** Edges inferred from values. */
  readonly dataEdges: number;
  readonly cycles: Cycles;
}

/** Returns a message without a trailing period. */
export function ambiguityOf({ table, appends: { ambiguous } }: Lists): string | undefined {
  const [first] = ambiguous.values();
  if (first === undefined) return undefined;
  const [one, other] = first.rows.map((row) => table.invoke[row]!);
  const who = one === other ? `operation ${one} appended` : `operations ${one} and ${other} both appended`;
  const twice = one === other ? ' twice' : '';
  const more = ambiguous.size > 1 ? `, and ${counted(ambiguous.size - 1, 'other key')} likewise` : '';
  return `${keyText(table, first.key)} is not checked because ${who} ${wordText(table, first.word)} to it${twice}${more}`;
}

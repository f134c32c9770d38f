/**
 * Anomalies visible in individual reads: aborted reads (G1a), intermediate reads (G1b), and values that were
 * never written.
 */
import { type History, LENGTH_INT, NONE, TYPE } from '../../src/index.ts';
import { NOT_ABORTED, NOT_INTERMEDIATE, WRITTEN, wrongValue } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import type { Findings } from '../lib/transactions/findings.ts';
import { keyText, labelsOf, microValue, microValueText, readSubject } from '../lib/transactions/txn-text.ts';
import type { Registers } from './registers.ts';
import { codesOf } from './shape.ts';

export interface Search {
  readonly history: History;
  readonly registers: Registers;
  readonly findings: Findings;
}

type BadRead = 'G1a' | 'G1b' | 'garbage-read';

interface Read {
  readonly row: number;
  readonly micro: number;
  /** The row that wrote the value; `NONE` if it was never written. */
  readonly writer: number;
}

export function findBadReads(search: Search): void {
  const { table, writes } = search.registers;
  const { read: code } = codesOf(table);
  for (let row = 0; row < table.rowCount; row++) {
    if (table.outcome[row] !== TYPE.ok) continue;
    for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
      const key = table.key[micro]!;
      if (table.f[micro] !== code || table.length[micro] !== LENGTH_INT || writes.ambiguous.has(key))
        continue;
      const slot = writes.slots.find(key, table.words[table.at[micro]!]!);
      const read = { row, micro, writer: slot === NONE ? NONE : writes.writer[slot]! };
      const type = severity(search.registers, read, slot);
      if (type !== undefined) report(search, type, read);
    }
  }
}

function severity({ table, writes }: Registers, { row, writer }: Read, slot: number): BadRead | undefined {
  if (writer === NONE) return 'garbage-read';
  if (table.outcome[writer] === TYPE.fail) return 'G1a';
  return writes.isIntermediate[slot] === 1 && writer !== row ? 'G1b' : undefined;
}

function report({ history, registers, findings }: Search, type: BadRead, { row, micro, writer }: Read): void {
  const { table } = registers;
  findings.add(type, () => {
    const key = table.key[micro]!;
    const { rows, names } = labelsOf(writer === NONE ? [row] : [row, writer]);
    const value = microValueText(table, micro);
    const why: Readonly<Record<BadRead, string>> = {
      G1a: `but ${value} was written by ${names[1]}, which failed`,
      G1b: `but ${names[1]} wrote ${value} and then another value to it: T1 saw an intermediate state`,
      'garbage-read': 'but that value was never written to it',
    };
    const message = `T1 read ${value} of ${keyText(table, key)}, ${why[type]}`;
    const expected = { G1a: NOT_ABORTED, G1b: NOT_INTERMEDIATE, 'garbage-read': WRITTEN }[type];
    const mismatch = wrongValue(readSubject(history, table, micro), expected, microValue(table, micro));
    return txnAnomaly({ history, table, type, mismatch, rows, message, argument: [`${message}.`], key });
  });
}

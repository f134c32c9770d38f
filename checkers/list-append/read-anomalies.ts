/**
 * Anomalies visible in individual reads: intermediate reads (G1b) and incompatible orders. Invalid elements
 * are reported by `bad-elements.ts`.
 */
import { type History, NONE } from '../../src/index.ts';
import { valueSide, wrongValue } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import type { Findings } from '../lib/transactions/findings.ts';
import { rowOf, type TxnTable } from '../lib/transactions/txn-table.ts';
import {
  keyText,
  labelsOf,
  microValue,
  microValueText,
  readSubject,
  wordText,
} from '../lib/transactions/txn-text.ts';
import type { Appends } from './appends.ts';
import type { Lists } from './lists.ts';

export interface Search {
  readonly history: History;
  readonly lists: Lists;
  readonly findings: Findings;
}

/** Reports, per key, the first read that is not a prefix of the longest read. */
export function findIncompatible({ history, lists, findings }: Search): void {
  const { table, versions } = lists;
  const type = 'incompatible-order';
  const reported = new Set<number>();
  for (const micro of versions.incompatible) {
    const key = table.key[micro]!;
    if (reported.has(key)) continue;
    reported.add(key);
    findings.add(type, () => {
      const other = versions.longest[key]!;
      const { rows, names } = labelsOf([rowOf(table, micro), rowOf(table, other)]);
      const wordAt = (read: number, i: number) => table.words[table.at[read]! + i]!;
      let position = 0;
      while (position < table.length[micro]! && wordAt(micro, position) === wordAt(other, position))
        position++;
      const [one, another] = [micro, other].map((read) => wordText(table, wordAt(read, position)));
      const message =
        `two reads of the append-only list of ${keyText(table, key)} disagree at position ${position + 1}: ` +
        `${names[0]} read ${one} there, and ${names[1]} read ${another}`;
      const both =
        `${names[0]} read ${microValueText(table, micro)} of ${keyText(table, key)}, and ${names[1]} read ` +
        `${microValueText(table, other)}: neither list is a prefix of the other`;
      const argument = [
        `${both}.`,
        'Lists only grow, so of any two states of a key, one is a prefix of the other.',
      ];
      const rival = `op ${table.invoke[rowOf(table, other)]}`;
      const mismatch = wrongValue(
        `position ${position + 1} of ${readSubject(history, table, micro)}, which must agree with ${rival}`,
        valueSide(table.valueOf(wordAt(other, position))),
        table.valueOf(wordAt(micro, position)),
      );
      return txnAnomaly({ history, table, type, mismatch, rows, message, argument, key });
    });
  }
}

/** G1b: a read ends with an element whose writer later appended another element to the same key. */
export function findIntermediate(search: Search): void {
  const { appends, versions } = search.lists;
  if (!appends.isIntermediate.includes(1)) return;
  const { seen, strays } = versions;
  for (let micro = 0; micro < seen.length; micro++) {
    if (seen[micro] !== NONE && isHalfDone(search.lists, micro)) reportIntermediate(search, micro);
  }
  for (const micro of [...strays.values()].flat()) {
    if (isHalfDone(search.lists, micro)) reportIntermediate(search, micro);
  }
}

/** True if the writer of the last element read went on to append more to the key. */
function isHalfDone({ table, appends, versions }: Lists, micro: number): boolean {
  if (table.length[micro]! <= 0) return false;
  const key = table.key[micro]!;
  // For a regular key, the version identifies the element without inspecting the list.
  const isRegular = versions.isIrregular[key] === 0 && versions.incompatible.length === 0;
  const slot = isRegular ? versions.chain[versions.seen[micro]! - key - 1]! : lastSlot(table, appends, micro);
  if (slot === NONE || appends.isIntermediate[slot] === 0) return false;
  return appends.writer[slot] !== rowOf(table, micro);
}

function reportIntermediate({ history, lists, findings }: Search, micro: number): void {
  const { table, appends } = lists;
  const type = 'G1b';
  findings.add(type, () => {
    const key = table.key[micro]!;
    const word = table.words[table.at[micro]! + table.length[micro]! - 1]!;
    const rows = [rowOf(table, micro), appends.writer[lastSlot(table, appends, micro)]!];
    const message =
      `T1 read ${microValueText(table, micro)} of ${keyText(table, key)}, which ends with ` +
      `${wordText(table, word)}: T2 appended that, and then more to the key`;
    const argument = [`${message}.`, 'So T1 saw an intermediate state of T2.'];
    const mismatch = wrongValue(
      readSubject(history, table, micro),
      `a list that does not end with ${wordText(table, word)}`,
      microValue(table, micro),
    );
    return txnAnomaly({ history, table, type, mismatch, rows, message, argument, key });
  });
}

function lastSlot(table: TxnTable, appends: Appends, micro: number): number {
  return appends.slots.find(table.key[micro]!, table.words[table.at[micro]! + table.length[micro]! - 1]!);
}

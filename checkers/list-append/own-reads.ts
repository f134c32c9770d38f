/**
 * Checks a transaction's reads against its own operations. *Internal*: a read must return the previously read
 * list, if any, and end with the transaction's own appends since (axiom INT of Cerone, Bernardi and Gotsman,
 * CONCUR 2015). *Future read*: it must not contain an element that the transaction appends later.
 * `prefilter.ts` selects the transactions to examine.
 */
import { NONE } from '../../src/index.ts';
import { describeOp } from '../lib/describe-op.ts';
import { surplus, valueSide, wrongValue } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import {
  keyText,
  listText,
  microValue,
  microValueText,
  readSubject,
  wordText,
} from '../lib/transactions/txn-text.ts';
import type { Lists } from './lists.ts';
import { Prefilter } from './prefilter.ts';
import type { Search } from './read-anomalies.ts';

/** What a transaction knows about a key: the whole list, or only a suffix. */
interface Known {
  readonly isWhole: boolean;
  readonly words: readonly number[];
}

export function findOwnReadAnomalies(search: Search): void {
  const prefilter = new Prefilter(search.lists);
  const { rowCount, comesBack } = search.lists.table;
  for (let row = 0; row < rowCount; row++) {
    if (comesBack[row] === 0 || !prefilter.isSuspect(row)) continue;
    findInternal(search, row);
    findFutureRead(search, row);
  }
}

function wordsOf({ table }: Lists, micro: number): number[] {
  return Array.from(
    table.words.subarray(table.at[micro]!, table.at[micro]! + Math.max(0, table.length[micro]!)),
  );
}

function fits({ isWhole, words }: Known, seen: readonly number[]): boolean {
  if (isWhole && seen.length !== words.length) return false;
  const start = seen.length - words.length;
  return start >= 0 && words.every((word, i) => seen[start + i] === word);
}

/** Finds the transaction's first read that contradicts its earlier micro-operations. */
function findInternal({ history, lists, findings }: Search, row: number): void {
  const { table, appends } = lists;
  const type = 'internal';
  const known = new Map<number, Known>();
  for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
    const key = table.key[micro]!;
    if (appends.ambiguous.has(key)) continue;
    const before = known.get(key);
    if (appends.slotOf[micro] !== NONE) {
      const { isWhole = false, words = [] } = before ?? {};
      known.set(key, { isWhole, words: [...words, table.words[table.at[micro]!]!] });
      continue;
    }
    const seen = wordsOf(lists, micro);
    if (before === undefined || fits(before, seen)) {
      known.set(key, { isWhole: true, words: seen });
      continue;
    }
    findings.add(type, () => {
      const expected = `${before.isWhole ? '' : 'a list that ends with '}${listText(table, before.words)}`;
      const message =
        `T1 read ${microValueText(table, micro)} of ${keyText(table, key)}, and its own earlier reads and ` +
        `appends require ${expected}`;
      const mismatch = wrongValue(
        readSubject(history, table, micro),
        before.isWhole ? valueSide(before.words.map((word) => table.valueOf(word))) : expected,
        microValue(table, micro),
      );
      return txnAnomaly({
        history,
        table,
        type,
        mismatch,
        rows: [row],
        message,
        argument: [`${message}.`],
        key,
      });
    });
    return;
  }
}

function findFutureRead({ history, lists, findings }: Search, row: number): void {
  const { table, appends } = lists;
  const type = 'future-read';
  const seen = new Map<number, Set<number>>();
  for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
    const key = table.key[micro]!;
    if (appends.ambiguous.has(key)) continue;
    const words = seen.get(key) ?? new Set();
    seen.set(key, words);
    if (appends.slotOf[micro] === NONE) for (const word of wordsOf(lists, micro)) words.add(word);
    else if (words.has(table.words[table.at[micro]!]!)) {
      const element = wordText(table, table.words[table.at[micro]!]!);
      findings.add(type, () => {
        const message = `T1 read ${element} of ${keyText(table, key)} before it appended ${element} itself`;
        const mismatch = surplus(
          `a read of ${keyText(table, key)} before the append in ${describeOp(history, table.invoke[row]!)}`,
          [microValue(table, micro)],
        );
        return txnAnomaly({
          history,
          table,
          type,
          mismatch,
          rows: [row],
          message,
          argument: [`${message}.`],
          key,
        });
      });
      return;
    }
  }
}

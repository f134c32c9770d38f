/** Finds a read that shows an element at its position, and excerpts the elements around it. */
import { NONE } from '../../src/index.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { rowOf } from '../lib/transactions/txn-table.ts';
import { microValueText, wordText } from '../lib/transactions/txn-text.ts';
import type { Lists } from './lists.ts';

/** Longer lists are truncated. */
const WHOLE_MAX = 8;
/** Elements shown on each side of the element of interest. */
const AROUND = 2;

/** The element that a micro-operation appended. */
export function elementText(table: TxnTable, append: number): string {
  return wordText(table, table.words[table.at[append]!]!);
}

export class Observations {
  readonly #lists: Lists;

  constructor(lists: Lists) {
    this.#lists = lists;
  }

  /** A read by one of these transactions if there is one, otherwise the key's longest read. */
  find(append: number, rows: readonly number[]): { readonly micro: number; readonly row: number } {
    const { table, versions } = this.#lists;
    const key = table.key[append]!;
    for (const row of versions.isIrregular[key] === 1 ? [] : rows) {
      for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
        if (table.key[micro] === key && this.#has(micro, append)) return { micro, row };
      }
    }
    const micro = versions.longest[key]!;
    return { micro, row: rowOf(table, micro) };
  }

  #has(read: number, append: number): boolean {
    const { table, appends, versions } = this.#lists;
    if (versions.seen[read] === NONE || versions.incompatible.includes(read)) return false;
    const key = table.key[read]!;
    const length = versions.seen[read]! - versions.chainStart[key]! - key;
    return versions.position[appends.slotOf[append]!]! < length;
  }

  /** The list that was read, trimmed to the neighbourhood of the appended element: `[… 3 4 5 …]`. */
  excerpt(read: number, append: number): string {
    const { table } = this.#lists;
    const words = table.words.subarray(table.at[read]!, table.at[read]! + table.length[read]!);
    if (words.length <= WHOLE_MAX) return microValueText(table, read);
    const at = words.indexOf(table.words[table.at[append]!]!);
    const start = Math.max(0, at - AROUND);
    const end = Math.min(words.length, at + AROUND + 1);
    const texts = Array.from(words.subarray(start, end), (word) => wordText(table, word));
    return `[${start > 0 ? '… ' : ''}${texts.join(' ')}${end < words.length ? ' …' : ''}]`;
  }
}

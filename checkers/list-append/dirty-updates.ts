/**
 * Dirty updates: in the longest read, an element of a failed transaction is followed by an element of a
 * committed one, with only indeterminate elements in between. The committed transaction built on aborted
 * state.
 */
import { NONE, TYPE } from '../../src/index.ts';
import { surplus } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import { rowOf } from '../lib/transactions/txn-table.ts';
import { keyText, labelsOf, microValueText, readSubject, wordText } from '../lib/transactions/txn-text.ts';
import type { Search } from './read-anomalies.ts';

interface Element {
  readonly word: number;
  readonly writer: number;
}

interface DirtyUpdate {
  /** The longest read. */
  readonly micro: number;
  readonly failed: Element;
  readonly over: Element;
}

export function findDirtyUpdates(search: Search): void {
  const { table, versions, appends } = search.lists;
  for (let key = 0; key < table.keyCount; key++) {
    if (versions.isIrregular[key] === 0) continue;
    const micro = versions.longest[key]!;
    /** An element of a failed transaction that no committed element has followed yet. */
    let failed: Element | undefined;
    for (let i = table.at[micro]!; i < table.at[micro]! + table.length[micro]!; i++) {
      const slot = appends.slots.find(key, table.words[i]!);
      const writer = slot === NONE ? NONE : appends.writer[slot]!;
      if (writer === NONE) continue;
      const element = { word: table.words[i]!, writer };
      if (table.outcome[writer] === TYPE.fail) failed = element;
      else if (table.outcome[writer] === TYPE.ok) {
        if (failed !== undefined) report(search, { micro, failed, over: element });
        failed = undefined;
      }
    }
  }
}

function report({ history, lists, findings }: Search, { micro, failed, over }: DirtyUpdate): void {
  const { table } = lists;
  const type = 'dirty-update';
  findings.add(type, () => {
    const key = table.key[micro]!;
    const { rows, names } = labelsOf([failed.writer, over.writer, rowOf(table, micro)]);
    const message =
      `T1 failed, and yet T2 appended ${wordText(table, over.word)} to ${keyText(table, key)} on top of ` +
      `its ${wordText(table, failed.word)}: ${names[2]} read ${microValueText(table, micro)}`;
    const argument = [`${message}.`, 'The writes of an aborted transaction must not be visible.'];
    const mismatch = surplus(
      readSubject(history, table, micro),
      [table.valueOf(failed.word)],
      table.length[micro],
    );
    return txnAnomaly({ history, table, type, mismatch, rows, message, argument, key });
  });
}

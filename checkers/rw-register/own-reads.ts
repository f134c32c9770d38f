/**
 * Checks a transaction's reads against its own operations. *Internal*: a read must return the value that the
 * transaction last wrote or read (axiom INT of Cerone, Bernardi and Gotsman, CONCUR 2015). *Future read*: it
 * must not return a value that the transaction writes only later.
 */
import { LENGTH_NULL, NONE, TYPE } from '../../src/index.ts';
import { valueSide, WRITTEN, wrongValue } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import { keyText, microValue, microValueText, readSubject } from '../lib/transactions/txn-text.ts';
import type { Search } from './read-anomalies.ts';
import { codesOf } from './shape.ts';

export function findOwnReadAnomalies(search: Search): void {
  const { table, writes } = search.registers;
  const { read } = codesOf(table);
  /** By key: the last row that accessed it, and that row's last access. */
  const lastRow = new Int32Array(table.keyCount).fill(NONE);
  const lastMicro = new Int32Array(table.keyCount);
  for (let row = 0; row < table.rowCount; row++) {
    if (table.outcome[row] !== TYPE.ok) continue;
    let isContradicted = false;
    for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
      const key = table.key[micro]!;
      if (writes.ambiguous.has(key)) continue;
      if (table.f[micro] === read) {
        const before = lastRow[key] === row ? lastMicro[key]! : NONE;
        if (isOwnLater(search, { row, micro })) reportFuture(search, { row, micro });
        else if (!isContradicted && before !== NONE && !isSame(search, before, micro)) {
          isContradicted = true;
          reportInternal(search, { row, micro, before });
        }
      }
      lastRow[key] = row;
      lastMicro[key] = micro;
    }
  }
}

interface MicroOpRef {
  readonly row: number;
  readonly micro: number;
}

function isSame({ registers: { table } }: Search, a: number, b: number): boolean {
  const { length, words, at } = table;
  if (length[a] !== length[b]) return false;
  return length[a] === LENGTH_NULL || words[at[a]!] === words[at[b]!];
}

/** True if the transaction itself writes the value read here, and only after the read. */
function isOwnLater(search: Search, { row, micro }: MicroOpRef): boolean {
  const { table, writes } = search.registers;
  if (table.length[micro] === LENGTH_NULL) return false;
  const slot = writes.slots.find(table.key[micro]!, table.words[table.at[micro]!]!);
  if (slot === NONE || writes.writer[slot] !== row) return false;
  for (let other = table.first[row]!; other < micro; other++) {
    const isWrite = table.f[other] !== table.f[micro] && table.key[other] === table.key[micro];
    if (isWrite && isSame(search, other, micro)) return false;
  }
  return true;
}

function reportInternal(
  { history, registers: { table }, findings }: Search,
  { row, micro, before }: MicroOpRef & { readonly before: number },
): void {
  const type = 'internal';
  findings.add(type, () => {
    const key = table.key[micro]!;
    const did = table.f[before] === table.f[micro] ? 'read' : 'wrote';
    const message =
      `T1 read ${microValueText(table, micro)} of ${keyText(table, key)}, ` +
      `which it had ${did === 'read' ? 'read as' : 'written as'} ${microValueText(table, before)} just before`;
    const mismatch = wrongValue(
      readSubject(history, table, micro),
      valueSide(microValue(table, before)),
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
}

function reportFuture({ history, registers: { table }, findings }: Search, { row, micro }: MicroOpRef): void {
  const type = 'future-read';
  findings.add(type, () => {
    const key = table.key[micro]!;
    const value = microValueText(table, micro);
    const message = `T1 read ${value} of ${keyText(table, key)} before it wrote ${value} itself`;
    const mismatch = wrongValue(readSubject(history, table, micro), WRITTEN, microValue(table, micro));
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
}

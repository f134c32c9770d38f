/**
 * Lost updates: several committed transactions read the same state of a key and then appended to it. In any
 * order, all but one appended to a state they had not seen. This is phenomenon P4 of Berenson et al., "A
 * Critique of ANSI SQL Isolation Levels", SIGMOD 1995. It needs no version order, so it is detectable where
 * cycles are not.
 */
import { NONE, TYPE } from '../../src/index.ts';
import { lostUpdateMismatch, txnAnomaly } from '../lib/transactions/evidence.ts';
import { rowOf } from '../lib/transactions/txn-table.ts';
import { keyText, microValueText, wordText } from '../lib/transactions/txn-text.ts';
import type { Lists } from './lists.ts';
import type { Search } from './read-anomalies.ts';

/** The micro-operations of a transaction that read a key and then appended to it. */
interface Update {
  readonly read: number;
  readonly append: number;
}

/** Further transactions appear only in the anomaly's detail. */
const LISTED_MAX = 8;

type Visit = (read: number, append: number) => void;

export function findLostUpdates(search: Search): void {
  for (const updates of collisions(search.lists)) report(search, updates);
}

/** Groups of two or more updates of the same state. */
function collisions(lists: Lists): Iterable<readonly Update[]> {
  const { table, versions } = lists;
  const versionCount = versions.chainStart[table.keyCount]! + table.keyCount;
  const firstRead = new Int32Array(versionCount).fill(NONE);
  const firstAppend = new Int32Array(versionCount);
  const collided = new Map<number, Update[]>();
  const odd = new Map<string, Update[]>();
  const isIncompatible = new Set(versions.incompatible);
  eachUpdate(lists, (read, append) => {
    const key = table.key[read]!;
    // A version identifies a single state only if all reads are regular; otherwise compare the states.
    if (versions.isIrregular[key] === 1 || isIncompatible.has(read)) {
      const state = `${key}: ${table.words.subarray(table.at[read]!, table.at[read]! + table.length[read]!)}`;
      odd.set(state, [...(odd.get(state) ?? []), { read, append }]);
      return;
    }
    const version = versions.seen[read]!;
    if (firstRead[version] === NONE) {
      firstRead[version] = read;
      firstAppend[version] = append;
      return;
    }
    const known = collided.get(version) ?? [{ read: firstRead[version]!, append: firstAppend[version]! }];
    known.push({ read, append });
    collided.set(version, known);
  });
  return [...collided.values(), ...[...odd.values()].filter((updates) => updates.length > 1)];
}

/** Visits the first read and first append of each transaction and key, if the read precedes all appends. */
function eachUpdate({ table, appends }: Lists, visit: Visit): void {
  const { rowCount, first, key, outcome, keyCount, comesBack } = table;
  const lastRow = new Int32Array(keyCount).fill(NONE);
  /** By key: the transaction's first micro-operation on it; `NONE` once it has been handled. */
  const firstMicro = new Int32Array(keyCount);
  for (let row = 0; row < rowCount; row++) {
    if (comesBack[row] === 0 || outcome[row] !== TYPE.ok) continue;
    for (let micro = first[row]!; micro < first[row + 1]!; micro++) {
      const k = key[micro]!;
      const isAppend = appends.slotOf[micro] !== NONE;
      if (lastRow[k] !== row) {
        lastRow[k] = row;
        firstMicro[k] = isAppend ? NONE : micro;
      } else if (isAppend && firstMicro[k] !== NONE) {
        visit(firstMicro[k]!, micro);
        firstMicro[k] = NONE;
      }
    }
  }
}

function report({ history, lists, findings }: Search, updates: readonly Update[]): void {
  const { table } = lists;
  const type = 'lost-update';
  findings.add(type, () => {
    const [one, other] = updates as readonly [Update, Update];
    const key = table.key[one.read]!;
    const element = ({ append }: Update) => wordText(table, table.words[table.at[append]!]!);
    const message =
      `T1 and T2 both read ${microValueText(table, one.read)} of ${keyText(table, key)} and then appended to ` +
      `it, T1 ${element(one)} and T2 ${element(other)}: whichever came second had not seen the other's`;
    const all = updates.map(({ read }) => table.invoke[rowOf(table, read)]!);
    const more = all.slice(2, LISTED_MAX).join(', ');
    const argument = [
      `${message}.`,
      ...(more === '' ? [] : [`So did operations ${more}${all.length > LISTED_MAX ? ', …' : ''}.`]),
    ];
    const rows = [rowOf(table, one.read), rowOf(table, other.read)];
    const mismatch = lostUpdateMismatch(history, table, [one.read, other.read]);
    return txnAnomaly({ history, table, type, mismatch, rows, message, argument, key, detail: { ops: all } });
  });
}

/**
 * Finds records that a transaction must not see: inserted by a failed transaction (G1a), deleted again by the
 * inserting transaction (G1b), never inserted, or duplicated within a read. A successful delete also observes
 * its record, so two successful deletes saw and changed the same state (lost update).
 */
import { NONE, TYPE } from '../../src/index.ts';
import { describeOp } from '../lib/describe-op.ts';
import { repeated, surplus, wrongValue } from '../lib/mismatch.ts';
import { txnAnomaly } from '../lib/transactions/evidence.ts';
import { rowOf } from '../lib/transactions/txn-table.ts';
import { keyText, labelsOf, microValueText, readSubject, wordText } from '../lib/transactions/txn-text.ts';
import { lifeOf, type Search } from './predicates.ts';

type BadType = 'G1a' | 'G1b' | 'duplicate-elements' | 'garbage-read';

interface Bad {
  readonly type: BadType;
  readonly micro: number;
  readonly word: number;
}

export function findBadRecords(search: Search): void {
  const { observations } = search.predicates;
  for (const micro of observations.suspects) for (const bad of badInRead(search, micro)) report(search, bad);
  findBadDeletes(search);
  findIntermediate(search);
  findLostUpdates(search);
}

/** The anomaly of an observed record; undefined if there is none. */
function wrongWith(
  { predicates: { table, records } }: Search,
  key: number,
  word: number,
): BadType | undefined {
  const slot = records.slots.find(key, word);
  const writer = slot === NONE ? NONE : records.inserter[slot]!;
  if (writer === NONE) return 'garbage-read';
  return table.outcome[writer] === TYPE.fail ? 'G1a' : undefined;
}

/** The first invalid record of each type in the list. */
function badInRead(search: Search, micro: number): Iterable<Bad> {
  const { table } = search.predicates;
  const seen = new Set<number>();
  const bad = new Map<string, Bad>();
  for (let i = table.at[micro]!; i < table.at[micro]! + table.length[micro]!; i++) {
    const word = table.words[i]!;
    const type = wrongWith(search, table.key[micro]!, word);
    const types = [type, seen.has(word) ? ('duplicate-elements' as const) : undefined];
    for (const each of types) {
      if (each !== undefined && !bad.has(each)) bad.set(each, { type: each, micro, word });
    }
    seen.add(word);
  }
  return bad.values();
}

function findBadDeletes(search: Search): void {
  const { table, codes, records } = search.predicates;
  for (let txn = 0; txn < table.rowCount; txn++) {
    if (table.outcome[txn] !== TYPE.ok) continue;
    for (let micro = table.first[txn]!; micro < table.first[txn + 1]!; micro++) {
      if (table.f[micro] !== codes.remove || records.ambiguous.has(table.key[micro]!)) continue;
      const word = table.words[table.at[micro]!]!;
      const type = wrongWith(search, table.key[micro]!, word);
      if (type !== undefined) report(search, { type, micro, word });
    }
  }
}

function findIntermediate(search: Search): void {
  const { table, codes, records, observations } = search.predicates;
  if (!records.hasDeletes) return;
  for (let micro = 0; micro < table.f.length; micro++) {
    const slot = records.slotOf[micro]!;
    if (slot === NONE || records.insertAt[slot] !== micro || lifeOf(search.predicates, slot) !== 'passing')
      continue;
    const word = table.words[table.at[micro]!]!;
    const readers = observations.readers.subarray(
      observations.readersStart[slot]!,
      observations.readersStart[slot + 1]!,
    );
    for (const txn of new Set(readers)) {
      if (txn === records.inserter[slot]) continue;
      for (let read = table.first[txn]!; read < table.first[txn + 1]!; read++) {
        const isOf = table.f[read] === codes.read && table.key[read] === table.key[micro];
        const words = table.words.subarray(table.at[read]!, table.at[read]! + table.length[read]!);
        if (isOf && words.includes(word)) report(search, { type: 'G1b', micro: read, word });
      }
    }
  }
}

function report({ history, predicates, findings }: Search, { type, micro, word }: Bad): void {
  findings.add(type, () => {
    const { table, codes, records } = predicates;
    const key = table.key[micro]!;
    const slot = records.slots.find(key, word);
    const writer = slot === NONE ? NONE : records.inserter[slot]!;
    const { rows, names } = labelsOf(writer === NONE ? [rowOf(table, micro)] : [rowOf(table, micro), writer]);
    const record = wordText(table, word);
    const why: Readonly<Record<BadType, string>> = {
      G1a: `but ${record} was inserted by ${names[1]}, which failed`,
      G1b: `but ${names[1]} inserted ${record} and deleted it again, so no other transaction may see it`,
      'duplicate-elements': `which contains ${record} more than once`,
      'garbage-read': `but ${record} was never inserted into it`,
    };
    const isRead = table.f[micro] === codes.read;
    const did = isRead ? `read ${microValueText(table, micro)} of` : `deleted ${record} from`;
    const subject = isRead
      ? readSubject(history, table, micro)
      : `the rows of ${keyText(table, key)} that ${describeOp(history, table.invoke[rows[0]!]!)} found`;
    const message = `T1 ${did} ${keyText(table, key)}, ${why[type]}`;
    const mismatch =
      type === 'duplicate-elements'
        ? repeated(subject, table.valueOf(word))
        : surplus(subject, [table.valueOf(word)], isRead ? table.length[micro] : undefined);
    return txnAnomaly({ history, table, type, mismatch, rows, message, argument: [`${message}.`], key });
  });
}

function findLostUpdates({ history, predicates, findings }: Search): void {
  const { table, records } = predicates;
  const type = 'lost-update';
  for (const { key, word, txns } of records.deletedTwice) {
    findings.add(type, () => {
      const message = `T1 and T2 both deleted ${wordText(table, word)} from ${keyText(table, key)}`;
      const argument = [
        `${message}.`,
        'A delete succeeds only if its row exists, so each must precede the other.',
      ];
      const mismatch = wrongValue(
        `the number of transactions that deleted ${wordText(table, word)} from ${keyText(table, key)}`,
        { kind: 'range', max: 1 },
        txns.length,
      );
      return txnAnomaly({ history, table, type, mismatch, rows: txns, message, argument, key });
    });
  }
}

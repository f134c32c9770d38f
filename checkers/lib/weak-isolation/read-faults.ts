/** Explains individually invalid reads. */
import {
  type Anomaly,
  type AnomalyTable,
  type History,
  type MismatchSide,
  NONE,
  TRAITS,
} from '../../../src/index.ts';
import { NOT_ABORTED, NOT_INTERMEDIATE, valueSide, WRITTEN } from '../mismatch.ts';
import { ExplanationBuilder } from './explanation-builder.ts';
import { modelsRuledOutBy } from './models.ts';
import type { ReadFault, ReadFaultType } from './observations.ts';
import type { NonRepeatableRead } from './read-atomic.ts';
import type { Recorded } from './recorded.ts';

export const READ_FAULT_TRAITS: AnomalyTable = {
  'thin-air-read': TRAITS.inconsistent,
  'aborted-read': TRAITS.unexpected,
  'future-read': TRAITS.inconsistent,
  'not-my-own-write': TRAITS.inconsistent,
  'not-my-last-write': TRAITS.inconsistent,
  'intermediate-read': TRAITS.inconsistent,
};

/** A one-line description of each, for the checker catalog. */
export const READ_FAULT_DOCS: Readonly<Record<ReadFaultType, string>> = {
  'thin-air-read': 'A read returned a value that was never written.',
  'aborted-read': 'A value was read that only a failed transaction wrote.',
  'future-read': 'A transaction read a value that it wrote itself only later.',
  'not-my-own-write': 'A transaction did not read its own earlier write.',
  'not-my-last-write': 'A transaction read a write of its own that it had already overwritten.',
  'intermediate-read': 'A read returned a value that the writing transaction later overwrote.',
};

export function readFaultAnomaly(
  history: History,
  recorded: Recorded,
  fault: ReadFault,
): Omit<Anomaly, 'type'> {
  const { type, micro } = fault;
  const { txns, writers } = recorded;
  const builder = new ExplanationBuilder(history, recorded);
  const version = txns.micros[micro]!;
  const key = txns.versions.keyOf(version);
  const message = messageOf(builder, fault);
  const writer = writers.writer[version]!;
  builder.say(`${message}.`);
  return builder.anomaly({
    type,
    message,
    mismatch: builder.wrongRead(fault.txn, version, expectedOf(recorded, fault)),
    rulesOut: modelsRuledOutBy(type, false),
    key: txns.versions.keyName(key),
    detail: {
      value: txns.versions.valueOf(version),
      ...(writer < 0 ? {} : { writer: builder.op(writer) }),
    },
  });
}

function expectedOf(recorded: Recorded, { type, txn, micro }: ReadFault): MismatchSide | string {
  const { micros, versions } = recorded.txns;
  const own = lastWrite(recorded, { txn, version: micros[micro]!, end: micro });
  if (own !== NONE) return valueSide(versions.valueOf(own));
  if (type === 'intermediate-read') return NOT_INTERMEDIATE;
  return type === 'aborted-read' ? NOT_ABORTED : WRITTEN;
}

function messageOf(builder: ExplanationBuilder, { type, txn, micro }: ReadFault): string {
  const { txns, writers } = builder.recorded;
  const version = txns.micros[micro]!;
  const read = txns.versions.text(version);
  const written = (writer: number, end: number) =>
    txns.versions.text(lastWrite(builder.recorded, { txn: writer, version, end }));
  if (type === 'thin-air-read') return `${builder.name(txn)} read ${read}, which was never written`;
  if (type === 'aborted-read') {
    const failed = writers.failed[version]!;
    return `${builder.name(txn)} read ${read}, which only ${builder.name(failed)} wrote, and that failed`;
  }
  if (type === 'future-read') return `${builder.name(txn)} read ${read} before it wrote that itself`;
  if (type === 'intermediate-read') {
    const writer = writers.writer[version]!;
    const last = written(writer, txns.at[writer + 1]!);
    return `${builder.name(txn)} read ${read}, which ${builder.name(writer)} wrote and then overwrote with ${last}`;
  }
  const writer = writers.writer[version]!;
  const reader = builder.name(txn);
  const source = writer < 0 || writer === txn ? '' : `, which ${builder.name(writer)} wrote,`;
  return `${reader} read ${read}${source} although it had written ${written(txn, micro)} before`;
}

/** The last version of the same key that the transaction wrote before the micro-operation `end`. */
function lastWrite(
  { txns }: Recorded,
  { txn, version, end }: { readonly txn: number; readonly version: number; readonly end: number },
): number {
  const key = txns.versions.keyOf(version);
  for (let micro = end - 1; micro >= txns.at[txn]!; micro--) {
    const written = ~txns.micros[micro]!;
    if (written >= 0 && txns.versions.keyOf(written) === key) return written;
  }
  return NONE;
}

/** Two reads of one key with different values. */
export function nonRepeatableAnomaly(
  history: History,
  recorded: Recorded,
  { txn, first, second }: NonRepeatableRead,
): Omit<Anomaly, 'type'> {
  const builder = new ExplanationBuilder(history, recorded);
  const { from, reads } = recorded.seen;
  const message = `${builder.name(txn)} read ${builder.readText(first)} and then ${builder.readText(second)}`;
  for (const read of [first, second]) {
    const writer = from[read]!;
    const source = writer < 0 ? 'is the initial state' : `was written by ${builder.name(writer)}`;
    builder.say(`${builder.readText(read)} ${source}.`);
  }
  builder.say(`${message}, so it saw two states of the key.`);
  const type = 'non-repeatable-read';
  return builder.anomaly({
    type,
    message,
    mismatch: builder.wrongRead(
      txn,
      reads[second]!,
      valueSide(recorded.txns.versions.valueOf(reads[first]!)),
    ),
    rulesOut: modelsRuledOutBy(type, false),
    key: builder.keyOfRead(first),
  });
}

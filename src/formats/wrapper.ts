/** Unwraps a history that is one field of an object, as in `{"seed": 1, "operations": […]}`. */

import { isRecord } from '../core/record.ts';
import type { OpFields } from '../store/op-parser.ts';
import { accessesIn } from './accesses.ts';
import { fieldNamed, quotedNames } from './field-names.ts';
import type { RecordSink } from './format.ts';
import { typeNamed, usualFunction } from './vocabulary.ts';
import { furtherParts, partsInOrder } from './wrapped-lists.ts';

const WRAPPERS: readonly string[] = ['history', 'operations', 'ops', 'events'];

/** Passes on the first record of a file, or the records that it wraps. */
export function addFirstRecord(record: OpFields, sink: RecordSink, isLast: () => boolean): void {
  const name = wrappingField(record, isLast);
  if (name === undefined) {
    sink.add(record);
    return;
  }
  const main = { field: name, records: record[name] as OpFields[] };
  const others = Object.keys(record).filter((each) => each !== name && !sink.ignores(each));
  const further = furtherParts(record, others, main);
  const parts = further.length === 0 ? [main] : partsInOrder(main, further);
  const lists = [...new Set(parts.map(({ field }) => field))];
  if (further.length > 0)
    sink.note(`the parts ${quotedNames(lists)} follow each other in time, and are read as one history`);
  sink.addMetadata(Object.fromEntries(Object.entries(record).filter(([each]) => !lists.includes(each))));
  for (const { records } of parts) for (const each of records) sink.add(each);
}

/** The name of the record's list of operations; undefined if the record is an operation itself. */
export function wrappingField(record: OpFields, isLast: () => boolean): string | undefined {
  const names = Object.keys(record);
  const lists = names.filter((name) => Array.isArray(record[name]) && record[name].every(isRecord));
  if (lists.length === 0 || typeNamed(record.type) !== undefined) return undefined;
  const named = lists.filter((name) => WRAPPERS.includes(name.toLowerCase()));
  const likely = lists.filter((name) => fieldNamed(name) === undefined && holdsOperations(record[name]));
  const name = named[0] ?? (likely.length === 1 ? likely[0] : undefined);
  if (name === undefined || accessesIn(record[name]) === undefined) return name;
  // Plain reads and writes may instead be those of the first transaction.
  return names.every((each) => fieldNamed(each) !== 'process') && isLast() ? name : undefined;
}

/** Whether the value is a list of structures in which some function is named, at any depth. */
export function holdsOperations(value: unknown): boolean {
  const namesFunction = (part: unknown): boolean =>
    typeof part === 'object' && part !== null
      ? Object.values(part).some(namesFunction)
      : usualFunction(part) !== undefined;
  return Array.isArray(value) && value.some((each) => typeof each === 'object' && namesFunction(each));
}

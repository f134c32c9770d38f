/**
 * Joins the lists of operations in one object, such as a set-up, a workload and final reads. Dropping one
 * would hide an anomaly, or the write that explains a read.
 */

import { isRecord } from '../core/record.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import { type Field, fieldNamed, quotedNames } from './field-names.ts';
import { type Column, Profile } from './mapping/profile.ts';
import { asFlags } from './mapping/question.ts';
import { numericTime } from './times.ts';
import { isNemesis, usualFunction } from './vocabulary.ts';

/** Fewer columns in common with the operations, such as a start and an end, may describe the run. */
const SHARED_COLUMNS_MIN = 3;

/** A list of operations, or a single one, somewhere in the wrapper. */
export interface Part {
  /** The field of the wrapper that holds the part. */
  readonly field: string;
  /** Empty if the operations have another layout than those of the main list. */
  readonly records: readonly OpFields[];
}

/** The parts of these fields, at any depth, that have operations which the main list lacks. */
export function furtherParts(wrapper: OpFields, fields: readonly string[], { records }: Part): Part[] {
  const columns = Object.keys(records[0] ?? {}).filter((name) => records.every((each) => name in each));
  const isCopy = copyDetector(records, columns);
  const isOperation = (value: unknown): value is OpFields =>
    isRecord(value) && resemblesOperation(value, columns);
  const isWhole = (value: unknown): value is OpFields =>
    isOperation(value) && columns.every((name) => name in value);
  const parts: Part[] = [];
  for (const field of fields) {
    const pending = [wrapper[field]];
    for (const value of pending) {
      const list: unknown[] = Array.isArray(value) ? value : [value];
      if (list.some((each) => isOperation(each) && !isCopy(each))) {
        // A container may hold what its operations omit, such as their client or their key.
        const isReadable = list.every(list === wrapper[field] ? isRecord : isWhole);
        parts.push({ field, records: isReadable ? (list as OpFields[]) : [] });
      } else if (isEncodedOperation(value, columns)) parts.push({ field, records: [] });
      else if (typeof value === 'object' && value !== null && !isOperation(value))
        for (const each of Object.values(value)) pending.push(each);
    }
  }
  return parts;
}

/** A witness only repeats operations. Without a time or an id, an equal record may be another call. */
function copyDetector(
  records: readonly OpFields[],
  columns: readonly string[],
): (record: OpFields) => boolean {
  const identifies = (name: string) =>
    fieldNamed(name) === undefined
      ? new Set(records.map((each) => each[name])).size === records.length
      : ['start', 'time', 'index'].includes(fieldNamed(name)!);
  let known: Set<string> | undefined;
  return (record) => {
    known ??= new Set(columns.some(identifies) ? records.map((each) => JSON.stringify(each)) : []);
    return known.has(JSON.stringify(record));
  };
}

/** Whether the value is an operation as a row of cells, or as text that names all its columns. */
function isEncodedOperation(value: unknown, columns: readonly string[]): boolean {
  if (Array.isArray(value))
    return (
      value.length >= SHARED_COLUMNS_MIN &&
      value.filter(usualFunction).length === 1 &&
      value.some((each) => typeof each !== 'string')
    );
  if (typeof value !== 'string' || columns.length < SHARED_COLUMNS_MIN) return false;
  const words = value.split(/[^\w-]+/);
  return columns.every((name) => words.includes(name)) && words.some(usualFunction);
}

function resemblesOperation(record: OpFields, columns: readonly string[]): boolean {
  const cells = Object.values(record);
  if (cells.some(isNemesis)) return false;
  if (columns.length > 0 && columns.every((name) => name in record)) return true;
  const shared = columns.filter((name) => name in record).length;
  if (shared >= SHARED_COLUMNS_MIN && shared > columns.length / 2) return true;
  const has = (...fields: Field[]) => Object.keys(record).some((name) => fields.includes(fieldNamed(name)!));
  const signs = [cells.some(usualFunction), has('key', 'value', 'output'), has('process', 'start')];
  return signs.filter(Boolean).length >= 2;
}

/**
 * The parts in the order in which they ran. Only times show that, because a recorder may sort the fields of
 * an object. Parts whose times overlap may be separate runs. Throws `LineError`.
 */
export function partsInOrder(main: Part, further: readonly Part[]): Part[] {
  const profile = new Profile();
  profile.add(main.records[0] ?? {}, () => 1);
  for (const clock of profile.columns.filter(({ name }) => ['start', 'time'].includes(fieldNamed(name)!))) {
    const parts = [main, ...further].map((part) => ({ part, span: timeSpan(part.records, clock) }));
    parts.sort((a, b) => a.span[0] - b.span[0]);
    if (parts.slice(1).every(({ span }, i) => parts[i]!.span[1] < span[0]))
      return parts.map(({ part }) => part);
  }
  const fields = [...new Set(further.map(({ field }) => field))];
  const problem = further.some(({ records }) => records.length === 0)
    ? 'some have another layout than those of'
    : 'no times put each group of them before or after the others and';
  throw new LineError(
    `there are also operations in ${quotedNames(fields)}, and ${problem} ` +
      `"${excerpt(main.field)}"; move them into that list, or leave them out with ` +
      asFlags({ ignoreFields: fields }),
  );
}

/** Both times are NaN unless there are records, and each has a time. */
function timeSpan(list: readonly OpFields[], clock: Column): [first: number, last: number] {
  if (list.length === 0) return [Number.NaN, Number.NaN];
  const times = list.map((record) => numericTime(clock.in(record)) ?? Number.NaN);
  return [times.reduce((a, b) => Math.min(a, b)), times.reduce((a, b) => Math.max(a, b))];
}

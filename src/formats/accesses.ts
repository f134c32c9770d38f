/**
 * Reads a transaction whose reads and writes are records, such as `{"op": "read", "key": "x", "value": 1}`.
 */

import { isRecord } from '../core/record.ts';
import { fieldNamed, nameWords } from './field-names.ts';
import { usualFunction } from './vocabulary.ts';

export const MICRO_NAMES: ReadonlyMap<unknown, string> = new Map([
  ['read', 'r'],
  ['get', 'r'],
  ['write', 'w'],
  ['put', 'w'],
]);

export function microName(word: unknown): string | undefined {
  const kind = usualFunction(word);
  return kind === 'append' ? kind : MICRO_NAMES.get(kind);
}

/** A name such as `point_read` qualifies a read. The qualifier of a write may be a condition. */
function isQualifiedRead(name: string, cell: unknown): boolean {
  const field = fieldNamed(name);
  return (
    (field === 'f' || field === 'type') &&
    typeof cell === 'string' &&
    microName(nameWords(cell).at(-1)) === 'r'
  );
}

/** The micro-operations of a list of such records, or of triples; undefined for any other value. */
export function accessesIn(value: unknown): unknown[][] | undefined {
  if (!Array.isArray(value)) return undefined;
  if (value.every((each) => Array.isArray(each) && each.length === 3 && microName(each[0])))
    return value.map(([f, key, content]) => [microName(f), key, content]);
  if (!value.every(isRecord)) return undefined;
  const accesses: unknown[][] = [];
  for (const record of value) {
    let f: unknown, key: unknown, content: unknown;
    let hasOthers = false;
    for (const [name, cell] of Object.entries(record)) {
      const field = fieldNamed(name);
      // A record with its own client or interval is a whole operation.
      if (field === 'process' || field === 'start') return undefined;
      if (field === 'key') key = cell;
      else if (field === 'output') content = cell ?? content ?? null;
      else if (field === 'value') content ??= cell;
      else if (microName(cell) !== undefined) f = microName(cell);
      else hasOthers = true;
    }
    // A read of one key that returns one value is no scan, whatever else its name says.
    const isSingle = [key, content].every((each) => each === null || typeof each !== 'object');
    if (
      f === undefined &&
      isSingle &&
      Object.entries(record).some(([name, cell]) => isQualifiedRead(name, cell))
    )
      f = 'r';
    // A field with an unknown name may hold the missing value.
    if (f === undefined || key === undefined || (content === undefined && (hasOthers || f !== 'r')))
      return undefined;
    const written = f === 'r' ? undefined : Object.keys(record).find((name) => fieldNamed(name) === 'value');
    accesses.push([f, key, written === undefined ? (content ?? null) : record[written]]);
  }
  return accesses;
}

/** The data types by name, and where an object of a type lies. */
import { gCounter, pnCounter } from './counter.ts';
import type { DataType } from './data-type.ts';
import { mapOf, startOfField, startOfPath } from './map.ts';
import { lwwRegister, mvRegister } from './register.ts';
import { sequence } from './sequence.ts';
import { gSet, orSet } from './set.ts';

/** Their places are their numbers in what is stored: new ones go to the end. */
const FIELD_TYPES: readonly (readonly [name: string, type: DataType])[] = [
  ['g-counter', gCounter],
  ['pn-counter', pnCounter],
  ['g-set', gSet],
  ['or-set', orSet],
  ['lww-register', lwwRegister],
  ['mv-register', mvRegister],
  ['sequence', sequence],
];

const MAP = 'map';

export const TYPES: Readonly<Record<string, DataType>> = Object.fromEntries([
  ...FIELD_TYPES,
  [MAP, mapOf(FIELD_TYPES)],
]);

/** What is asked for: an object, or a field of a map where there is a path. */
export interface Place {
  readonly type: string;
  readonly key: string;
  readonly path: readonly string[];
}

/** The name of the object, and what the names of its slots begin with. */
export interface Location {
  readonly name: string;
  readonly start: string;
}

export function locationOf({ type, key, path }: Place): Location {
  // Objects of different types have nothing to do with each other, whatever their keys.
  if (path.length === 0) return { name: `${type}/${key}`, start: '' };
  const typeNumber = FIELD_TYPES.findIndex(([name]) => name === type);
  return {
    name: `${MAP}/${key}`,
    start: type === MAP ? startOfPath(path) : startOfField(path, typeNumber),
  };
}

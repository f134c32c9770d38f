/** The data types by name, and the mapping from a type, key and path to stored slots. */
import { gCounter, pnCounter } from './counter.ts';
import type { DataType } from './data-type.ts';
import { fieldPrefix, mapOf, pathPrefix } from './map.ts';
import { lwwRegister, mvRegister } from './register.ts';
import { sequence } from './sequence.ts';
import { gSet, orSet } from './set.ts';

/** The indexes are persisted as type numbers, so add new types at the end. */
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

/** The target of a command: an object, or a map field if the path is not empty. */
export interface Address {
  readonly type: string;
  readonly key: string;
  readonly path: readonly string[];
}

/** The name of the stored object, and the prefix of the target's slots in it. */
export interface Location {
  readonly name: string;
  readonly prefix: string;
}

export function locationOf({ type, key, path }: Address): Location {
  // Each type has its own key space.
  if (path.length === 0) return { name: `${type}/${key}`, prefix: '' };
  const typeNumber = FIELD_TYPES.findIndex(([name]) => name === type);
  return {
    name: `${MAP}/${key}`,
    prefix: type === MAP ? pathPrefix(path) : fieldPrefix(path, typeNumber),
  };
}

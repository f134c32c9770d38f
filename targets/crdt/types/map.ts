/**
 * Maps whose fields are of any type, including maps. A whole map is one object, in which a field's slots are
 * prefixed with its path and type. A field exists while it has any content. Removing it removes only what was
 * observed, so concurrent updates to it survive.
 */
import type { DataType, Write } from './data-type.ts';
import { PrefixedSlots, type Slots } from './slots.ts';

/** A map field as a read returns it. */
export interface MapField {
  /** The field names from the root of the map. */
  readonly path: readonly string[];
  readonly type: string;
  readonly value: unknown;
}

/** Delimits the type number, which follows the path in a slot name. */
const MARK = '=';

/** The prefix of all slots under a path. Names are length-prefixed, so they cannot run into each other. */
export function pathPrefix(path: readonly string[]): string {
  return path.map((name) => `${name.length}:${name}`).join('');
}

export function fieldPrefix(path: readonly string[], typeNumber: number): string {
  return `${pathPrefix(path)}${MARK}${typeNumber}${MARK}`;
}

interface Field {
  readonly path: readonly string[];
  readonly typeNumber: number;
  readonly prefix: string;
}

interface Part extends Field {
  readonly typeName: string;
  readonly type: DataType;
  readonly slots: Slots;
}

/** The field that a slot belongs to; undefined if the name is not that of a map slot. */
function fieldOf(slot: string): Field | undefined {
  const path: string[] = [];
  let at = 0;
  while (slot[at] !== MARK) {
    const colon = slot.indexOf(':', at);
    const length = Number(slot.slice(at, colon));
    if (colon < 0 || !(length >= 0)) return undefined;
    at = colon + 1 + length;
    path.push(slot.slice(colon + 1, at));
  }
  const end = slot.indexOf(MARK, at + 1) + 1;
  return { path, typeNumber: Number(slot.slice(at + 1, end - 1)), prefix: slot.slice(0, end) };
}

/** Creates the map type for these field types. A type's index is its type number. */
export function mapOf(types: readonly (readonly [name: string, type: DataType])[]): DataType {
  function fieldsOf(object: Slots): Part[] {
    const parts: Part[] = [];
    let prefix: string | undefined;
    for (const slot of object.names()) {
      if (prefix !== undefined && slot.startsWith(prefix)) continue;
      const field = fieldOf(slot);
      const known = types[field?.typeNumber ?? -1];
      // A later version may write types that this one does not know.
      if (field === undefined || known === undefined) continue;
      prefix = field.prefix;
      const [typeName, type] = known;
      parts.push({ ...field, typeName, type, slots: new PrefixedSlots(object, prefix) });
    }
    return parts;
  }
  const clear = (object: Slots): readonly Write[] =>
    fieldsOf(object).flatMap(({ type, slots, prefix }) =>
      clearing(type, slots).map((write) => ({ ...write, slot: prefix + write.slot })),
    );
  return {
    fs: ['clear'],
    update: clear,
    clear,
    read: (object): readonly MapField[] =>
      fieldsOf(object)
        .filter(({ type, slots }) => type.exists?.(slots) ?? true)
        .map(({ path, typeName, type, slots }) => ({ path, type: typeName, value: type.read(slots) })),
  };
}

/** The writes that clear an object. */
export function clearing(type: DataType, object: Slots): readonly Write[] {
  return type.clear?.(object) ?? object.names().map((slot) => ({ slot, value: null, stamp: 0 }));
}

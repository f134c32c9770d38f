/** Reads and replaces the fields of a record by dotted paths, such as `author.name` or `tags.0`. */
import { isObject } from '../template.ts';

type Container = Readonly<Record<string, unknown>>;

export function isContainer(value: unknown): value is Container {
  return isObject(value) || Array.isArray(value);
}

/** Returns undefined if the record lacks the field. */
export function fieldAt(record: unknown, path: string): unknown {
  // An id may be in a field such as `@odata.id`.
  if (isObject(record) && Object.hasOwn(record, path)) return record[path];
  let value = record;
  for (const name of path.split('.'))
    value = isContainer(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  return value;
}

/** Returns a copy of the record in which the field has the value. */
export function withField(record: unknown, path: string, value: unknown): unknown {
  const [name = '', ...rest] = path.split('.');
  const inner = rest.length === 0 ? value : withField(fieldAt(record, name), rest.join('.'), value);
  return Array.isArray(record) ? record.with(Number(name), inner) : { ...(record as object), [name]: inner };
}

/** The paths of all fields at any depth. No path can write a field whose name has a dot. */
export function pathsIn(record: unknown): string[] {
  if (!isContainer(record)) return [];
  return Object.entries(record)
    .filter(([name]) => !name.includes('.'))
    .flatMap(([name, value]) => [name, ...pathsIn(value).map((path) => `${name}.${path}`)]);
}

/** The path of the outermost list that contains the field, if any. An update replaces a whole list. */
export function enclosingList(record: unknown, path: string): string | undefined {
  const names = path.split('.');
  return names
    .map((_, i) => names.slice(0, i + 1).join('.'))
    .find((prefix) => Array.isArray(fieldAt(record, prefix)));
}

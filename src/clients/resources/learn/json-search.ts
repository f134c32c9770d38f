/** Finds values in a response whose structure is not known yet. */
import { isObject } from '../../template.ts';

/** Names of fields, and positions in lists. */
export type Path = readonly (string | number)[];

export interface Leaf {
  readonly path: Path;
  readonly value: unknown;
}

const DEPTH_MAX = 12;

/**
 * The scalars and nulls that a description's path can name, the shallowest first. A name with dots can be
 * read from a response, but not written to a record.
 */
export function leavesIn(data: unknown, { allowsDots = false }: { allowsDots?: boolean } = {}): Leaf[] {
  const namePattern = allowsDots ? /^[^.[\]{}*]+(\.[^.[\]{}*]+)*$/ : /^[^.[\]{}*]+$/;
  const leaves: Leaf[] = [];
  const queue: Leaf[] = [{ path: [], value: data }];
  for (const { path, value } of queue) {
    if (!Array.isArray(value) && !isObject(value)) leaves.push({ path, value });
    else if (path.length < DEPTH_MAX)
      for (const [name, each] of Array.isArray(value) ? value.entries() : Object.entries(value))
        if (namePattern.test(String(name))) queue.push({ path: [...path, name], value: each });
  }
  return leaves;
}

export function dotted(path: Path): string {
  return path.join('.');
}

export function segmentsIn(path: string): Path {
  return path.match(/[^.[\]]+/g) ?? [];
}

export function partAt(data: unknown, path: Path): unknown {
  let part = data;
  for (const name of path) {
    if (typeof part !== 'object' || part === null || !Object.hasOwn(part, name)) return undefined;
    part = (part as Record<string, unknown>)[name];
  }
  return part;
}

/** A copy of the data that has the part at the path. */
export function withPart(data: unknown, [name, ...rest]: Path, part: unknown): unknown {
  if (name === undefined) return part;
  const inner = withPart(partAt(data, [name]), rest, part);
  return Array.isArray(data)
    ? data.with(Number(name), inner)
    : { ...(isObject(data) && data), [name]: inner };
}

export function commonPrefix([first = [], ...others]: readonly Path[]): Path {
  const end = first.findIndex((name, i) => others.some((path) => String(path[i]) !== String(name)));
  return end < 0 ? first : first.slice(0, end);
}

/** The start of `path`, if the rest of it is `suffix`. */
export function prefixBefore(path: Path, suffix: Path): Path | undefined {
  const length = path.length - suffix.length;
  return length >= 0 && dotted(path.slice(length)) === dotted(suffix) ? path.slice(0, length) : undefined;
}

/** The path of a link, without its origin and query. Undefined if the value is not a link. */
export function linkedPath(value: unknown): string | undefined {
  return typeof value === 'string' ? /^(?:https?:\/\/[^/]+)?(\/[^?#{\s]*)/.exec(value)?.[1] : undefined;
}

/** The items in the order of their ranks. Items of equal rank keep their order. */
export function ranked<Item>(items: readonly Item[], rank: (item: Item) => number): Item[] {
  return items.toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Finds an ignored field that may name the object of an operation, such as `account`, or the scope of its
 * key, such as `table`. Ignoring it would check several registers as one.
 */
import type { ResolvedRecord } from './field-names.ts';
import { isRead } from './vocabulary.ts';

const SCOPE = /^(table|bucket|namespace|collection|database|db|keyspace|tenant)(_?(id|name))?$/i;
const OBJECT =
  /^((account|object|item|doc|document|row|var|variable|resource)(_?(id|name))?|id|path|ur[li])$/i;
const VALUES_MAX = 10_000;

export interface KeyCandidate {
  readonly name: string;
  /** The value of `--fields key=` that uses it. */
  readonly mapping: string;
}

interface Column extends KeyCandidate {
  /** For each value, whether its first operation was a read. */
  readonly values: Map<unknown, boolean>;
  /** A read and a write have the same value, which rules out an id of the operation. */
  isShared: boolean;
}

export class KeyCandidates {
  readonly #columns = new Map<string, Column>();

  see(f: unknown, key: unknown, { rest, names }: ResolvedRecord): void {
    if (!isRead(f) && f !== 'write' && f !== 'put') return;
    if (key !== undefined && names.key === undefined) return;
    for (const { path: name, value } of rest) {
      if (!SCOPE.test(name) && (key !== undefined || !OBJECT.test(name))) continue;
      const mapping = key === undefined ? name : `${name}+${names.key}`;
      const column = this.#columns.get(name) ?? { name, mapping, values: new Map(), isShared: false };
      this.#columns.set(name, column);
      if (column.values.get(value) === !isRead(f)) column.isShared = true;
      else if (column.values.size < VALUES_MAX) column.values.set(value, isRead(f));
    }
  }

  get first(): KeyCandidate | undefined {
    return [...this.#columns.values()].find(({ values, isShared }) => isShared && values.size > 1);
  }
}

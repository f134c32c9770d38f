/**
 * A reference implementation of the store: a map from each key to all of its versions. The real store must
 * return the same responses, up to its limits on their size.
 */
import type {
  Comparison,
  Event,
  Item,
  KeyRange,
  Operation,
  Result,
  Status,
  StoreResponse,
  Transaction,
} from '../../store/protocol.ts';

const NOW = Number.POSITIVE_INFINITY;
/** Leases are stored under keys that no test or workload uses. */
const LEASE = '\u{10ffff}lease ';

class Aborted extends Error {
  readonly status: Status;

  constructor(status: Status) {
    super(status);
    this.status = status;
  }
}

export class ReferenceStore {
  revision = 0;
  compacted = 0;
  readonly #retainedRevisions: number;
  /** Oldest first. */
  readonly #versions = new Map<string, Event[]>();
  /** The keys of `#versions` in order, without the leases. */
  readonly #keys: string[] = [];
  readonly #history: Event[] = [];
  /** The changes of the running transaction. Only its last write to a key counts. */
  readonly #pending = new Map<string, Event>();
  #granted = 0;

  constructor(retainedRevisions: number) {
    this.#retainedRevisions = retainedRevisions;
  }

  apply({ if: conditions = [], do: operations, else: fallback = [] }: Transaction): StoreResponse {
    this.#granted = 0;
    try {
      const succeeded = conditions.map((condition) => this.#holds(condition)).every((holds) => holds);
      const results = (succeeded ? operations : fallback).map((operation) => this.#run(operation));
      if (this.#pending.size > 0) this.#commit();
      this.compact(this.revision - this.#retainedRevisions);
      return { status: 'ok', revision: this.revision, succeeded, results };
    } catch (error) {
      if (!(error instanceof Aborted)) throw error;
      this.#pending.clear();
      const { status } = error;
      const revision = status === 'compacted' ? this.compacted : this.revision;
      return { status, revision, succeeded: false, results: [] };
    }
  }

  #commit(): void {
    this.revision++;
    for (const event of this.#pending.values()) {
      this.#history.push(event);
      this.#versions.get(event.key)!.push(event);
    }
    this.#pending.clear();
  }

  /** The number of changes ever made. */
  get changeCount(): number {
    return this.#history.length;
  }

  /** Every key that has ever been written. */
  get keys(): readonly string[] {
    return this.#keys;
  }

  /** Null if the lease does not exist. */
  ttlMsOf(lease: number): number | null {
    return (this.#item(LEASE + lease)?.value as number | undefined) ?? null;
  }

  compact(revision: number): void {
    this.compacted = Math.max(this.compacted, Math.min(revision, this.revision));
  }

  /** The changes to the range from revision `from` on, ordered by revision and then by key. */
  changes(range: KeyRange, from: number): readonly Event[] {
    return this.#history
      .filter(({ revision, key }) => revision >= from && isIn(key, range))
      .sort((a, b) => a.revision - b.revision || order(a.key, b.key));
  }

  // ---- reads ------------------------------------------------------------------------------------

  #item(key: string, revision = NOW): Item | null {
    const versions = this.#versions.get(key);
    if (revision === NOW) return (this.#pending.get(key) ?? versions?.at(-1))?.item ?? null;
    return versions?.findLast((each) => each.revision <= revision)?.item ?? null;
  }

  #items(range: KeyRange, revision = NOW, max = NOW): Item[] {
    const { from, to } = boundsOf(range);
    const end = to === '' ? this.#keys.length : this.#rankOf(to);
    const items: Item[] = [];
    for (let at = this.#rankOf(from); at < end && items.length < max; at++) {
      const item = this.#item(this.#keys[at]!, revision);
      if (item !== null) items.push(item);
    }
    return items;
  }

  /** The number of keys below this one. */
  #rankOf(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (order(this.#keys[middle]!, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #holds({ key, what, is, to }: Comparison): boolean {
    const item = this.#item(key);
    const own = item?.[what];
    if (what !== 'value') return compare((own as number | undefined) ?? 0, is, to as number);
    if (item === null) return is === '!=';
    if (is === '=' || is === '!=') return (JSON.stringify(own) === JSON.stringify(to)) === (is === '=');
    return typeof own === typeof to && ['number', 'string'].includes(typeof own) && compare(own, is, to);
  }

  /** An omitted revision means the current one. */
  #revisionOf({ revision = 0 }: { readonly revision?: number }): number {
    if (revision > this.revision) throw new Aborted('future');
    if (revision > 0 && revision < this.compacted) throw new Aborted('compacted');
    return revision === 0 ? NOW : revision;
  }

  // ---- operations -------------------------------------------------------------------------------

  #run(operation: Operation): Result {
    switch (operation.f) {
      case 'get':
        return all(listOf(this.#item(operation.key, this.#revisionOf(operation))));
      case 'range': {
        const limit = operation.limit || NOW;
        const items = this.#items(operation, this.#revisionOf(operation), limit + 1);
        const limited = items.slice(0, limit);
        return { ...all(limited), more: limited.length < items.length };
      }
      case 'count':
        return counted(this.#items(operation, this.#revisionOf(operation)).length);
      case 'put':
        this.#write(operation.key, operation.value, this.#leaseOf(operation.lease));
        return counted(1);
      case 'delete':
        return counted(this.#delete(listOf(this.#item(operation.key))));
      case 'delete-range':
        return counted(this.#delete(this.#items(operation)));
      case 'append': {
        const list = this.#item(operation.key)?.value ?? (this.#item(operation.key) === null ? [] : null);
        if (!Array.isArray(list)) throw new Aborted('not-a-list');
        this.#write(operation.key, [...list, operation.element], this.#item(operation.key)?.lease ?? 0);
        return counted(list.length + 1);
      }
      case 'add': {
        const item = this.#item(operation.key);
        const number = item === null ? 0 : item.value;
        if (typeof number !== 'number') throw new Aborted('not-a-number');
        this.#write(operation.key, number + operation.amount, item?.lease ?? 0);
        return all([this.#item(operation.key)!]);
      }
      case 'grant':
        this.#granted = this.revision + 1;
        this.#write(LEASE + this.#granted, operation.ttlMs, 0);
        return counted(this.#granted);
      case 'revoke': {
        const lease = this.#leaseOf(operation.lease);
        const keys = this.#items({}).filter((item) => item.lease === lease);
        this.#delete([...keys, this.#item(LEASE + lease)!]);
        return counted(keys.length);
      }
    }
  }

  #leaseOf(name: number | 'granted' | undefined): number {
    const lease = name === 'granted' ? this.#granted : name;
    if (lease === undefined) return 0;
    if (this.#item(LEASE + lease) === null) throw new Aborted('no-lease');
    return lease;
  }

  #write(key: string, value: unknown, lease: number): void {
    if (!this.#versions.has(key)) {
      this.#versions.set(key, []);
      if (!key.startsWith(LEASE)) this.#keys.splice(this.#rankOf(key), 0, key);
    }
    const old = this.#item(key);
    const modified = this.revision + 1;
    const { created, count } = old ?? { created: modified, count: 0 };
    const writes = old?.modified === modified ? count : count + 1;
    const item = { key, value, created, modified, count: writes, lease };
    this.#pending.set(key, { revision: modified, key, item });
  }

  #delete(items: readonly Item[]): number {
    for (const { key } of items) this.#pending.set(key, { revision: this.revision + 1, key, item: null });
    return items.length;
  }
}

function listOf(item: Item | null): Item[] {
  return item === null ? [] : [item];
}

function all(items: readonly Item[]): Result {
  return { items, count: items.length, more: false };
}

function counted(count: number): Result {
  return { items: [], count, more: false };
}

/** An empty end means no upper bound. */
function boundsOf({ from = '', to = '', prefix }: KeyRange): { from: string; to: string } {
  return prefix === undefined ? { from, to } : { from: prefix, to: prefix + LEASE };
}

function isIn(key: string, range: KeyRange): boolean {
  const { from, to } = boundsOf(range);
  return !key.startsWith(LEASE) && order(key, from) >= 0 && (to === '' || order(key, to) < 0);
}

/** By code point, which is the order of the UTF-8 bytes. */
function order(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

function compare(own: unknown, is: Comparison['is'], to: unknown): boolean {
  const [a, b] = [own as number, to as number];
  return { '=': a === b, '!=': a !== b, '<': a < b, '>': a > b }[is];
}

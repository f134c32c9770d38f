/**
 * A textbook replicated store of one object. A replica is a set of updates, each with the updates visible at
 * its origin, and reads are computed from them by definition. Replicas synchronize occasionally, and fully
 * and repeatedly after the last fault. Various bugs can be enabled.
 */
import type { CrdtType } from '../types.ts';

export const DEFECTS = [
  'forget',
  'drop',
  'reset',
  'stale',
  'phantom',
  'blind-remove',
  'undead',
  'double',
  'prefer-first',
] as const;
export type Defect = (typeof DEFECTS)[number];

export interface StoredUpdate {
  readonly id: number;
  readonly f: string;
  readonly value: unknown;
  /** Timestamp from the replica's local clock. */
  readonly stamp: number;
  readonly seen: ReadonlySet<StoredUpdate>;
}

export const REPLICAS = ['n1', 'n2'] as const;
export type ReplicaId = (typeof REPLICAS)[number];

export class ReplicatedStore {
  readonly #type: CrdtType;
  readonly #defect: Defect | undefined;
  readonly #has = new Map<ReplicaId, Set<StoredUpdate>>(REPLICAS.map((id) => [id, new Set()]));
  #count = 0;

  constructor(type: CrdtType, defect: Defect | undefined) {
    this.#type = type;
    this.#defect = defect;
  }

  update(replica: ReplicaId, { f, value, stamp }: Pick<StoredUpdate, 'f' | 'value' | 'stamp'>): void {
    const id = ++this.#count;
    const has = this.#of(replica);
    if (this.#defect === 'forget' && id % 3 === 0) return;
    const everything = new Set(REPLICAS.flatMap((each) => [...this.#of(each)]));
    const seen = this.#defect === 'blind-remove' && f === 'remove' ? everything : new Set(has);
    has.add({ id, f, value, stamp, seen });
    if (this.#defect === 'double' && id % 2 === 0) has.add({ id: -id, f, value, stamp, seen });
  }

  /** Merges the updates of `from` into `to`. */
  sync(from: ReplicaId, to: ReplicaId): void {
    for (const update of this.#of(from)) {
      if (this.#defect === 'drop' && update.id % 3 === 1) continue;
      if (this.#defect === 'undead' && update.f === 'remove') continue;
      this.#of(to).add(update);
    }
  }

  reset(replica: ReplicaId): void {
    if (this.#defect === 'reset') this.#of(replica).clear();
  }

  read(replica: ReplicaId): unknown {
    this.#count++;
    const isStale = this.#defect === 'stale' && this.#count % 3 === 0;
    const updates = [...this.#of(replica)].slice(0, isStale ? -1 : undefined);
    const value = this.#valueOf(updates, replica);
    if (this.#defect !== 'phantom' || this.#count % 3 !== 0) return value;
    return typeof value === 'number' ? value + 7 : Array.isArray(value) ? [...value, 99] : 99;
  }

  /** The updates that the replica reports having seen. */
  seen(replica: ReplicaId): readonly number[] {
    return [...this.#of(replica)].map(({ id }) => id).sort((a, b) => a - b);
  }

  #of(replica: ReplicaId): Set<StoredUpdate> {
    return this.#has.get(replica)!;
  }

  #valueOf(updates: readonly StoredUpdate[], replica: ReplicaId): unknown {
    const isSeenBy = (update: StoredUpdate, fs: readonly string[]) =>
      updates.some(({ f, value, seen }) => {
        return fs.includes(f) && (f === 'write' || value === update.value) && seen.has(update);
      });
    switch (this.#type) {
      case 'g-counter':
      case 'pn-counter':
        return updates.reduce(
          (sum, { f, value }) => sum + (f === 'decrement' ? -1 : 1) * (value as number),
          0,
        );
      case 'g-set':
      case 'or-set': {
        const adds = updates.filter((update) => update.f === 'add' && !isSeenBy(update, ['remove']));
        return [...new Set(adds.map(({ value }) => value))];
      }
      case 'mv-register':
        return updates.filter((update) => !isSeenBy(update, ['write'])).map(({ value }) => value);
      case 'lww-register': {
        const sorted = updates.toSorted((a, b) => a.stamp - b.stamp || a.id - b.id);
        const isFirst = this.#defect === 'prefer-first' && replica === 'n2';
        return (isFirst ? sorted[0] : sorted.at(-1))?.value ?? null;
      }
    }
  }
}

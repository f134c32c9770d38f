/**
 * Replicas for data type tests. They store and merge objects like real ones, but have no network, disk or
 * clock. Updates are delivered in any causal order, or full states are joined.
 */
import { covers } from '../../shared/version-vector.ts';
import type { Change } from '../data/entry.ts';
import { joinChanges, type ObjectState } from '../data/join.ts';
import { Store } from '../data/store.ts';
import { purgeWrites } from '../types/counter.ts';
import type { Author, Update, Write } from '../types/data-type.ts';
import { NO_SLOTS, PrefixedSlots, type Slots } from '../types/slots.ts';
import { type Address, locationOf, TYPES } from '../types/types.ts';

const NO_EARLY_REMOVALS = { has: () => false };

/** An update, with its replica's version vector just after it. */
interface Delta {
  readonly changes: readonly Change[];
  readonly origin: number;
  readonly seen: readonly number[];
}

export class MiniReplica {
  readonly store = new Store();
  readonly seen: number[];
  readonly #me: number;
  readonly deltas: Delta[] = [];
  readonly #author: Author;

  constructor(me: number, count: number) {
    this.#me = me;
    this.seen = new Array<number>(count).fill(0);
    const nextSeq = () => this.seen[me]! + 1;
    const stamp = () => 2 + Math.max(...this.seen);
    this.#author = { origin: me, nextSeq, stamp };
  }

  #objectOf(address: Address): Slots {
    const { name, prefix } = locationOf(address);
    const object = this.store.get(name);
    return object === undefined ? NO_SLOTS : new PrefixedSlots(object, prefix);
  }

  read(address: Address): unknown {
    return TYPES[address.type]!.read(this.#objectOf(address));
  }

  update(command: Address & Update): void {
    const { name, prefix } = locationOf(command);
    const writes = TYPES[command.type]!.update(this.#objectOf(command), command, this.#author);
    this.#write(
      name,
      writes.map((write) => ({ ...write, slot: prefix + write.slot })),
    );
  }

  #write(name: string, writes: readonly Write[]): void {
    const changes = writes.map(({ slot, value, stamp }) => {
      const seq = ++this.seen[this.#me]!;
      const replaces = this.store.get(name)?.get(slot) ?? [];
      const entry = value === null ? null : { origin: this.#me, seq, stamp, value };
      const change = { name, slot, replaces, entry };
      this.store.apply(change, 0);
      return change;
    });
    this.deltas.push({ changes, origin: this.#me, seen: this.seen.slice() });
  }

  /** Applies the other replica's next update, if its causal dependencies are satisfied. */
  take(other: MiniReplica): void {
    const next = other.deltas.find(({ origin, seen }) => seen[origin]! > this.seen[origin]!);
    if (next === undefined) return;
    const dependencies = next.seen.map((seq, origin) => (origin === next.origin ? 0 : seq));
    if (!covers(this.seen, dependencies)) return;
    for (const change of next.changes) this.store.apply(change, 0);
    this.seen[next.origin] = next.seen[next.origin]!;
  }

  #stateOf(name: string): ObjectState {
    return { slots: this.store.get(name)?.slots ?? new Map(), seen: this.seen, early: NO_EARLY_REMOVALS };
  }

  /** Joins the other replica's full state into this one. */
  join(other: MiniReplica): void {
    const names = new Set([...this.store.objects(), ...other.store.objects()].map(({ name }) => name));
    for (const name of names) {
      const [own, theirs] = [this.#stateOf(name), other.#stateOf(name)];
      for (const change of joinChanges(name, own, theirs)) this.store.apply(change, 0);
    }
    other.seen.forEach((seq, origin) => {
      this.seen[origin] = Math.max(this.seen[origin]!, seq);
    });
  }

  /** Runs tombstone GC, assuming that all updates are causally stable. */
  collectTombstones(): void {
    const due = [...this.store.tombstones].flatMap(([object, slots]) =>
      [...slots].map((slot) => [object, slot] as const),
    );
    for (const [object, slot] of due) this.#write(object.name, purgeWrites(object, slot, this.#me));
  }
}

/**
 * The store's side of write-behind (`caching/write-behind.ts`). It grants a cache exclusive ownership of a
 * key, applies the owner's flushes, and recalls the key when another request needs it. Ownership is persisted
 * before it is granted.
 */
import { assert } from '../../../src/index.ts';
import type { ToCache, ToStore } from '../messages.ts';
import type { CacheLinks } from './cache-links.ts';
import type { Locks } from './locks.ts';
import type { Owner, Records } from './records.ts';

type Flush = Extract<ToStore, { kind: 'flush' }>;

/** An acknowledgement to send once the journal is durable up to its position. */
interface PendingAck {
  readonly position: number;
  readonly cache: number;
  readonly item: ToCache;
}

export class Ownership {
  readonly #records: Records;
  readonly #locks: Locks;
  readonly #links: CacheLinks;
  /** The keys being recalled, with their owners. */
  readonly #recalled = new Map<string, Owner>();
  #acks: PendingAck[] = [];

  constructor(records: Records, locks: Locks, links: CacheLinks) {
    this.#records = records;
    this.#locks = locks;
    this.#links = links;
  }

  grant(cache: number, id: number, key: string): void {
    assert(this.#records.ownerOf(key) === undefined, 'a key has at most one owner');
    const epoch = this.#records.grantOwnership(key, cache);
    const value = this.#records.get(key)?.value ?? null;
    this.#locks.lock(key, epoch, () => this.#links.send(cache, { kind: 'owned', id, key, epoch, value }));
  }

  recall(key: string, owner: Owner): void {
    this.#recalled.set(key, owner);
    this.#links.send(owner.cache, { kind: 'recall', key, epoch: owner.epoch });
  }

  /** Retransmits the recalls. */
  tick(): void {
    for (const [key, owner] of this.#recalled) this.recall(key, owner);
  }

  /** A flush from a former owner is a duplicate: its data arrived when the key was returned. */
  onFlush(cache: number, { key, epoch, count, isLast, isChanged, value }: Flush): void {
    if (this.isOwner(key, { cache, epoch })) {
      if (isChanged) this.#records.set(key, value);
      if (isLast) this.#reclaim(key);
    }
    this.#acks.push({
      position: this.#records.position,
      cache,
      item: { kind: 'flushed', key, epoch, count },
    });
    this.sendDurableAcks();
  }

  protected isOwner(key: string, { cache, epoch }: Owner): boolean {
    const owner = this.#records.ownerOf(key);
    return owner?.cache === cache && owner.epoch === epoch;
  }

  #reclaim(key: string): void {
    this.#records.reclaim(key);
    if (this.#recalled.delete(key)) this.#locks.onReturned(key);
  }

  sendDurableAcks(): void {
    const safe = this.safePosition();
    const isDue = ({ position }: PendingAck) => position <= safe;
    for (const { cache, item } of this.#acks.filter(isDue)) this.#links.send(cache, item);
    this.#acks = this.#acks.filter((ack) => !isDue(ack));
  }

  /** The journal position up to which records are durable. */
  protected safePosition(): number {
    return this.#records.durable;
  }
}

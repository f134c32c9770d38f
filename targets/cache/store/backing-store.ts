/**
 * A backing store: holds the data and tracks which caches have each key. For write-behind
 * (`caching/write-behind.ts`), it grants a cache exclusive ownership of a key, and blocks other access until
 * the key is returned with its updates. Ownership is persisted before it is granted.
 *
 * A restarted store knows the owners but not the cached entries, so it stays silent until all its earlier
 * leases have expired.
 */
import type { ToCache, ToStore } from '../messages.ts';
import { Keys } from './keys.ts';
import type { Owner } from './records.ts';

type Flush = Extract<ToStore, { kind: 'flush' }>;

/** An acknowledgement to send once the journal is durable up to its position. */
interface Confirmation {
  readonly position: number;
  readonly cache: number;
  readonly item: ToCache;
}

export class BackingStore extends Keys {
  /** The keys being recalled, with their owners. */
  readonly #recalled = new Map<string, Owner>();
  #confirmations: Confirmation[] = [];
  /**
   * A new store is silent until its first record is durable, because even an empty store leases negative
   * entries.
   */
  #isNew = false;

  start(): void {
    this.records.recover(() => {
      this.#isNew = this.records.position === 0;
      this.env.log({ name: 'recovered', keys: this.records.size });
      if (this.#isNew) this.records.markUsed();
      this.env.after(this.#isNew ? 0 : this.gracePeriodMs(), () => this.startServing());
    });
  }

  /** The time after a restart until all earlier leases have expired. */
  protected gracePeriodMs(): number {
    return this.settings.leaseMs;
  }

  protected override onItem(cache: number, session: number, item: Exclude<ToStore, { kind: 'renew' }>): void {
    switch (item.kind) {
      case 'load':
        this.whenUnlockedOnce(item.key, { cache, id: item.id }, () => this.onLoad(cache, session, item));
        return;
      case 'change':
        this.whenUnlocked(item.change.key, () => this.onChange(cache, item.id, item.change));
        return;
      case 'own':
        this.whenUnlockedOnce(item.key, { cache, id: item.id }, () =>
          this.#grantOwnership(cache, item.id, item.key),
        );
        return;
      case 'flush':
        this.#onFlush(cache, item);
        return;
      case 'dropped':
        this.onDropped(cache, item.key, item.version);
    }
  }

  #grantOwnership(cache: number, id: number, key: string): void {
    const epoch = this.records.grantOwnership(key, cache);
    const value = this.records.get(key)?.value ?? null;
    this.lock(key, epoch, () => this.send(cache, { kind: 'owned', id, key, epoch, value }));
  }

  /** Recalls the key if a cache owns it, and waits for its return. */
  protected override whenUnowned(key: string, then: () => void): void {
    const owner = this.records.ownerOf(key);
    if (owner === undefined) {
      then();
      return;
    }
    const position = Number.POSITIVE_INFINITY;
    this.locks.set(key, { position, waitsFor: new Set(), acknowledge: () => {}, queue: [then] });
    this.#recalled.set(key, owner);
    this.#recall(key, owner);
  }

  #recall(key: string, { cache, epoch }: Owner): void {
    this.send(cache, { kind: 'recall', key, epoch });
  }

  protected override onTick(): void {
    super.onTick();
    for (const [key, owner] of this.#recalled) this.#recall(key, owner);
  }

  /** A flush from a former owner is a duplicate: its data arrived when the key was returned. */
  #onFlush(cache: number, { key, epoch, count, isLast, isChanged, value }: Flush): void {
    if (this.isOwner(key, { cache, epoch })) {
      if (isChanged) this.records.set(key, value);
      if (isLast) this.#reclaim(key);
    }
    const { position } = this.records;
    this.#confirmations.push({ position, cache, item: { kind: 'flushed', key, epoch, count } });
    this.#confirm();
  }

  protected isOwner(key: string, { cache, epoch }: Owner): boolean {
    const owner = this.records.ownerOf(key);
    return owner?.cache === cache && owner.epoch === epoch;
  }

  #reclaim(key: string): void {
    this.records.reclaim(key);
    if (this.#recalled.delete(key)) this.locks.get(key)!.position = this.records.position;
  }

  override endTurn(): void {
    if (this.#isNew) this.records.flush();
    else super.endTurn();
  }

  override onDurable(): void {
    this.#isNew = false;
    this.#confirm();
    super.onDurable();
  }

  #confirm(): void {
    const safe = this.safePosition();
    const isDue = ({ position }: Confirmation) => position <= safe;
    for (const { cache, item } of this.#confirmations.filter(isDue)) this.send(cache, item);
    this.#confirmations = this.#confirmations.filter((confirmation) => !isDue(confirmation));
  }

  /** The journal position up to which records are durable. */
  protected safePosition(): number {
    return this.records.durable;
  }
}

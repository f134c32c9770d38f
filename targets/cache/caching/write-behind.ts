/**
 * Write-behind caching. A write is acknowledged once it is on this cache's disk, and each key's latest value
 * is flushed to the store periodically. To stay linearizable, the cache first takes exclusive ownership of
 * the key: all other entries are invalidated, and other caches wait until it is returned. The cost is that
 * the key is unavailable while its owner is down.
 */
import type { DiskError, Env, NodeId } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';
import { F, type Request, STATUS } from '../requests.ts';
import { isSameValue } from '../same-value.ts';
import { wholeOf } from './core.ts';
import type { Waiter } from './loads.ts';
import { UnflushedKeys } from './unflushed.ts';
import { WriteThrough } from './write-through.ts';

type Owned = Extract<ToCache, { kind: 'owned' }>;

/** The retransmission interval. */
const RETRY_MS = 150;
/** A key that has been idle for this long is returned to its store. */
const IDLE_MS = 2000;
/** Owned keys may use this fraction of the memory budget, in addition to the cached entries. */
const SHARE = 0.25;
/** Estimated overhead per owned key. */
const KEY_BYTES = 256;

/** A key that this cache owns or is returning. */
interface OwnKey {
  readonly store: number;
  readonly epoch: number;
  value: Uint8Array | null;
  /** The number of updates made here, and how many of them the store has acknowledged. */
  count: number;
  flushed: number;
  /** The journal position of the last update. */
  position: number;
  /** The key is being returned to the store. */
  isLeaving: boolean;
  usedMs: number;
  flushedMs: number;
}

/** A request waiting for ownership of a key. `refuse` is called on timeout. */
interface KeyWaiter {
  readonly sinceMs: number;
  readonly use: (own: OwnKey) => void;
  readonly refuse: () => void;
}

interface OwnershipRequest {
  readonly store: number;
  readonly id: number;
  requestedMs: number;
  waiters: KeyWaiter[];
}

export abstract class WriteBehind extends WriteThrough {
  protected readonly unflushed: UnflushedKeys;
  readonly #own = new Map<string, OwnKey>();
  readonly #wanted = new Map<string, OwnershipRequest>();
  /** Replies held until the journal is durable up to their position. */
  #held: { readonly position: number; readonly send: () => void }[] = [];
  #bytes = 0;

  constructor(env: Env<Message>) {
    super(env);
    const onDurable = () => this.#onDurable();
    this.unflushed = new UnflushedKeys(env, {
      onDurable,
      onDiskError: (...error) => this.#onDiskError(...error),
    });
  }

  /**
   * Returns the keys owned before the restart, with their updates. Reloads the entries of the disk tier,
   * which must be revalidated before use.
   */
  protected recover(done: () => void): void {
    this.unflushed.recover(() => {
      for (const [key, { epoch, count, value }] of this.unflushed.entries()) {
        const own = this.#adopt(key, { store: this.storeOf(key), epoch, value });
        own.count = count;
        own.isLeaving = true;
      }
      this.disk.recover(
        (key, entry) => this.memory.put(this.keyRange(key), wholeOf(entry.value), entry.info),
        done,
      );
    });
  }

  #onDiskError(operation: string, error: DiskError): void {
    this.env.log({ name: 'disk-failed', operation, error });
    this.stop();
  }

  protected abstract stop(): void;

  // ---- requests ---------------------------------------------------------------------------------

  protected override change(client: NodeId, request: Request): void {
    const own = this.#ownKey(request.key);
    if (!request.isBehind || (own === undefined && this.#isFull())) super.change(client, request);
    else if (own !== undefined) this.#applyWrite(client, request, own);
    else {
      const refuse = () =>
        this.reply(client, { id: request.id, status: STATUS.rejected, value: null, replicas: 1 });
      this.#acquire(request.key, { refuse, use: (key) => this.#applyWrite(client, request, key) });
    }
  }

  #applyWrite(client: NodeId, { id, f, key, value, expected }: Request, own: OwnKey): void {
    const isApplied = f !== F.compareAndSet || isSameValue(own.value, expected);
    own.usedMs = this.env.monotonic();
    if (isApplied) {
      own.value = f === F.remove ? null : value;
      own.count++;
      own.position = this.unflushed.set(key, { epoch: own.epoch, count: own.count, value: own.value });
    }
    const status = isApplied ? STATUS.ok : STATUS.mismatch;
    this.#whenDurable(own, () => this.reply(client, { id, status, value: null, replicas: 1 }));
  }

  protected override load(key: string, waiter: Waiter): void {
    const read = (own: OwnKey) => {
      const { value } = own;
      own.usedMs = this.env.monotonic();
      this.#whenDurable(own, () => this.respond(waiter, value, own.epoch));
    };
    const own = this.#ownKey(key);
    if (own !== undefined) read(own);
    else if (this.#wanted.has(key)) this.#acquire(key, { use: read, refuse: () => this.reject(waiter) });
    else super.load(key, waiter);
  }

  /** Replies, including mismatches, must not reveal a value that a crash could undo. */
  #whenDurable({ position }: OwnKey, send: () => void): void {
    if (position <= this.safePosition()) send();
    else this.#held.push({ position, send });
  }

  /** The journal position up to which updates are durable. */
  protected safePosition(): number {
    return this.unflushed.durable;
  }

  #onDurable(): void {
    const safe = this.safePosition();
    const due = this.#held.filter(({ position }) => position <= safe);
    this.#held = this.#held.filter(({ position }) => position > safe);
    for (const { send } of due) send();
  }

  override endTurn(): void {
    this.unflushed.flush();
    super.endTurn();
  }

  // ---- acquiring and returning keys -------------------------------------------------------------

  #ownKey(key: string): OwnKey | undefined {
    const own = this.#own.get(key);
    return own?.isLeaving ? undefined : own;
  }

  #isFull(): boolean {
    return this.#bytes > SHARE * this.settings.memoryBytes;
  }

  #acquire(key: string, waiter: Omit<KeyWaiter, 'sinceMs'>): void {
    let wanted = this.#wanted.get(key);
    if (wanted === undefined) {
      wanted = { store: this.storeOf(key), id: this.nextId(), requestedMs: 0, waiters: [] };
      this.#wanted.set(key, wanted);
      this.#requestOwnership(key, wanted);
    }
    wanted.waiters.push({ ...waiter, sinceMs: this.env.monotonic() });
  }

  #requestOwnership(key: string, wanted: OwnershipRequest): void {
    wanted.requestedMs = this.env.monotonic();
    this.links[wanted.store]!.send({ kind: 'own', id: wanted.id, key });
  }

  protected onOwned(store: number, { id, key, epoch, value }: Owned): void {
    const own = this.#adopt(key, { store, epoch, value });
    const wanted = this.#wanted.get(key);
    if (wanted?.id !== id) {
      this.#leave(key, own);
      return;
    }
    this.#wanted.delete(key);
    for (const { use } of wanted.waiters) use(own);
  }

  /** Discards any state from an earlier ownership epoch, which the store already has. */
  #adopt(key: string, { store, epoch, value }: Pick<OwnKey, 'store' | 'epoch' | 'value'>): OwnKey {
    const before = this.#own.get(key);
    if (before !== undefined) {
      this.#forget(key);
      this.unflushed.remove(key);
    }
    const counts = { count: 0, flushed: 0, position: 0, isLeaving: false };
    const own = { store, epoch, value, ...counts, usedMs: this.env.monotonic(), flushedMs: 0 };
    this.#own.set(key, own);
    this.#bytes += KEY_BYTES + key.length;
    return own;
  }

  #forget(key: string): void {
    this.#own.delete(key);
    this.#bytes -= KEY_BYTES + key.length;
  }

  /** If this cache does not know the epoch, it never used it, and the store's value is current. */
  protected onRecall(store: number, key: string, epoch: number): void {
    const own = this.#own.get(key);
    if (own?.epoch === epoch) this.#leave(key, own);
    else {
      const nothing = { count: 0, isLast: true, isChanged: false, value: null };
      this.links[store]!.send({ kind: 'flush', key, epoch, ...nothing });
    }
  }

  #leave(key: string, own: OwnKey): void {
    own.isLeaving = true;
    this.#flush(key, own);
  }

  #flush(key: string, own: OwnKey): void {
    const { store, epoch, count, flushed, isLeaving: isLast, value } = own;
    own.flushedMs = this.env.monotonic();
    const isChanged = count > flushed;
    const update = { epoch, count, isLast, isChanged, value: isChanged ? value : null };
    this.links[store]!.send({ kind: 'flush', key, ...update });
  }

  protected onFlushed(key: string, epoch: number, count: number): void {
    const own = this.#own.get(key);
    if (own?.epoch !== epoch) return;
    own.flushed = Math.max(own.flushed, count);
    if (own.flushed < own.count) return;
    this.unflushed.remove(key);
    if (own.isLeaving) this.#forget(key);
  }

  protected override onTick(): void {
    super.onTick();
    const nowMs = this.env.monotonic();
    for (const [key, own] of this.#own) {
      if (!own.isLeaving && nowMs - own.usedMs > IDLE_MS) own.isLeaving = true;
      const isDue = nowMs - own.flushedMs >= (own.isLeaving ? RETRY_MS : this.settings.flushMs);
      if (isDue && (own.isLeaving || own.count > own.flushed)) this.#flush(key, own);
    }
    for (const [key, wanted] of this.#wanted) this.#checkRequest(key, wanted, nowMs);
  }

  #checkRequest(key: string, wanted: OwnershipRequest, nowMs: number): void {
    const isLate = ({ sinceMs }: KeyWaiter) => nowMs - sinceMs > this.timeoutMs();
    for (const { refuse } of wanted.waiters.filter(isLate)) refuse();
    wanted.waiters = wanted.waiters.filter((waiter) => !isLate(waiter));
    if (wanted.waiters.length === 0) this.#wanted.delete(key);
    else if (nowMs - wanted.requestedMs >= RETRY_MS) this.#requestOwnership(key, wanted);
  }
}

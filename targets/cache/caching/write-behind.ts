/**
 * Write-behind caching. A write is acknowledged once it is on this cache's disk, and each key's latest value
 * is flushed to the store periodically. To stay linearizable, the cache first takes exclusive ownership of
 * the key: all other entries are invalidated, and other caches wait until it is returned. The cost is that
 * the key is unavailable while its owner is down.
 */
import { assert, type DiskError, type Env, type NodeId } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';
import { F, type Request, STATUS } from '../requests.ts';
import { isSameValue } from '../same-value.ts';
import { type CacheSettings, settingsOf } from '../settings.ts';
import type { CacheContext } from './context.ts';
import type { Waiter } from './loads.ts';
import type { ReplyBuffer } from './reply-buffer.ts';
import type { Stores } from './stores.ts';
import { UnflushedKeys } from './unflushed.ts';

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

/** A request waiting for ownership of a key. `reject` is called on timeout, or if the breaker is open. */
interface KeyWaiter {
  readonly sinceMs: number;
  readonly use: (own: OwnKey) => void;
  readonly reject: () => void;
}

interface OwnershipRequest {
  readonly store: number;
  readonly id: number;
  requestedMs: number;
  waiters: KeyWaiter[];
}

export interface WriteBehindOptions {
  /** How long a request may wait for ownership of its key. */
  readonly timeoutMs: number;
  onDiskError(operation: string, error: DiskError): void;
}

export class WriteBehind {
  readonly #env: Env<Message>;
  readonly #settings: CacheSettings;
  readonly #stores: Stores;
  readonly #replies: ReplyBuffer;
  readonly #timeoutMs: number;
  readonly #unflushed: UnflushedKeys;
  readonly #own = new Map<string, OwnKey>();
  readonly #acquiring = new Map<string, OwnershipRequest>();
  /** Replies held until the journal is durable up to their position. */
  #held: { readonly position: number; readonly send: () => void }[] = [];
  #bytes = 0;

  constructor({ env, stores, replies }: CacheContext, { timeoutMs, onDiskError }: WriteBehindOptions) {
    this.#env = env;
    this.#settings = settingsOf(env);
    this.#stores = stores;
    this.#replies = replies;
    this.#timeoutMs = timeoutMs;
    this.#unflushed = new UnflushedKeys(env, { onDurable: () => this.#onDurable(), onDiskError });
  }

  /** For invariants. */
  get unflushed(): Pick<UnflushedKeys, 'entries' | 'position' | 'durable'> {
    return this.#unflushed;
  }

  /** The keys that this cache owns or is acquiring. */
  get ownedCount(): number {
    return this.#own.size + this.#acquiring.size;
  }

  /** The number of keys with updates that their store has not acknowledged. */
  get unflushedCount(): number {
    return this.#unflushed.size;
  }

  /** Recovers the keys owned before the restart, which are then returned with their updates. */
  recover(done: () => void): void {
    this.#unflushed.recover(() => {
      for (const [key, { epoch, count, value }] of this.#unflushed.entries()) {
        const own = this.#adopt(key, { store: this.#stores.storeOf(key), epoch, value });
        own.count = count;
        own.isLeaving = true;
      }
      done();
    });
  }

  // ---- requests ---------------------------------------------------------------------------------

  /** Returns false if there is no room to own another key. The write must then go through to the store. */
  tryWrite(client: NodeId, request: Request): boolean {
    const own = this.#ownKey(request.key);
    if (own !== undefined) this.#applyWrite(client, request, own);
    else if (this.#isFull()) return false;
    else {
      const reject = () => this.#replies.status({ client, id: request.id }, STATUS.rejected);
      this.#acquire(request.key, { reject, use: (key) => this.#applyWrite(client, request, key) });
    }
    return true;
  }

  #applyWrite(client: NodeId, { id, f, key, value, expected }: Request, own: OwnKey): void {
    assert(!own.isLeaving, 'a key that is being returned must not be written');
    const isApplied = f !== F.compareAndSet || isSameValue(own.value, expected);
    own.usedMs = this.#env.monotonic();
    if (isApplied) {
      own.value = f === F.remove ? null : value;
      own.count++;
      own.position = this.#unflushed.set(key, { epoch: own.epoch, count: own.count, value: own.value });
    }
    const status = isApplied ? STATUS.ok : STATUS.mismatch;
    this.#whenDurable(own, () => this.#replies.status({ client, id }, status));
  }

  /** Returns false if this cache neither owns nor is acquiring the key. It must then be loaded. */
  tryRead(key: string, waiter: Waiter): boolean {
    const read = (own: OwnKey) => {
      const { value } = own;
      own.usedMs = this.#env.monotonic();
      this.#whenDurable(own, () => this.#replies.value(waiter, value, own.epoch));
    };
    const own = this.#ownKey(key);
    if (own !== undefined) read(own);
    else if (this.#acquiring.has(key))
      this.#acquire(key, { use: read, reject: () => this.#replies.status(waiter, STATUS.rejected) });
    else return false;
    return true;
  }

  /** Replies, including mismatches, must not reveal a value that a crash could undo. */
  #whenDurable({ position }: OwnKey, send: () => void): void {
    if (position <= this.safePosition()) send();
    else this.#held.push({ position, send });
  }

  /** The journal position up to which updates are durable. */
  protected safePosition(): number {
    return this.#unflushed.durable;
  }

  #onDurable(): void {
    const safe = this.safePosition();
    const due = this.#held.filter(({ position }) => position <= safe);
    this.#held = this.#held.filter(({ position }) => position > safe);
    for (const { send } of due) send();
  }

  endTurn(): void {
    this.#unflushed.flush();
  }

  // ---- acquiring and returning keys -------------------------------------------------------------

  #ownKey(key: string): OwnKey | undefined {
    const own = this.#own.get(key);
    return own?.isLeaving ? undefined : own;
  }

  #isFull(): boolean {
    return this.#bytes > SHARE * this.#settings.memoryBytes;
  }

  #acquire(key: string, waiter: Omit<KeyWaiter, 'sinceMs'>): void {
    const store = this.#stores.storeOf(key);
    if (this.#stores.isBreakerOpen(store)) {
      waiter.reject();
      return;
    }
    let request = this.#acquiring.get(key);
    if (request === undefined) {
      request = { store, id: this.#stores.nextRequestId(), requestedMs: 0, waiters: [] };
      this.#acquiring.set(key, request);
      this.#requestOwnership(key, request);
    }
    request.waiters.push({ ...waiter, sinceMs: this.#env.monotonic() });
  }

  #requestOwnership(key: string, request: OwnershipRequest): void {
    if (!this.#stores.tryCall(request.store)) return;
    request.requestedMs = this.#env.monotonic();
    this.#stores.send(request.store, { kind: 'own', id: request.id, key });
  }

  onOwned(store: number, { id, key, epoch, value }: Owned): void {
    const own = this.#adopt(key, { store, epoch, value });
    const request = this.#acquiring.get(key);
    if (request?.id !== id) {
      this.#release(key, own);
      return;
    }
    this.#acquiring.delete(key);
    for (const { use } of request.waiters) use(own);
  }

  /** Discards any state from an earlier ownership epoch, which the store already has. */
  #adopt(key: string, { store, epoch, value }: Pick<OwnKey, 'store' | 'epoch' | 'value'>): OwnKey {
    const before = this.#own.get(key);
    if (before !== undefined) {
      this.#drop(key);
      this.#unflushed.remove(key);
    }
    const counts = { count: 0, flushed: 0, position: 0, isLeaving: false };
    const own = { store, epoch, value, ...counts, usedMs: this.#env.monotonic(), flushedMs: 0 };
    this.#own.set(key, own);
    this.#bytes += KEY_BYTES + key.length;
    return own;
  }

  #drop(key: string): void {
    const wasOwned = this.#own.delete(key);
    assert(wasOwned, 'only an owned key counts against the budget');
    this.#bytes -= KEY_BYTES + key.length;
    assert((this.#bytes === 0) === (this.#own.size === 0), 'the memory of owned keys is miscounted');
  }

  /** If this cache does not know the epoch, it never used it, and the store's value is current. */
  onRecall(store: number, key: string, epoch: number): void {
    const own = this.#own.get(key);
    if (own?.epoch === epoch) this.#release(key, own);
    else {
      const nothing = { count: 0, isLast: true, isChanged: false, value: null };
      this.#stores.send(store, { kind: 'flush', key, epoch, ...nothing });
    }
  }

  #release(key: string, own: OwnKey): void {
    own.isLeaving = true;
    this.#flush(key, own);
  }

  #flush(key: string, own: OwnKey): void {
    const { store, epoch, count, flushed, isLeaving: isLast, value } = own;
    own.flushedMs = this.#env.monotonic();
    const isChanged = count > flushed;
    const update = { epoch, count, isLast, isChanged, value: isChanged ? value : null };
    this.#stores.send(store, { kind: 'flush', key, ...update });
  }

  onFlushed(key: string, epoch: number, count: number): void {
    const own = this.#own.get(key);
    if (own?.epoch !== epoch) return;
    own.flushed = Math.max(own.flushed, count);
    if (own.flushed < own.count) return;
    this.#unflushed.remove(key);
    if (own.isLeaving) this.#drop(key);
  }

  tick(): void {
    assert(this.#unflushed.size <= this.#own.size, 'an unflushed key must be owned, or it is never flushed');
    const nowMs = this.#env.monotonic();
    for (const [key, own] of this.#own) {
      if (!own.isLeaving && nowMs - own.usedMs > IDLE_MS) own.isLeaving = true;
      const isDue = nowMs - own.flushedMs >= (own.isLeaving ? RETRY_MS : this.#settings.flushMs);
      const isWanted = isDue && (own.isLeaving || own.count > own.flushed);
      if (isWanted && this.#stores.tryCall(own.store)) this.#flush(key, own);
    }
    for (const [key, request] of this.#acquiring) this.#checkRequest(key, request, nowMs);
  }

  #checkRequest(key: string, request: OwnershipRequest, nowMs: number): void {
    const isOpen = this.#stores.isBreakerOpen(request.store);
    const isLate = ({ sinceMs }: KeyWaiter) => isOpen || nowMs - sinceMs > this.#timeoutMs;
    for (const { reject } of request.waiters.filter(isLate)) reject();
    request.waiters = request.waiters.filter((waiter) => !isLate(waiter));
    if (request.waiters.length === 0) this.#acquiring.delete(key);
    else if (nowMs - request.requestedMs >= RETRY_MS) this.#requestOwnership(key, request);
  }
}

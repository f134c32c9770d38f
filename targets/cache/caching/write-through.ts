/**
 * Write-through caching. A write is forwarded to the key's store and acknowledged when the store has applied
 * it. It is sent only once, so a timeout means an unknown outcome.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';
import { F, type Request, STATUS } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import type { CacheContext } from './context.ts';
import type { Entries } from './entries.ts';
import type { ReplyBuffer, Requester } from './reply-buffer.ts';
import { NO_LEASE, type Stores } from './stores.ts';

type Changed = Extract<ToCache, { kind: 'changed' }>;

/** Added to the time that a store may spend waiting for leases to expire. */
const TIMEOUT_MS = 1000;
const LEASES = 1.5;

/** A write that the store has not acknowledged. */
interface PendingWrite extends Requester {
  readonly key: string;
  readonly value: Uint8Array | null;
  readonly sinceMs: number;
}

export class WriteThrough {
  /** How long a write may wait for its store. */
  readonly timeoutMs: number;
  readonly #env: Env<Message>;
  readonly #stores: Stores;
  readonly #entries: Entries;
  readonly #replies: ReplyBuffer;
  readonly #pending = new Map<number, PendingWrite>();

  constructor({ env, stores, entries, replies }: CacheContext) {
    this.timeoutMs = TIMEOUT_MS + LEASES * settingsOf(env).leaseMs;
    this.#env = env;
    this.#stores = stores;
    this.#entries = entries;
    this.#replies = replies;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  write(client: NodeId, { id, f, key, value, expected }: Request): void {
    const store = this.#stores.storeOf(key);
    if (!this.#stores.isAvailable(store) || !this.#stores.tryCall(store)) {
      this.#replies.status({ client, id }, STATUS.rejected);
      return;
    }
    const number = this.#stores.nextRequestId();
    const next = f === F.remove ? null : value;
    this.#pending.set(number, { client, id, key, value: next, sinceMs: this.#env.monotonic() });
    const change = { key, value: next, expected: f === F.compareAndSet ? expected : null };
    this.#stores.send(store, { kind: 'change', id: number, change });
  }

  /** All older entries have been invalidated, so the new value can be cached. */
  onChanged(store: number, { id, version, session }: Changed): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    const { key, value } = pending;
    const status = version === 0 ? STATUS.mismatch : STATUS.ok;
    this.#replies.status(pending, status);
    const lease = this.#stores.leaseIn(store, session);
    if (version === 0 || lease === NO_LEASE) return;
    const info = this.#entries.withExpiry({ version, lease, load: id, knownMs: this.#env.monotonic() });
    this.#entries.put(key, value, info);
  }

  tick(): void {
    const nowMs = this.#env.monotonic();
    for (const [number, pending] of this.#pending) {
      if (nowMs - pending.sinceMs < this.timeoutMs) return;
      this.#pending.delete(number);
      this.#replies.status(pending, STATUS.unknown);
    }
  }
}

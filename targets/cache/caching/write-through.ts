/**
 * Write-through caching. A write is forwarded to the key's store and acknowledged when the store has applied
 * it. It is sent only once, so a timeout means an unknown outcome.
 */
import type { NodeId } from '../../../src/index.ts';
import type { ToCache } from '../messages.ts';
import { F, type Request, STATUS } from '../requests.ts';
import { NO_LEASE } from './core.ts';
import { Loads } from './loads.ts';

type Changed = Extract<ToCache, { kind: 'changed' }>;

/** Added to the time that a store may spend waiting for leases to expire. */
const TIMEOUT_MS = 1000;
const LEASES = 1.5;

/** A write that the store has not acknowledged. */
interface PendingWrite {
  readonly client: NodeId;
  readonly id: number;
  readonly key: string;
  readonly value: Uint8Array | null;
  readonly sinceMs: number;
}

export abstract class WriteThrough extends Loads {
  readonly #pending = new Map<number, PendingWrite>();

  protected change(client: NodeId, { id, f, key, value, expected }: Request): void {
    const store = this.storeOf(key);
    if (!this.isLeased(store)) {
      this.reply(client, { id, status: STATUS.rejected, value: null, replicas: 1 });
      return;
    }
    const number = this.nextId();
    const next = f === F.remove ? null : value;
    this.#pending.set(number, { client, id, key, value: next, sinceMs: this.env.monotonic() });
    const change = { key, value: next, expected: f === F.compareAndSet ? expected : null };
    this.links[store]!.send({ kind: 'change', id: number, change });
  }

  /** All older entries have been invalidated, so the new value can be cached. */
  protected onChanged(store: number, { id, version, session }: Changed): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    const { client, key, value } = pending;
    const status = version === 0 ? STATUS.mismatch : STATUS.ok;
    this.reply(client, { id: pending.id, status, value: null, replicas: 1 });
    const lease = this.leaseIn(store, session);
    if (version === 0 || lease === NO_LEASE) return;
    const info = this.infoOf({ version, lease, load: id, knownMs: this.env.monotonic() });
    this.keep(key, value, info);
  }

  protected timeoutMs(): number {
    return TIMEOUT_MS + LEASES * this.settings.leaseMs;
  }

  protected override onTick(): void {
    super.onTick();
    const timeoutMs = this.timeoutMs();
    const nowMs = this.env.monotonic();
    for (const [number, { client, id, sinceMs }] of this.#pending) {
      if (nowMs - sinceMs < timeoutMs) return;
      this.#pending.delete(number);
      this.reply(client, { id, status: STATUS.unknown, value: null, replicas: 1 });
    }
  }
}

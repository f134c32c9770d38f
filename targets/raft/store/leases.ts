/**
 * Leases, as in etcd: keys attached to a lease are deleted when it is revoked. A lease is stored as an entry
 * under a reserved key, so snapshots and rollbacks cover it. Its remaining time is not replicated; the leader
 * tracks it in `lessor.ts`.
 */
import { Reader, readValue, Writer, writeValue } from '../../../src/index.ts';
import { CompositeKey, numberAt } from './composite-key.ts';
import { allLeases } from './key-space.ts';
import { TransactionAborted } from './protocol.ts';
import { Slice } from './slice.ts';
import { Version } from './version.ts';
import type { Versions } from './versions.ts';

/** Tracks lease expiry. */
export interface LeaseClock {
  /** The lease's TTL starts again. */
  onRenewed(lease: number, ttlMs: number): void;
  /** The state is about to be replaced, with whatever leases the new one has. */
  onCleared(): void;
}

export class Leases {
  clock: LeaseClock | null = null;
  readonly #keys = allLeases();
  readonly #versions: Versions;
  readonly #composite = new CompositeKey();
  readonly #found = new Slice();
  readonly #version = new Version();
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #writer = new Writer(16);

  constructor(versions: Versions) {
    this.#versions = versions;
  }

  #keyOf(lease: number): Slice {
    return this.#composite.numberLast(this.#keys.from, lease);
  }

  has(lease: number): boolean {
    return this.#versions.reader.find(this.#keyOf(lease), this.#found);
  }

  /** The lease's TTL, or null if it does not exist. */
  ttlMsOf(lease: number): number | null {
    return this.has(lease) ? this.#ttlMs(this.#found) : null;
  }

  #ttlMs(version: Slice): number {
    const { bytes, start, end } = this.#version.read(version, this.#reader).value;
    return readValue(this.#reader.reset(bytes, start, end)) as number;
  }

  /** Grants a lease. Its id is the revision of the current transaction. */
  grant(ttlMs: number): number {
    const lease = this.#versions.revision + 1;
    writeValue(ttlMs, this.#writer.clear());
    const value = new Slice().set(this.#writer.buffer, 0, this.#writer.length);
    this.#versions.put(this.#keyOf(lease), value, 0);
    this.clock?.onRenewed(lease, ttlMs);
    return lease;
  }

  /** Keep-alive. Does not change the replicated state. */
  renew(lease: number): void {
    const ttlMs = this.ttlMsOf(lease);
    if (ttlMs === null) throw TransactionAborted.of('no-lease');
    this.clock?.onRenewed(lease, ttlMs);
  }

  /** Deletes up to `keysMax` attached keys, and the lease once none is left. Returns the number of keys. */
  revoke(lease: number, keysMax: number): number {
    for (let count = 0; count < keysMax; count++) {
      const key = this.#versions.attached.firstOf(lease);
      if (key === null) {
        this.#versions.remove(this.#keyOf(lease));
        return count;
      }
      this.#versions.remove(key);
    }
    return keysMax;
  }

  each(visit: (lease: number, ttlMs: number) => void): void {
    this.#versions.reader.range(this.#keys, (key, version) => {
      visit(numberAt(key.bytes, key.start + 1), this.#ttlMs(version));
      return true;
    });
  }
}

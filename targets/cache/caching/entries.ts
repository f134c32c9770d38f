/**
 * A cache's entries, in memory and on disk. An entry is current while its lease lasts, because the store
 * invalidates it before any write (`store/locks.ts`). After that it can serve only bounded-staleness reads,
 * until the store revalidates it.
 */
import { type Env, Writer } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { DRIFT_RATIO, settingsOf } from '../settings.ts';
import type { Range } from '../tiers/blocks.ts';
import { type DiskEntry, DiskTier } from '../tiers/disk.ts';
import { type EntryInfo, MemoryTier } from '../tiers/memory.ts';
import { policyOf } from '../tiers/policies.ts';
import { NONE } from '../tiers/slot-lists.ts';
import type { Stores } from './stores.ts';

const JITTER_RATIO = 0.1;

export class Entries {
  readonly memory: MemoryTier;
  readonly disk: DiskTier;
  readonly #env: Env<Message>;
  readonly #stores: Stores;
  readonly #ttlMs: number;
  readonly #keyWriter = new Writer(64);

  constructor(env: Env<Message>, stores: Stores) {
    const { memoryBytes: budgetBytes, policy, diskBytes, ttlMs } = settingsOf(env);
    this.memory = new MemoryTier({ budgetBytes, policy: policyOf(policy) });
    this.disk = new DiskTier(env.disk, diskBytes);
    this.#env = env;
    this.#stores = stores;
    this.#ttlMs = ttlMs;
  }

  /** Reloads the entries of the disk tier, which must be revalidated before use. */
  recover(done: () => void): void {
    this.disk.recover((key, entry) => this.promote(key, entry), done);
  }

  /** The key's slot in memory, or `NONE`. */
  find(key: string): number {
    return this.memory.find(this.#rangeOf(key));
  }

  /** Null for a negative entry. */
  valueAt(slot: number): Uint8Array | null {
    return this.memory.isAbsent(slot) ? null : this.memory.valueOf(slot);
  }

  /** True if the entry satisfies the staleness bound. */
  isUsable(slot: number, staleMs: number, nowMs: number): boolean {
    const { memory } = this;
    if (nowMs >= memory.expiresMsOf(slot)) return false;
    const earliestMs = nowMs - staleMs * (1 - DRIFT_RATIO);
    return earliestMs < this.#stores.leaseEndMs(memory.leaseOf(slot)) || earliestMs < memory.knownMsOf(slot);
  }

  /** Caches a value, or a negative entry for null. A value too large for memory may still fit on disk. */
  put(key: string, value: Uint8Array | null, info: EntryInfo): void {
    this.memory.put(this.#rangeOf(key), value === null ? null : wholeOf(value), info);
    if (value !== null) this.disk.add(key, { info, value });
    else this.disk.remove(key);
  }

  /** Copies an entry from the disk tier into memory. */
  promote(key: string, { value, info }: DiskEntry): void {
    this.memory.put(this.#rangeOf(key), wholeOf(value), info);
  }

  /** Removes any entry older than `version`. */
  invalidate(key: string, version: number): void {
    const slot = this.find(key);
    if (slot !== NONE && this.memory.versionOf(slot) < version) this.memory.remove(slot);
    this.invalidateOnDisk(key);
  }

  protected invalidateOnDisk(key: string): void {
    this.disk.remove(key);
  }

  /** Adds jitter to the TTL, so that entries loaded together do not expire together. */
  withExpiry(info: Omit<EntryInfo, 'expiresMs'>): EntryInfo {
    return { ...info, expiresMs: info.knownMs + this.#ttlMs * (1 - JITTER_RATIO * this.#env.random.unit()) };
  }

  /** The key's UTF-8 bytes, valid until the next call. */
  #rangeOf(key: string): Range {
    const bytes = this.#keyWriter.clear().string(key).bytesView();
    let start = 1;
    while (bytes[start - 1]! >= 0x80) start++;
    return { bytes, start, end: bytes.length };
  }
}

function wholeOf(bytes: Uint8Array): Range {
  return { bytes, start: 0, end: bytes.length };
}

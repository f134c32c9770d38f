/**
 * Per-client byte quotas, as token buckets. A client in debt is rejected as `busy`, and retries until its
 * bucket has refilled.
 */
import type { NodeId } from '../../../src/index.ts';

/** A full bucket equals a new one, so those are dropped at this interval. */
const CLEAN_MS = 1000;

interface Account {
  /** Negative if the client is in debt. */
  bytes: number;
  atMs: number;
}

export class Quotas {
  readonly #bytesPerS: number;
  readonly #accounts = new Map<NodeId, Account>();
  #cleanedMs = 0;

  /** `bytesPerS` is each client's rate and burst size. 0 disables quotas. */
  constructor(bytesPerS: number) {
    this.#bytesPerS = bytesPerS;
  }

  isAllowed(client: NodeId, nowMs: number): boolean {
    return this.#bytesPerS === 0 || this.#accountOf(client, nowMs).bytes >= 0;
  }

  charge(client: NodeId, bytes: number, nowMs: number): void {
    if (this.#bytesPerS > 0) this.#accountOf(client, nowMs).bytes -= bytes;
  }

  #accountOf(client: NodeId, nowMs: number): Account {
    this.#clean(nowMs);
    const account = this.#accounts.get(client) ?? { bytes: this.#bytesPerS, atMs: nowMs };
    account.bytes = this.#refilled(account, nowMs);
    account.atMs = nowMs;
    this.#accounts.set(client, account);
    return account;
  }

  #refilled({ bytes, atMs }: Account, nowMs: number): number {
    const full = this.#bytesPerS;
    return Math.min(full, bytes + (full * (nowMs - atMs)) / 1000);
  }

  #clean(nowMs: number): void {
    if (nowMs - this.#cleanedMs < CLEAN_MS) return;
    this.#cleanedMs = nowMs;
    for (const [client, account] of this.#accounts)
      if (this.#refilled(account, nowMs) === this.#bytesPerS) this.#accounts.delete(client);
  }
}

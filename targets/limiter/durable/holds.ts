/**
 * The holders of concurrency slots. Each hold has a unique id, which makes acquire and release idempotent.
 */
import { type Codec, wire } from '../../../src/index.ts';

const { float, list, record, text, uint } = wire;

export interface AcquireOp {
  readonly kind: 'hold';
  readonly key: string;
  readonly hold: string;
  /** Maximum number of concurrent holds on this key. */
  readonly slots: number;
  readonly leaseMs: number;
}

export interface ReleaseOp {
  readonly kind: 'release';
  readonly key: string;
  readonly hold: string;
}

export interface Hold {
  readonly key: string;
  readonly hold: string;
  readonly untilMs: number;
}

export const holdFields = { key: text, hold: text, slots: uint, leaseMs: float } as const;
export const releaseFields = { key: text, hold: text } as const;
export const holds: Codec<readonly Hold[]> = list(record<Hold>({ key: text, hold: text, untilMs: float }));

export class Holds {
  readonly #byKey = new Map<string, Map<string, number>>();

  get size(): number {
    return this.#byKey.size;
  }

  /**
   * Acquires a slot. `lastMs` is an upper bound on the time of acquisition. Returns 0 if the hold has a slot,
   * otherwise the time until the next lease expires.
   */
  hold({ key, hold, slots, leaseMs }: AcquireOp, nowMs: number, lastMs: number): number {
    this.expire(key, nowMs);
    const held = this.#byKey.get(key) ?? new Map<string, number>();
    if (held.has(hold)) return 0;
    if (held.size >= slots) return Math.min(...held.values()) - nowMs;
    held.set(hold, lastMs + leaseMs);
    this.#byKey.set(key, held);
    return 0;
  }

  release({ key, hold }: ReleaseOp): void {
    const held = this.#byKey.get(key);
    held?.delete(hold);
    if (held?.size === 0) this.#byKey.delete(key);
  }

  /** Drops the key's expired holds. */
  protected expire(key: string, nowMs: number): void {
    const held = this.#byKey.get(key);
    if (held === undefined) return;
    for (const [hold, untilMs] of held) if (untilMs <= nowMs) held.delete(hold);
    if (held.size === 0) this.#byKey.delete(key);
  }

  expireAll(nowMs: number): void {
    for (const key of [...this.#byKey.keys()]) this.expire(key, nowMs);
  }

  save(): readonly Hold[] {
    return [...this.#byKey].flatMap(([key, held]) =>
      [...held].map(([hold, untilMs]) => ({ key, hold, untilMs })),
    );
  }

  restore(all: readonly Hold[]): void {
    this.#byKey.clear();
    for (const { key, hold, untilMs } of all) {
      const held = this.#byKey.get(key) ?? new Map<string, number>();
      held.set(hold, untilMs);
      this.#byKey.set(key, held);
    }
  }
}

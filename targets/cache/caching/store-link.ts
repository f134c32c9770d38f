/**
 * A cache's side of its session with a store. The lease is timed from when the renewal was requested, and is
 * shortened by the drift bound, so it expires here before it does on the store. Renewals are also the probes
 * of the link's circuit breaker, so that a wait for one locked key never opens it.
 */
import type { Env } from '../../../src/index.ts';
import { CircuitBreaker } from '../../shared/circuit-breaker.ts';
import type { Message, ToCache, ToStore } from '../messages.ts';
import { DRIFT_RATIO, settingsOf, TICK_MS } from '../settings.ts';

type Frame = Extract<Message, { kind: 'to-cache' }>;

/** Renewals per lease period. */
const RENEWALS_PER_LEASE = 5;
/** A store that has been silent for this long is probed at this interval. */
const PROBE_MS = 150;
const BREAKER_TIMEOUT_MS = 500;

export class StoreLink {
  readonly breaker: CircuitBreaker;
  readonly #env: Env<Message>;
  readonly #store: number;
  readonly #incarnation: number;
  /** The store's incarnation, and the number of its last message. */
  #storeIncarnation = 0;
  #last = 0;
  #sent = 0;
  #items: ToStore[] = [];
  #renewedMs = Number.NEGATIVE_INFINITY;
  /** The session id; 0 until the first renewal. */
  session = 0;

  constructor(env: Env<Message>, store: number, incarnation: number) {
    this.#env = env;
    this.#store = store;
    this.#incarnation = incarnation;
    this.breaker = new CircuitBreaker({
      store: env.nodes[store]!,
      timeoutMs: BREAKER_TIMEOUT_MS,
      log: (event) => env.log(event),
    });
  }

  /** Requests a lease renewal if one is due. */
  tick(): void {
    const nowMs = this.#env.monotonic();
    this.breaker.tick(nowMs);
    const regularMs = settingsOf(this.#env).leaseMs / RENEWALS_PER_LEASE;
    const gapMs = this.breaker.silentMs(nowMs) >= PROBE_MS ? Math.min(regularMs, PROBE_MS) : regularMs;
    if (nowMs - this.#renewedMs < gapMs - TICK_MS / 2) return;
    this.#renewedMs = nowMs;
    this.breaker.onCall(nowMs);
    this.send({ kind: 'renew', stampMs: Math.floor(nowMs) });
  }

  /** Returns the message's items, or none if it is a duplicate. */
  accept({ incarnation, number, items }: Frame): readonly ToCache[] {
    if (incarnation !== this.#storeIncarnation) this.#last = 0;
    this.#storeIncarnation = incarnation;
    if (number <= this.#last) return [];
    this.#last = number;
    this.breaker.onSuccess();
    return items;
  }

  /** The expiry of a lease that was requested at `stampMs`. */
  leaseEndMs(stampMs: number): number {
    return stampMs + settingsOf(this.#env).leaseMs * (1 - DRIFT_RATIO);
  }

  send(item: ToStore): void {
    this.#items.push(item);
  }

  endTurn(): void {
    if (this.#items.length === 0) return;
    const items = this.#items;
    this.#items = [];
    const frame = { incarnation: this.#incarnation, number: ++this.#sent, session: this.session, items };
    this.#env.send(this.#env.nodes[this.#store]!, { kind: 'to-store', ...frame });
  }
}

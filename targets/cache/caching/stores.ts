/** A cache's links to the backing stores, and the leases that it holds from them. */
import { assert, type Env, hashString, type NodeId } from '../../../src/index.ts';
import type { Message, ToCache, ToStore } from '../messages.ts';
import { rolesOf } from '../settings.ts';
import { StoreLink } from './store-link.ts';

type Renewed = Extract<ToCache, { kind: 'renewed' }>;

const INCARNATIONS = 0x4000_0000;
/** The lease id of an entry that has no lease. */
export const NO_LEASE = 0;

export class Stores {
  readonly #env: Env<Message>;
  /** These three are indexed by store: its index in `env.nodes`, its link, and the lease for new entries. */
  readonly #nodes: readonly number[];
  readonly #links: readonly StoreLink[];
  readonly #leases: number[];
  /** The expiry of each lease, by lease id. */
  readonly #leaseEndsMs = [Number.NEGATIVE_INFINITY];
  /** Starts at a random value, so that a reply to a request from before a restart matches nothing. */
  #lastId: number;

  constructor(env: Env<Message>) {
    this.#env = env;
    this.#nodes = rolesOf(env).stores;
    const incarnation = 1 + env.random.int(INCARNATIONS);
    this.#lastId = env.random.int(INCARNATIONS);
    this.#links = this.#nodes.map((store) => new StoreLink(env, store, incarnation));
    this.#leases = this.#links.map(() => NO_LEASE);
  }

  /** The index of the store that holds the key. */
  storeOf(key: string): number {
    return this.#links.length === 1 ? 0 : (hashString(key) >>> 0) % this.#links.length;
  }

  /** -1 if the node is not a store. */
  indexOf(node: NodeId): number {
    return this.#nodes.indexOf(this.#env.nodes.indexOf(node));
  }

  nextRequestId(): number {
    return ++this.#lastId;
  }

  /** Whether the store's circuit breaker lets a request pass now. Replies to the store need no permit. */
  tryCall(store: number): boolean {
    return this.#links[store]!.breaker.tryCall(this.#env.monotonic());
  }

  /** A new request has a chance: the cache holds a lease, and the breaker is not open. */
  isAvailable(store: number): boolean {
    return this.isLeased(store) && !this.isBreakerOpen(store);
  }

  isBreakerOpen(store: number): boolean {
    return this.#links[store]!.breaker.isOpen;
  }

  /** That of the worst link. */
  get breakerMetric(): number {
    return Math.max(...this.#links.map(({ breaker }) => breaker.metric));
  }

  send(store: number, item: ToStore): void {
    this.#links[store]!.send(item);
  }

  /** Returns the message's items, or none if it is a duplicate. */
  accept(store: number, frame: Extract<Message, { kind: 'to-cache' }>): readonly ToCache[] {
    return this.#links[store]!.accept(frame);
  }

  tick(): void {
    for (const link of this.#links) link.tick();
  }

  endTurn(): void {
    for (const link of this.#links) link.endTurn();
  }

  // ---- leases -----------------------------------------------------------------------------------

  onRenewed(store: number, { session, stampMs }: Renewed): void {
    if (session === 0) return;
    const link = this.#links[store]!;
    if (session !== link.session) {
      link.session = session;
      this.#leases[store] = this.newLease(this.#leases[store]!);
    }
    const lease = this.#leases[store]!;
    assert(lease !== NO_LEASE, 'entries without a lease must never become valid');
    this.#leaseEndsMs[lease] = link.leaseEndMs(stampMs);
  }

  /** Entries of the previous session may have missed invalidations, so they keep the expired lease. */
  protected newLease(_before: number): number {
    return this.#leaseEndsMs.push(Number.NEGATIVE_INFINITY) - 1;
  }

  leaseEndMs(lease: number): number {
    return this.#leaseEndsMs[lease]!;
  }

  /** The session's lease, if the session is current and has not expired. */
  leaseIn(store: number, session: number): number {
    const isCurrent = session !== 0 && session === this.#links[store]!.session;
    return isCurrent && this.isLeased(store) ? this.#leases[store]! : NO_LEASE;
  }

  /** True if this cache holds a valid lease from the store. */
  isLeased(store: number): boolean {
    return this.#env.monotonic() < this.leaseEndMs(this.#leases[store]!);
  }

  leasedSession(store: number): number | null {
    return this.isLeased(store) ? this.#links[store]!.session : null;
  }

  get areAllLeased(): boolean {
    return this.#links.every((_, store) => this.isLeased(store));
  }
}

/**
 * What all parts of a cache share: its entries (*copies*), their leases, and messaging. A cache is one object
 * built from a chain of subclasses: Core → Loads → WriteThrough → WriteBehind → Cache.
 *
 * An entry is current while its lease lasts, because the store invalidates it before any write
 * (`store/backing-store.ts`). After that it can serve only bounded-staleness reads, until the store
 * revalidates it.
 */
import { type Env, hashString, type NodeId, Writer } from '../../../src/index.ts';
import type { Message, ToCache } from '../messages.ts';
import { type Reply, STATUS, tracedBytes, writeReply } from '../requests.ts';
import { type CacheSettings, DRIFT_RATIO, rolesOf, settingsOf } from '../settings.ts';
import type { Range } from '../tiers/blocks.ts';
import { DiskTier } from '../tiers/disk.ts';
import { type EntryInfo, MemoryTier } from '../tiers/memory.ts';
import { policyOf } from '../tiers/policies.ts';
import { ReplyBuffer } from './reply-buffer.ts';
import { StoreLink } from './store-link.ts';

type Renewed = Extract<ToCache, { kind: 'renewed' }>;

const INCARNATIONS = 0x4000_0000;
const JITTER_RATIO = 0.1;
/** The lease id of an entry that has no lease. */
export const NO_LEASE = 0;

/** The client and request that a reply goes to. */
export interface Requester {
  readonly client: NodeId;
  readonly id: number;
  /** The reply must report which load fetched the value. */
  readonly isTraced: boolean;
}

export abstract class Core {
  protected readonly env: Env<Message>;
  protected readonly settings: CacheSettings;
  protected readonly memory: MemoryTier;
  protected readonly disk: DiskTier;
  /** Indexed by store. */
  protected readonly links: readonly StoreLink[];
  protected readonly outgoing = new ReplyBuffer();
  /** For each store, the lease that covers new entries. */
  readonly #leases: number[];
  /** The expiry of each lease. */
  readonly #leaseEndsMs = [Number.NEGATIVE_INFINITY];
  readonly #stores: readonly number[];
  readonly #keyWriter = new Writer(64);
  /** Starts at a random value, so that a reply to a request from before a restart matches nothing. */
  #lastId: number;

  constructor(env: Env<Message>) {
    this.env = env;
    this.settings = settingsOf(env);
    const { memoryBytes: budgetBytes, policy, diskBytes } = this.settings;
    this.memory = new MemoryTier({ budgetBytes, policy: policyOf(policy) });
    this.disk = new DiskTier(env.disk, diskBytes);
    this.#stores = rolesOf(env).stores;
    const incarnation = 1 + env.random.int(INCARNATIONS);
    this.#lastId = env.random.int(INCARNATIONS);
    this.links = this.#stores.map((store) => new StoreLink(env, store, incarnation));
    this.#leases = this.links.map(() => NO_LEASE);
  }

  protected onTick(): void {
    for (const link of this.links) link.tick();
  }

  endTurn(): void {
    this.disk.flush();
    for (const link of this.links) link.endTurn();
    this.outgoing.flush((client, body) => this.env.send(client, { kind: 'replies', body }));
  }

  protected reply(client: NodeId, reply: Reply): void {
    writeReply(reply, this.outgoing.to(client));
  }

  /** Replies to a read. `load` is the id of the load that fetched the value. */
  protected respond({ client, id, isTraced }: Requester, value: Uint8Array | null, load: number): void {
    const body = isTraced ? tracedBytes({ load, value }) : value;
    this.reply(client, { id, status: STATUS.ok, value: body, replicas: 1 });
  }

  protected nextId(): number {
    return ++this.#lastId;
  }

  // ---- stores and their leases ------------------------------------------------------------------

  /** The index of the store that holds the key. */
  protected storeOf(key: string): number {
    return this.links.length === 1 ? 0 : (hashString(key) >>> 0) % this.links.length;
  }

  protected indexOfStore(node: NodeId): number {
    return this.#stores.indexOf(this.env.nodes.indexOf(node));
  }

  protected onRenewed(store: number, { session, stampMs }: Renewed): void {
    const link = this.links[store]!;
    if (session !== link.session) {
      link.session = session;
      this.#leases[store] = this.newLease(this.#leases[store]!);
    }
    this.#leaseEndsMs[this.#leases[store]!] = link.leaseEndMs(stampMs);
  }

  /** Entries of the previous session may have missed invalidations, so they keep the expired lease. */
  protected newLease(_before: number): number {
    return this.#leaseEndsMs.push(Number.NEGATIVE_INFINITY) - 1;
  }

  /** The session's lease, if the session is current and has not expired. */
  protected leaseIn(store: number, session: number): number {
    const isCurrent = session !== 0 && session === this.links[store]!.session;
    return isCurrent && this.isLeased(store) ? this.#leases[store]! : NO_LEASE;
  }

  /** True if this cache holds a valid lease from the store. */
  protected isLeased(store: number): boolean {
    return this.env.monotonic() < this.#leaseEndsMs[this.#leases[store]!]!;
  }

  // ---- entries ----------------------------------------------------------------------------------

  /** True if the entry satisfies the staleness bound. */
  protected isUsable(slot: number, staleMs: number, nowMs: number): boolean {
    const { memory } = this;
    if (nowMs >= memory.expiresMsOf(slot)) return false;
    const earliestMs = nowMs - staleMs * (1 - DRIFT_RATIO);
    return earliestMs < this.#leaseEndsMs[memory.leaseOf(slot)]! || earliestMs < memory.knownMsOf(slot);
  }

  /** Caches a value, or a negative entry for null. A value too large for memory may still fit on disk. */
  protected keep(key: string, value: Uint8Array | null, info: EntryInfo): void {
    this.memory.put(this.keyRange(key), value === null ? null : wholeOf(value), info);
    if (value !== null) this.disk.add(key, { info, value });
    else this.disk.remove(key);
  }

  /** Adds jitter to the TTL, so that entries loaded together do not expire together. */
  protected infoOf(info: Omit<EntryInfo, 'expiresMs'>): EntryInfo {
    const { ttlMs } = this.settings;
    return { ...info, expiresMs: info.knownMs + ttlMs * (1 - JITTER_RATIO * this.env.random.unit()) };
  }

  /** The key's UTF-8 bytes, valid until the next call. */
  protected keyRange(key: string): Range {
    const bytes = this.#keyWriter.clear().string(key).bytesView();
    let start = 1;
    while (bytes[start - 1]! >= 0x80) start++;
    return { bytes, start, end: bytes.length };
  }
}

export function wholeOf(bytes: Uint8Array): Range {
  return { bytes, start: 0, end: bytes.length };
}

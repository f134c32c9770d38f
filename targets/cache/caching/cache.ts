/** A cache node: its components, the fast path for hits, and gossip about membership. */

import {
  type DiskError,
  type Env,
  MalformedError,
  type NodeId,
  type NodeProgram,
  Reader,
} from '../../../src/index.ts';
import type { Backlog } from '../../shared/drained.ts';
import { HotKeys } from '../hot/hot-keys.ts';
import type { Message, ToCache } from '../messages.ts';
import { F, KEY_BYTES_MAX, readChange, STATUS, VALUE_BYTES_MAX } from '../requests.ts';
import { Members } from '../ring/members.ts';
import { digestOf } from '../ring/ring.ts';
import { rolesOf, settingsOf, TICK_MS } from '../settings.ts';
import type { MemoryTier } from '../tiers/memory.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { Entries } from './entries.ts';
import { Loads, type Waiter } from './loads.ts';
import { type ReadRequester, ReplyBuffer } from './reply-buffer.ts';
import { Stores } from './stores.ts';
import { WriteBehind } from './write-behind.ts';
import { WriteThrough } from './write-through.ts';

type Requests = Extract<Message, { kind: 'requests' }>;

/** The number of peers gossiped to on each tick. */
const GOSSIP_FANOUT = 2;

/** The classes of the components that planted bugs replace. */
const PARTS = { Stores, Entries, Loads, WriteBehind } as const;
export type CacheParts = typeof PARTS;

export class Cache implements NodeProgram<Message> {
  readonly #env: Env<Message>;
  readonly #stores: Stores;
  readonly #entries: Entries;
  readonly #replies = new ReplyBuffer();
  readonly #loads: Loads;
  readonly #writeThrough: WriteThrough;
  readonly #writeBehind: WriteBehind;
  readonly #members: Members;
  readonly #others: readonly NodeId[];
  readonly #utf8 = new TextDecoder();
  readonly #reader = new Reader(new Uint8Array(0));
  /** A zero-copy view of the current request's key. */
  readonly #key = { bytes: new Uint8Array(0) as Uint8Array, start: 0, end: 0 };
  readonly #hot: HotKeys;
  /** Each client's last message number, for deduplication. */
  readonly #clients = new Map<NodeId, { readonly incarnation: number; last: number }>();
  #alive: readonly number[] = [];
  #digest = 0;
  #isRunning = false;
  #hits = 0;
  #misses = 0;

  constructor(env: Env<Message>, overrides: Partial<CacheParts> = {}) {
    const parts = { ...PARTS, ...overrides };
    this.#env = env;
    this.#stores = new parts.Stores(env);
    this.#entries = new parts.Entries(env, this.#stores);
    const context = { env, stores: this.#stores, entries: this.#entries, replies: this.#replies };
    this.#loads = new parts.Loads(context);
    this.#writeThrough = new WriteThrough(context);
    this.#writeBehind = new parts.WriteBehind(context, {
      timeoutMs: this.#writeThrough.timeoutMs,
      onDiskError: (operation, error) => this.#onDiskError(operation, error),
    });
    const me = env.nodes.indexOf(env.id);
    const { caches } = rolesOf(env);
    this.#members = new Members(me, caches);
    this.#hot = new HotKeys({ perS: settingsOf(env).hotPerS, caches: caches.length });
    this.#others = caches.filter((cache) => cache !== me).map((cache) => env.nodes[cache]!);
  }

  /** Starts serving once the unflushed writes and the disk tier have been recovered. */
  onStart(): void {
    this.#writeBehind.recover(() =>
      this.#entries.recover(() => {
        this.#isRunning = true;
        this.#tick();
      }),
    );
  }

  /** Fail-stop: the node handles nothing more. A restart recovers whatever reached the disk. */
  #onDiskError(operation: string, error: DiskError): void {
    this.#env.log({ name: 'disk-failed', operation, error });
    this.#isRunning = false;
  }

  readonly #tick = (): void => {
    if (!this.#isRunning) return;
    this.#stores.tick();
    this.#loads.tick();
    this.#writeThrough.tick();
    this.#writeBehind.tick();
    this.#hot.tick(this.#env.monotonic());
    this.#gossip();
    this.#env.after(TICK_MS, this.#tick);
  };

  onMessage(from: NodeId, message: Message): void {
    if (!this.#isRunning) return;
    if (message.kind === 'requests') this.#onRequests(from, message);
    else if (message.kind === 'to-cache') this.#onFrame(from, message);
    else if (message.kind === 'gossip') this.#members.merge(message.members, this.#env.monotonic());
  }

  onTurnEnd(): void {
    this.#writeBehind.endTurn();
    this.#entries.disk.flush();
    this.#stores.endTurn();
    this.#replies.flush((client, body) => this.#env.send(client, { kind: 'replies', body }));
  }

  // ---- requests ---------------------------------------------------------------------------------

  #onRequests(client: NodeId, { incarnation, number, ring, body }: Requests): void {
    if (!this.#isNew(client, incarnation, number)) return;
    if (ring !== this.#digest) this.#env.send(client, { kind: 'members', alive: this.#alive });
    try {
      this.#serve(client, body);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      // Earlier requests in the batch were served. The rest cannot be parsed.
      this.#env.log({ name: 'malformed-request', client, problem: error.message });
    }
  }

  #serve(client: NodeId, body: Uint8Array): void {
    const from = this.#reader.reset(body);
    const nowMs = this.#env.monotonic();
    this.#key.bytes = body;
    while (from.remaining > 0) {
      const f = from.u8();
      const id = from.varint();
      this.#key.start = from.skipBytes();
      this.#key.end = from.offset;
      if (f === F.get) this.#get(client, id, from.varint(), nowMs);
      else if (f === F.trace) this.#trace({ client, id, isTraced: true }, from.varint(), nowMs);
      else this.#change(client, f, id);
    }
  }

  /** Drops duplicate messages, because replaying a write could overwrite a newer value. */
  #isNew(client: NodeId, incarnation: number, number: number): boolean {
    const known = this.#clients.get(client);
    if (known?.incarnation === incarnation && number <= known.last) return false;
    if (known?.incarnation === incarnation) known.last = number;
    else this.#clients.set(client, { incarnation, last: number });
    return true;
  }

  #get(client: NodeId, id: number, staleMs: number, nowMs: number): void {
    const { memory } = this.#entries;
    const slot = memory.find(this.#key);
    if (slot === NONE || !this.#entries.isUsable(slot, staleMs, nowMs)) {
      this.#onMiss({ client, id, isTraced: false, staleMs, sinceMs: nowMs });
      return;
    }
    this.#hits++;
    memory.touch(slot);
    const exists = !memory.isAbsent(slot);
    const replicas = this.#hot.read(memory.hashOf(slot));
    const to = this.#replies.to(client).varint(id).u8(STATUS.ok).u8(replicas).bool(exists);
    if (exists) memory.writeValue(slot, to);
  }

  /** Like `#get`, but reports which load fetched the value. Not on the fast path. */
  #trace(requester: ReadRequester, staleMs: number, nowMs: number): void {
    const { memory } = this.#entries;
    const slot = memory.find(this.#key);
    if (slot === NONE || !this.#entries.isUsable(slot, staleMs, nowMs)) {
      this.#onMiss({ ...requester, staleMs, sinceMs: nowMs });
      return;
    }
    this.#hits++;
    memory.touch(slot);
    this.#replies.value(requester, this.#entries.valueAt(slot), memory.loadOf(slot));
  }

  #onMiss(waiter: Waiter): void {
    this.#misses++;
    const key = this.#keyText();
    if (!this.#writeBehind.tryRead(key, waiter)) this.#loads.load(key, waiter);
  }

  #change(client: NodeId, f: number, id: number): void {
    const change = readChange(f, this.#reader);
    const { start, end } = this.#key;
    if (end - start > KEY_BYTES_MAX || change.value.length > VALUE_BYTES_MAX) {
      this.#replies.status({ client, id }, STATUS.tooLarge);
      return;
    }
    const request = { id, key: this.#keyText(), staleMs: 0, ...change };
    if (!request.isBehind || !this.#writeBehind.tryWrite(client, request))
      this.#writeThrough.write(client, request);
  }

  /** The current request's key as a string. */
  #keyText(): string {
    const { bytes, start, end } = this.#key;
    return this.#utf8.decode(bytes.subarray(start, end));
  }

  // ---- stores and peers -------------------------------------------------------------------------

  #onFrame(from: NodeId, frame: Extract<Message, { kind: 'to-cache' }>): void {
    const store = this.#stores.indexOf(from);
    if (store < 0) return;
    for (const item of this.#stores.accept(store, frame)) this.#onItem(store, item);
  }

  #onItem(store: number, item: ToCache): void {
    switch (item.kind) {
      case 'renewed':
        this.#stores.onRenewed(store, item);
        return;
      case 'loaded':
        this.#loads.onLoaded(store, item);
        return;
      case 'changed':
        this.#writeThrough.onChanged(store, item);
        return;
      case 'owned':
        this.#writeBehind.onOwned(store, item);
        return;
      case 'recall':
        this.#writeBehind.onRecall(store, item.key, item.epoch);
        return;
      case 'flushed':
        this.#writeBehind.onFlushed(item.key, item.epoch, item.count);
        return;
      case 'drop':
        this.#entries.invalidate(item.key, item.version);
        this.#loads.onInvalidated(item.key, item.version);
        this.#stores.send(store, { kind: 'dropped', key: item.key, version: item.version });
    }
  }

  /** A cache without leases from all stores stops its heartbeat, so that clients route around it. */
  #gossip(): void {
    const nowMs = this.#env.monotonic();
    if (this.#stores.areAllLeased) this.#members.heartbeat(nowMs);
    this.#alive = this.#members.alive(nowMs);
    this.#digest = digestOf(this.#alive);
    const members = this.#members.infos();
    for (const other of this.#env.random.shuffle(this.#others).slice(0, GOSSIP_FANOUT))
      this.#env.send(other, { kind: 'gossip', members });
  }

  /** For invariants: the session in which this cache holds a valid lease from the store, if any. */
  leasedSession(store: NodeId): number | null {
    return this.#stores.leasedSession(this.#stores.indexOf(store));
  }

  /** For invariants: the version that a linearizable read of the key would get from memory, if any. */
  leasedVersion(key: string): number | null {
    const entries = this.#entries;
    const slot = entries.find(key);
    const isHit = slot !== NONE && entries.isUsable(slot, 0, this.#env.monotonic());
    return isHit ? entries.memory.versionOf(slot) : null;
  }

  /** For invariants. */
  get memory(): MemoryTier {
    return this.#entries.memory;
  }

  /** For invariants. */
  get unflushed(): WriteBehind['unflushed'] {
    return this.#writeBehind.unflushed;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** For invariants. */
  backlog(): Backlog {
    return {
      'pending loads': this.#loads.pendingCount,
      'pending writes': this.#writeThrough.pendingCount,
      'owned keys': this.#writeBehind.ownedCount,
      'unflushed keys': this.#writeBehind.unflushedCount,
      'hot keys': this.#hot.size,
      'suspected caches': this.#others.length + 1 - this.#alive.length,
    };
  }

  role(): string {
    return 'cache';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return {
      copies: this.#entries.memory.size,
      bytes: this.#entries.memory.bytes,
      disk: this.#entries.disk.size,
      hot: this.#hot.size,
      hits: this.#hits,
      misses: this.#misses,
      loads: this.#loads.sentCount,
      unflushed: this.#writeBehind.unflushedCount,
      members: this.#alive.length,
      storeBreakerState: this.#stores.breakerMetric,
    };
  }
}

/** A cache node: serves client requests and gossips about membership. */
import { type Env, MalformedError, type NodeId, Reader } from '../../../src/index.ts';
import { HotKeys } from '../hot/hot-keys.ts';
import type { Message, ToCache } from '../messages.ts';
import { F, KEY_BYTES_MAX, readChange, STATUS, VALUE_BYTES_MAX } from '../requests.ts';
import { type MemberInfo, Members } from '../ring/members.ts';
import { digestOf } from '../ring/ring.ts';
import { rolesOf, TICK_MS } from '../settings.ts';
import { NONE } from '../tiers/slot-lists.ts';
import type { Requester } from './core.ts';
import { WriteBehind } from './write-behind.ts';

type Requests = Extract<Message, { kind: 'requests' }>;

/** The number of peers gossiped to on each tick. */
const GOSSIP_FANOUT = 2;

export class Cache extends WriteBehind {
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

  constructor(env: Env<Message>) {
    super(env);
    const me = env.nodes.indexOf(env.id);
    const { caches } = rolesOf(env);
    this.#members = new Members(me, caches);
    this.#hot = new HotKeys({ perS: this.settings.hotPerS, caches: caches.length });
    this.#others = caches.filter((cache) => cache !== me).map((cache) => env.nodes[cache]!);
  }

  /** Starts serving once the unflushed writes have been recovered. */
  start(): void {
    this.recover(() => {
      this.#isRunning = true;
      this.#tick();
    });
  }

  /** Fail-stop: the node sends nothing more. A restart recovers whatever reached the disk. */
  protected override stop(): void {
    this.#isRunning = false;
  }

  readonly #tick = (): void => {
    if (!this.#isRunning) return;
    this.onTick();
    this.env.after(TICK_MS, this.#tick);
  };

  // ---- requests ---------------------------------------------------------------------------------

  onRequests(client: NodeId, { incarnation, number, ring, body }: Requests): void {
    if (!this.#isRunning || !this.#isNew(client, incarnation, number)) return;
    if (ring !== this.#digest) this.env.send(client, { kind: 'members', alive: this.#alive });
    try {
      this.#serve(client, body);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      // Earlier requests in the batch were served. The rest cannot be parsed.
      this.env.log({ name: 'malformed-request', client, problem: error.message });
    }
  }

  #serve(client: NodeId, body: Uint8Array): void {
    const from = this.#reader.reset(body);
    const nowMs = this.env.monotonic();
    this.#key.bytes = body;
    while (from.remaining > 0) {
      const f = from.u8();
      const id = from.varint();
      this.#key.start = from.skipBytes();
      this.#key.end = from.offset;
      if (f === F.get) this.#get(client, { id, staleMs: from.varint(), nowMs });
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

  #get(client: NodeId, get: { id: number; staleMs: number; nowMs: number }): void {
    const { id, staleMs, nowMs } = get;
    const { memory } = this;
    const slot = memory.find(this.#key);
    if (slot === NONE || !this.isUsable(slot, staleMs, nowMs)) {
      this.#misses++;
      this.load(this.#keyText(), { client, id, isTraced: false, staleMs, sinceMs: nowMs });
      return;
    }
    this.#hits++;
    memory.touch(slot);
    const exists = !memory.isAbsent(slot);
    const replicas = this.#hot.read(memory.hashOf(slot));
    const to = this.outgoing.to(client).varint(id).u8(STATUS.ok).u8(replicas).bool(exists);
    if (exists) memory.writeValue(slot, to);
  }

  /** Like `#get`, but reports which load fetched the value. Not on the fast path. */
  #trace(requester: Requester, staleMs: number, nowMs: number): void {
    const { memory } = this;
    const slot = memory.find(this.#key);
    if (slot === NONE || !this.isUsable(slot, staleMs, nowMs)) {
      this.#misses++;
      this.load(this.#keyText(), { ...requester, staleMs, sinceMs: nowMs });
      return;
    }
    this.#hits++;
    memory.touch(slot);
    this.respond(requester, memory.isAbsent(slot) ? null : memory.valueOf(slot), memory.loadOf(slot));
  }

  #change(client: NodeId, f: number, id: number): void {
    const parts = readChange(f, this.#reader);
    const { start, end } = this.#key;
    if (end - start > KEY_BYTES_MAX || parts.value.length > VALUE_BYTES_MAX)
      this.reply(client, { id, status: STATUS.tooLarge, value: null, replicas: 1 });
    else this.change(client, { id, key: this.#keyText(), staleMs: 0, ...parts });
  }

  /** The current request's key as a string. */
  #keyText(): string {
    const { bytes, start, end } = this.#key;
    return this.#utf8.decode(bytes.subarray(start, end));
  }

  // ---- stores and peers -------------------------------------------------------------------------

  onFrame(from: NodeId, frame: Extract<Message, { kind: 'to-cache' }>): void {
    const store = this.indexOfStore(from);
    if (store < 0 || !this.#isRunning) return;
    for (const item of this.links[store]!.accept(frame)) this.#onItem(store, item);
  }

  #onItem(store: number, item: ToCache): void {
    switch (item.kind) {
      case 'renewed':
        this.onRenewed(store, item);
        return;
      case 'loaded':
        this.onLoaded(store, item);
        return;
      case 'changed':
        this.onChanged(store, item);
        return;
      case 'owned':
        this.onOwned(store, item);
        return;
      case 'recall':
        this.onRecall(store, item.key, item.epoch);
        return;
      case 'flushed':
        this.onFlushed(item.key, item.epoch, item.count);
        return;
      case 'drop':
        this.drop(store, item.key, item.version);
    }
  }

  onGossip(infos: readonly MemberInfo[]): void {
    if (!this.#isRunning) return;
    this.#members.merge(infos, this.env.monotonic());
  }

  /** A cache without leases from all stores stops its heartbeat, so that clients route around it. */
  protected override onTick(): void {
    super.onTick();
    const nowMs = this.env.monotonic();
    this.#hot.tick(nowMs);
    if (this.links.every((_, store) => this.isLeased(store))) this.#members.heartbeat(nowMs);
    this.#alive = this.#members.alive(nowMs);
    this.#digest = digestOf(this.#alive);
    const members = this.#members.infos();
    for (const other of this.env.random.shuffle(this.#others).slice(0, GOSSIP_FANOUT))
      this.env.send(other, { kind: 'gossip', members });
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return {
      copies: this.memory.size,
      bytes: this.memory.bytes,
      disk: this.disk.size,
      hot: this.#hot.size,
      hits: this.#hits,
      misses: this.#misses,
      loads: this.loadCount,
      unflushed: this.unflushed.size,
      members: this.#alive.length,
    };
  }
}

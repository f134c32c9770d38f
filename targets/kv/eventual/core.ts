/**
 * What all components of a replica share: the store and its journal, the ring, merging of key states, failure
 * detection, and messaging. `replica.ts` lists the components.
 */
import { assert, type DurableState, type Env, type NodeId, type Reader, Writer } from '../../../src/index.ts';
import { Outbox } from '../../shared/outbox.ts';
import { covers, joined, latestIn, type VersionVector } from '../../shared/version-vector.ts';
import type { Message } from '../messages.ts';
import type { Reply, Request } from '../requests.ts';
import { FAILURE_TIMEOUT_MS, type KvSettings, settingsOf } from '../settings.ts';
import { RECORD, ReplicaStorage, type StorageOwner } from './durable.ts';
import { type KeyState, merged, UNWRITTEN } from './key-state.ts';
import type { PeerItem } from './messages.ts';
import { ReadAhead } from './read-ahead.ts';
import { RecordView, writeRecord } from './records.ts';
import { NO_RING, Ring, type RingState, ringState } from './ring.ts';
import type { Store } from './store.ts';

/** Request ids start at a random value below this. */
const ID_RANGE = 0x8000_0000;

/** Where the reply to a request goes. */
export interface Requester {
  readonly client: NodeId;
  /** The node that the client contacted, which relays the reply. */
  readonly via: number;
}

/** What the core reports to the other components. */
export interface CoreEvents extends Pick<StorageOwner, 'writeHeader' | 'readHeader'> {
  /** Also called during journal replay. */
  onRingChanged(before: Ring, position: number): void;
  /** A remote key state contained something new. */
  onMerged(record: RecordView): void;
  /** Redoes a journal record that another component wrote. */
  recoverRecord(kind: number, from: Reader, position: number): void;
}

interface QueuedItem {
  readonly item: PeerItem;
  /** The ring epoch in which it was created. */
  readonly epoch: number;
}

export class ReplicaCore implements StorageOwner {
  readonly env: Env<Message>;
  readonly settings: KvSettings;
  readonly storage: ReplicaStorage;
  readonly store: Store;
  readonly readAhead: ReadAhead;
  readonly journal: DurableState;
  /** This node's index in `env.nodes`. */
  readonly self: number;
  /** The indexes of all other nodes. */
  readonly others: readonly number[];
  ring: Ring;
  /** The highest sequence number that this node has assigned or seen: a Lamport clock. */
  latestSeq = 0;
  readonly #events: CoreEvents;
  readonly #peers: Outbox<QueuedItem>;
  readonly #replies: Outbox<Reply>;
  /** When each node was last heard from. */
  readonly #lastContactMs: number[];
  readonly #record = new RecordView();
  readonly #merged = new RecordView();
  readonly #writer = new Writer(256);
  #lastId: number;

  constructor(env: Env<Message>, events: CoreEvents) {
    this.env = env;
    this.settings = settingsOf(env);
    this.storage = new ReplicaStorage(env, this);
    this.store = this.storage.store;
    this.readAhead = new ReadAhead(this.store, this.settings.prefetchKeys);
    this.journal = this.storage.journal;
    this.#events = events;
    this.#lastId = env.random.int(ID_RANGE);
    this.self = env.nodes.indexOf(env.id);
    this.others = env.peers.map((peer) => env.nodes.indexOf(peer));
    this.#lastContactMs = env.nodes.map(() => Number.NEGATIVE_INFINITY);
    this.ring = this.#ringOf(NO_RING);
    this.#peers = new Outbox((to, queued) => this.#sendByEpoch(to, queued));
    this.#replies = new Outbox((to, items) => env.send(to, { kind: 'replies', items }));
  }

  get isRunning(): boolean {
    return this.storage.isRunning;
  }

  /** Starts an fsync, and sends one batched message per destination. */
  flush(): void {
    if (this.isRunning) this.journal.flush();
    if (!this.isRunning) return;
    this.#peers.flush(this.journal.durable);
    this.#replies.flush(this.journal.durable);
  }

  // ---- recovery ---------------------------------------------------------------------------------

  recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind === RECORD.states) this.mergeRecords(from.rest(), position);
    else if (kind === RECORD.ring) this.#changeRing(ringState.decode(from), position);
    else this.#events.recoverRecord(kind, from, position);
  }

  writeHeader(to: Writer): void {
    ringState.encode(this.ring.state, to.varint(this.latestSeq));
    this.#events.writeHeader(to);
  }

  readHeader(from: Reader): void {
    this.latestSeq = Math.max(this.latestSeq, from.varint());
    this.ring = this.#ringOf(ringState.decode(from));
    this.#events.readHeader(from);
  }

  // ---- the ring ---------------------------------------------------------------------------------

  #ringOf(state: RingState): Ring {
    return new Ring(state, { nodes: this.env.nodes, replicas: this.settings.replicas });
  }

  /** Persists and applies a newer ring. */
  adopt(state: RingState): void {
    if (!this.isRunning || state.epoch <= this.ring.epoch) return;
    ringState.encode(state, this.journal.record().u8(RECORD.ring));
    this.#changeRing(state, this.journal.position);
    const names = state.members.map(({ node, phase }) =>
      phase === 'member' ? this.env.nodes[node] : `${this.env.nodes[node]} (${phase})`,
    );
    this.env.log({ name: 'ring-changed', epoch: state.epoch, members: names.join(', ') });
  }

  #changeRing(state: RingState, position: number): void {
    const before = this.ring;
    this.ring = this.#ringOf(state);
    this.#events.onRingChanged(before, position);
  }

  /** This node's id in version vectors, or -1 if it is not a member. */
  get replicaId(): number {
    return this.ring.memberAt(this.self)?.replicaId ?? -1;
  }

  // ---- keys -------------------------------------------------------------------------------------

  /** Merges two concurrent states. */
  protected merge(own: KeyState, other: KeyState): KeyState {
    return merged(own, other);
  }

  /** Merges a remote key state into the store. */
  #mergeRecord(record: RecordView, position: number): void {
    const own = this.store.seenOf(record);
    if (covers(own, record.seen)) return;
    this.latestSeq = Math.max(this.latestSeq, latestIn(record.seen));
    this.store.set(covers(record.seen, own) ? record : this.#mergedWithOwn(record), position);
    this.#events.onMerged(record);
  }

  #mergedWithOwn(record: RecordView): RecordView {
    const key = record.key();
    const both = this.merge(this.store.stateOf(key), record.state());
    return this.#merged.at(this.recordOf(key, both), 0);
  }

  recordOf(key: string, state: KeyState): Uint8Array {
    writeRecord(key, state, this.#writer.clear());
    return this.#writer.bytesCopy();
  }

  /** Appends the records to the journal unchanged, and merges them. */
  logAndMerge(records: Uint8Array): void {
    this.journal.record().u8(RECORD.states).raw(records);
    this.mergeRecords(records, this.journal.position);
  }

  mergeRecords(records: Uint8Array, position: number): void {
    const record = this.#record;
    for (let start = 0, prefetchedTo = 0; start < records.length; start = record.end) {
      if (start >= prefetchedTo) prefetchedTo = this.readAhead.records(records, start);
      this.#mergeRecord(record.at(records, start), position);
    }
  }

  // ---- peers ------------------------------------------------------------------------------------

  /** Ids start at a random value, so that a late reply cannot match a request made after a restart. */
  nextId(): number {
    return ++this.#lastId;
  }

  recordContact(from: number): void {
    this.#lastContactMs[from] = this.env.monotonic();
  }

  /** The failure detector: true if the node was heard from recently. */
  isAlive(node: number): boolean {
    return node === this.self || this.env.monotonic() - this.#lastContactMs[node]! <= FAILURE_TIMEOUT_MS;
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** Sends once the journal is durable up to `position`. */
  send(to: number, item: PeerItem, position = 0): void {
    assert(
      position <= this.journal.position,
      'a message waits for a journal position that was never written',
    );
    this.#peers.add(this.env.nodes[to]!, { item, epoch: this.ring.epoch }, position);
  }

  /**
   * The ring may change while an item waits for an fsync. Under the new epoch, an old heartbeat would tell a
   * new owner that it has writes that were never sent to it.
   */
  #sendByEpoch(to: NodeId, queued: readonly QueuedItem[]): void {
    let items: PeerItem[] = [];
    queued.forEach(({ item, epoch }, i) => {
      items.push(item);
      if (i + 1 < queued.length && queued[i + 1]!.epoch === epoch) return;
      this.env.send(to, { kind: 'eventual', epoch, items });
      items = [];
    });
  }

  /** Sends once everything written so far is durable. */
  sendWhenDurable(to: number, item: PeerItem): void {
    this.send(to, item, this.journal.position);
  }

  /** The reply waits until the journal is durable up to `position`. */
  respond(requester: Requester, { id, session }: Request, state: KeyState, position = 0): void {
    const next = session === null ? null : this.tokenAfter(session, state);
    this.reply(requester, { id, status: 'ok', state, session: next }, position);
  }

  fail(requester: Requester, { id }: Request, status: 'unavailable' | 'unknown'): void {
    this.reply(requester, { id, status, state: UNWRITTEN, session: null });
  }

  /** Advances a session token past this state and the causal dependencies of its values. */
  protected tokenAfter(token: VersionVector, { seen, siblings }: KeyState): VersionVector {
    return siblings.reduce((all, { dependencies }) => joined(all, dependencies), joined(token, seen));
  }

  reply({ client, via }: Requester, reply: Reply, position = 0): void {
    if (via !== this.self) this.send(via, { kind: 'forward-reply', client, reply }, position);
    else this.#replies.add(client, reply, position);
  }
}

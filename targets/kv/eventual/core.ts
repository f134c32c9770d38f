/**
 * What all layers of a replica need: keys and their owners, who lives, and how to speak. Every turn ends in
 * `endTurn`: what it has written begins its way to the disk, and what it has to say goes out, one message
 * for each receiver.
 */
import { type Env, type NodeId, type Reader, Writer } from '../../../src/index.ts';
import { Outbox } from '../../shared/outbox.ts';
import { covers, joined, latestIn, type VersionVector } from '../../shared/version-vector.ts';
import type { Message } from '../messages.ts';
import type { Reply, Request } from '../requests.ts';
import { BEAT_MS, SILENCE_MS } from '../settings.ts';
import { Durable, RECORD } from './durable.ts';
import { type KeyState, merged, UNWRITTEN } from './key-state.ts';
import type { PeerItem } from './messages.ts';
import { RecordView, writeRecord } from './records.ts';
import { NO_RING, Ring, type RingState, ringState } from './ring.ts';

/** Numbers of questions begin anywhere below this. */
const IDS = 0x8000_0000;

/** Who gets a reply. */
export interface Asker {
  readonly client: NodeId;
  /** The node that the client has asked, and which hands on the reply. */
  readonly via: number;
}

export abstract class Core extends Durable {
  /** This node's place in `env.nodes`. */
  protected readonly me: number;
  /** The places of all others. */
  protected readonly others: readonly number[];
  protected ring: Ring;
  protected readonly peers: Outbox<PeerItem>;
  protected readonly replies: Outbox<Reply>;
  /** When each node was heard last. */
  protected readonly heardMs: number[];
  /** The highest number of a write that this node has given or seen: the next one is higher. */
  protected latest = 0;
  readonly #record = new RecordView();
  readonly #merged = new RecordView();
  readonly #writer = new Writer(256);
  #lastId: number;

  constructor(env: Env<Message>) {
    super(env);
    this.#lastId = env.random.int(IDS);
    this.me = env.nodes.indexOf(env.id);
    this.others = env.peers.map((peer) => env.nodes.indexOf(peer));
    this.heardMs = env.nodes.map(() => Number.NEGATIVE_INFINITY);
    this.ring = this.ringOf(NO_RING);
    this.peers = new Outbox((to, items) => env.send(to, { kind: 'eventual', epoch: this.ring.epoch, items }));
    this.replies = new Outbox((to, items) => env.send(to, { kind: 'replies', items }));
  }

  protected override onRecovered(): void {
    this.#beat();
  }

  readonly #beat = (): void => {
    if (!this.isRunning) return;
    this.onBeat();
    this.env.after(BEAT_MS, this.#beat);
  };

  /** Regularly: layers above say that the node lives, and look after what is late. */
  protected onBeat(): void {}

  override endTurn(): void {
    super.endTurn();
    if (!this.isRunning) return;
    this.peers.flush(this.journal.durable);
    this.replies.flush(this.journal.durable);
  }

  protected override writeHeader(to: Writer): void {
    ringState.encode(this.ring.state, to.varint(this.latest));
  }

  protected override readHeader(from: Reader): void {
    this.latest = Math.max(this.latest, from.varint());
    this.ring = this.ringOf(ringState.decode(from));
  }

  // ---- the ring ---------------------------------------------------------------------------------

  protected ringOf(state: RingState): Ring {
    return new Ring(state, { nodes: this.env.nodes, copies: this.settings.copies });
  }

  /** Takes note of the latest change of members. */
  adopt(state: RingState): void {
    if (!this.isRunning || state.epoch <= this.ring.epoch) return;
    ringState.encode(state, this.journal.record().u8(RECORD.ring));
    this.changeRing(state, this.journal.position);
    const names = state.members.map(({ node, phase }) =>
      phase === 'member' ? this.env.nodes[node] : `${this.env.nodes[node]} (${phase})`,
    );
    this.env.log({ name: 'ring-changed', epoch: state.epoch, members: names.join(', ') });
  }

  /** Also after a restart, as it was then. */
  protected changeRing(state: RingState, _position: number): void {
    this.ring = this.ringOf(state);
  }

  protected override recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind === RECORD.ring) this.changeRing(ringState.decode(from), position);
    else super.recoverRecord(kind, from, position);
  }

  /** The number by which version vectors know this node; -1: it is no member. */
  protected get number(): number {
    return this.ring.memberAt(this.me)?.number ?? -1;
  }

  // ---- keys -------------------------------------------------------------------------------------

  /** Of two states of which each has seen a write that the other one has not. */
  protected merge(own: KeyState, other: KeyState): KeyState {
    return merged(own, other);
  }

  /** What another replica has of a key becomes part of what this one has. False: nothing was new. */
  protected take(record: RecordView, position: number): boolean {
    const own = this.store.seenOf(record);
    if (covers(own, record.seen)) return false;
    this.latest = Math.max(this.latest, latestIn(record.seen));
    this.store.set(covers(record.seen, own) ? record : this.#mergedWithOwn(record), position);
    return true;
  }

  #mergedWithOwn(record: RecordView): RecordView {
    const key = record.key();
    const both = this.merge(this.store.stateOf(key), record.state());
    return this.#merged.at(this.recordOf(key, both), 0);
  }

  protected recordOf(key: string, state: KeyState): Uint8Array {
    writeRecord(key, state, this.#writer.clear());
    return this.#writer.bytesCopy();
  }

  /** Merges records, and writes them down as they came. */
  protected takeRecords(records: Uint8Array): void {
    this.journal.record().u8(RECORD.states).raw(records);
    this.mergeRecords(records, this.journal.position);
  }

  protected override mergeRecords(records: Uint8Array, position: number): void {
    const record = this.#record;
    for (let start = 0; start < records.length; start = record.end)
      this.take(record.at(records, start), position);
  }

  // ---- others -----------------------------------------------------------------------------------

  /** For a question: its answer may come late, and must fit none that a restarted node asks. */
  protected nextId(): number {
    return ++this.#lastId;
  }

  protected heard(from: number): void {
    this.heardMs[from] = this.env.monotonic();
  }

  /** Whether the node lives, as far as one can tell. */
  protected isHeard(node: number): boolean {
    return node === this.me || this.env.monotonic() - this.heardMs[node]! <= SILENCE_MS;
  }

  // ---- speaking ---------------------------------------------------------------------------------

  /** Says it as soon as the journal is durable up to `position`. */
  protected say(to: number, item: PeerItem, position = 0): void {
    this.peers.add(this.env.nodes[to]!, item, position);
  }

  /** Says it when all that was written down so far is durable. */
  protected sayDurable(to: number, item: PeerItem): void {
    this.say(to, item, this.journal.position);
  }

  /** `position`: what the answer tells of must be durable up to there. */
  protected answer(asker: Asker, { id, session }: Request, state: KeyState, position = 0): void {
    const next = session === null ? null : this.tokenAfter(session, state);
    this.reply(asker, { id, status: 'ok', state, session: next }, position);
  }

  protected refuse(asker: Asker, { id }: Request, status: 'unavailable' | 'unknown'): void {
    this.reply(asker, { id, status, state: UNWRITTEN, session: null });
  }

  /** The token of a session that has seen this as well, and all that its writers had seen. */
  protected tokenAfter(token: VersionVector, { seen, siblings }: KeyState): VersionVector {
    return siblings.reduce((all, { after }) => joined(all, after), joined(token, seen));
  }

  protected reply({ client, via }: Asker, reply: Reply, position = 0): void {
    if (via !== this.me) this.peers.add(this.env.nodes[via]!, { kind: 'back', client, reply }, position);
    else this.replies.add(client, reply, position);
  }
}

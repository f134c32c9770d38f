/**
 * Replication: each write goes to the other owners of its key in the stream that leads there. A batch leaves
 * when it is on the own disk, so that no other node has ever seen a write which a crash can take back: else
 * its number would be given again, to another value.
 */
import type { Reader, Writer } from '../../../src/index.ts';
import { Core } from './core.ts';
import { RECORD } from './durable.ts';
import type { KeyState } from './key-state.ts';
import type { Batch, Beat, Taken } from './messages.ts';
import { RecordView, writeRecord } from './records.ts';
import type { RingState } from './ring.ts';
import { Source } from './source.ts';
import { Stream } from './stream.ts';
import { NOBODY, substitutesIn } from './substitutes.ts';

/** Stamps of an incarnation begin at one of so many places, which lie so many milliseconds apart. */
const STAMPS = 0x8000_0000;
const STAMPS_APART = 0x10_0000;

export abstract class Streams extends Core {
  /** By the place of the other node. */
  protected readonly streams: readonly Stream[] = this.env.nodes.map(() => new Stream());
  protected sources: readonly Source[] = this.env.nodes.map(() => new Source(-1));
  /** Number of the last write that this node has taken. */
  protected ownLatest = 0;
  readonly #record = new RecordView();
  readonly #firstStamp = this.env.random.int(STAMPS) * STAMPS_APART;
  /** By node: the stamp of its last beat. */
  readonly #echoes: number[] = this.env.nodes.map(() => 0);

  protected override onRecovered(): void {
    // A checkpoint may hold writes of which the journal knows nothing: they were never confirmed.
    this.ownLatest = this.latest;
    this.#beginStreams();
    super.onRecovered();
  }

  /**
   * Others may keep other partitions now: what they lack of these shows when both compare what they have. Who
   * gets a partition does not know any more what it has of whom.
   */
  protected override changeRing(state: RingState, position: number): void {
    const before = this.ring;
    super.changeRing(state, position);
    const isGainer = this.ring.hasMore(this.me, before);
    this.sources = this.sources.map((source, node) => {
      const number = this.ring.memberAt(node)?.number ?? -1;
      return number === source.number && !isGainer ? source : new Source(number);
    });
    if (this.isRunning) this.#beginStreams();
  }

  #beginStreams(): void {
    for (const peer of this.others) this.streams[peer]!.begin(this.ownLatest, this.store.size === 0);
  }

  override endTurn(): void {
    if (this.isRunning) for (const peer of this.others) this.#seal(peer);
    super.endTurn();
  }

  // ---- out --------------------------------------------------------------------------------------

  /** All who get a write; where quorums are sloppy, substitutes for owners that are away too. */
  protected keepersOf(partition: number): readonly number[] {
    const owners = this.ring.ownersOf(partition);
    const substitutes = this.substitutesOf(partition);
    return substitutes.length === 0 ? owners : [...owners, ...substitutes];
  }

  protected substitutesOf(partition: number): readonly number[] {
    if (this.settings.quorums === 'strict') return NOBODY;
    return substitutesIn(this.ring, partition, (node) => this.isHeard(node));
  }

  /** Keeps a write that this node has taken, and puts it into the streams to all others who keep it. */
  protected publish(key: string, state: KeyState, seq: number): void {
    this.ownLatest = seq;
    const to = this.journal.record().u8(RECORD.states);
    const start = to.length;
    writeRecord(key, state, to);
    const record = this.#record.at(to.buffer, start);
    this.store.set(record, this.journal.position);
    for (const keeper of this.keepersOf(this.store.partitionOf(key))) {
      if (keeper !== this.me && !this.streams[keeper]!.isBroken)
        this.streams[keeper]!.records.rawWords(record.view, start, record.end);
    }
  }

  #seal(peer: number): void {
    const batch = this.streams[peer]!.seal(this.ownLatest);
    if (batch !== null) this.sayDurable(peer, batch);
  }

  protected onTaken(from: number, { start, to }: Taken): void {
    const stream = this.streams[from]!;
    if (start === stream.start) stream.confirm(to);
  }

  /** Says that the node lives, and sends again what is overdue. */
  protected override onBeat(): void {
    super.onBeat();
    for (const peer of this.others) {
      const stream = this.streams[peer]!;
      if (stream.waitingBytes > this.settings.backlogBytes) stream.break();
      if (stream.isBroken && this.isHeard(peer)) stream.begin(this.ownLatest, false);
      for (const batch of stream.overdue()) this.sayDurable(peer, batch);
      this.sayBeat(peer);
    }
  }

  /** It may have to wait for the disk, and must not tell of what comes meanwhile. */
  protected sayBeat(peer: number): void {
    this.#seal(peer);
    const { start, sealed, isWhole, isBroken } = this.streams[peer]!;
    const latest = this.ownLatest;
    const to = isBroken ? latest : sealed;
    const stamp = this.stamp();
    const funerals = this.funerals.slice();
    this.sayDurable(peer, {
      kind: 'beat',
      start,
      to,
      latest,
      stamp,
      echo: this.#echoes[peer]!,
      isWhole,
      funerals,
    });
  }

  /** This moment, in a way that fits no other incarnation of the node. */
  protected stamp(): number {
    return this.#firstStamp + Math.floor(this.env.monotonic());
  }

  /** By node: see `graves.ts`. */
  protected readonly funerals: number[] = this.env.nodes.map(() => 0);

  // ---- in ---------------------------------------------------------------------------------------

  protected onBatch(from: number, batch: Batch): void {
    const source = this.sources[from]!;
    if (source.isNext(batch)) {
      const { start, to, records } = batch;
      this.journal.record().u8(RECORD.batch).varint(from).varint(start).varint(to).raw(records);
      this.mergeRecords(records, this.journal.position);
      source.take(start, to);
    }
    if (batch.start === source.start)
      this.confirmBatch(from, { kind: 'taken', start: source.start, to: source.to });
  }

  /** The sender may count on what is on the disk. */
  protected confirmBatch(from: number, taken: Taken): void {
    this.sayDurable(from, taken);
  }

  protected onPeerBeat(from: number, beat: Beat): void {
    const source = this.sources[from]!;
    if (beat.isWhole) this.#becomeWhole(from, beat.start);
    source.heard(beat);
    this.#echoes[from] = beat.stamp;
  }

  #becomeWhole(from: number, start: number): void {
    const source = this.sources[from]!;
    source.wholeEpoch = this.ring.epoch;
    if (source.known >= start) return;
    this.journal.record().u8(RECORD.whole).varint(from).varint(start);
    source.compared(start);
  }

  // ---- recovery ---------------------------------------------------------------------------------

  protected override recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind === RECORD.ring) {
      super.recoverRecord(kind, from, position);
      return;
    }
    if (kind === RECORD.batch) this.sources[from.varint()]!.take(from.varint(), from.varint());
    else if (kind === RECORD.whole) this.sources[from.varint()]!.compared(from.varint());
    super.recoverRecord(kind, from, position);
  }

  protected override writeHeader(to: Writer): void {
    super.writeHeader(to);
    for (const { known, start, to: end } of this.sources) to.varint(known).varint(start).varint(end);
  }

  protected override readHeader(from: Reader): void {
    super.readHeader(from);
    this.sources = this.sources.map((_, node) => new Source(this.ring.memberAt(node)?.number ?? -1));
    for (const source of this.sources) {
      source.known = from.varint();
      source.start = from.varint();
      source.to = from.varint();
    }
  }
}

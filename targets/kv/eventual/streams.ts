/**
 * Replication: the coordinator streams each write to the other owners of its key. A batch is sent only once
 * it is durable locally. Otherwise a crash could undo a write that a peer has seen, and its sequence number
 * would be reused for another value.
 */
import { assert, type Reader, type Writer } from '../../../src/index.ts';
import type { ReplicaCore } from './core.ts';
import { RECORD } from './durable.ts';
import { InboundStream } from './inbound-stream.ts';
import type { KeyState } from './key-state.ts';
import type { Batch, BatchAck, Heartbeat } from './messages.ts';
import { OutboundStream } from './outbound-stream.ts';
import { RecordView, writeRecord } from './records.ts';
import type { Ring } from './ring.ts';
import { fallbacksIn, NO_NODES } from './sloppy-quorum.ts';

/** Each process starts its timestamps at a random multiple of the spacing. */
const STAMP_BASES = 0x8000_0000;
const STAMP_BASE_SPACING_MS = 0x10_0000;

export class Streams {
  protected readonly core: ReplicaCore;
  /** What heartbeats report for tombstone GC; see `tombstone-gc.ts`. */
  readonly #acceptedGc: () => number[];
  /** Indexed by node. */
  readonly outbound: readonly OutboundStream[];
  inbound: readonly InboundStream[];
  /** The sequence number of the last write that this node coordinated. */
  #ownLatestSeq = 0;
  readonly #record = new RecordView();
  readonly #firstStamp: number;
  /** For each node, the timestamp of its last heartbeat. */
  readonly #echoes: number[];

  constructor(core: ReplicaCore, acceptedGc: () => number[]) {
    this.core = core;
    this.#acceptedGc = acceptedGc;
    const { nodes, random } = core.env;
    this.outbound = nodes.map(() => new OutboundStream());
    this.inbound = nodes.map(() => new InboundStream(-1));
    this.#firstStamp = random.int(STAMP_BASES) * STAMP_BASE_SPACING_MS;
    this.#echoes = nodes.map(() => 0);
  }

  onRecovered(): void {
    // A fuzzy checkpoint can hold writes that the journal lost. They were never acknowledged.
    this.#ownLatestSeq = this.core.latestSeq;
    this.#restartStreams();
  }

  /**
   * Ownership may have changed, so streams restart and anti-entropy fills the gaps. A node that gains a
   * partition resets its watermarks, because they did not cover it.
   */
  onRingChanged(before: Ring): void {
    const isGainer = this.core.ring.hasGained(this.core.self, before);
    this.inbound = this.inbound.map((source, node) => {
      const replicaId = this.core.ring.memberAt(node)?.replicaId ?? -1;
      return replicaId === source.replicaId && !isGainer ? source : new InboundStream(replicaId);
    });
    if (this.core.isRunning) this.#restartStreams();
  }

  #restartStreams(): void {
    for (const peer of this.core.others)
      this.outbound[peer]!.restart(this.#ownLatestSeq, this.core.store.size === 0);
  }

  /** Queues the writes of this turn, as one batch per peer. */
  flush(): void {
    if (this.core.isRunning) for (const peer of this.core.others) this.#seal(peer);
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** The nodes that receive a write: the owners and, with sloppy quorums, the fallback nodes. */
  protected targetsOf(partition: number): readonly number[] {
    const owners = this.core.ring.ownersOf(partition);
    const fallbacks = this.fallbacksOf(partition);
    return fallbacks.length === 0 ? owners : [...owners, ...fallbacks];
  }

  fallbacksOf(partition: number): readonly number[] {
    if (this.core.settings.quorums === 'strict') return NO_NODES;
    return fallbacksIn(this.core.ring, partition, (node) => this.core.isAlive(node));
  }

  /** Stores a write that this node coordinates, and appends it to the streams of the other replicas. */
  publish(key: string, state: KeyState, seq: number): void {
    assert(seq > this.#ownLatestSeq, 'sequence numbers must increase');
    this.#ownLatestSeq = seq;
    const to = this.core.journal.record().u8(RECORD.states);
    const start = to.length;
    writeRecord(key, state, to);
    const record = this.#record.at(to.buffer, start);
    this.core.store.set(record, this.core.journal.position);
    for (const target of this.targetsOf(this.core.store.partitionOf(key))) {
      if (target !== this.core.self && !this.outbound[target]!.isBroken)
        this.outbound[target]!.records.rawWords(record.view, start, record.end);
    }
  }

  #seal(peer: number): void {
    const batch = this.outbound[peer]!.seal(this.#ownLatestSeq);
    if (batch !== null) this.core.sendWhenDurable(peer, batch);
  }

  onBatchAck(from: number, { start, to }: BatchAck): void {
    const stream = this.outbound[from]!;
    if (start === stream.start) stream.onAck(to);
  }

  /** The number of members that this node's writes do not reach, or that await anti-entropy. */
  get laggingPeers(): number {
    const { core } = this;
    if (core.ring.memberAt(core.self) === undefined) return 0;
    return core.others.filter((peer) => {
      const { isBroken, isInSync } = this.outbound[peer]!;
      return core.ring.memberAt(peer) !== undefined && (isBroken || !isInSync || !core.isAlive(peer));
    }).length;
  }

  /** Retransmits overdue batches and sends heartbeats. */
  onTick(): void {
    for (const peer of this.core.others) {
      const stream = this.outbound[peer]!;
      if (stream.unackedBytes > this.core.settings.backlogBytes) stream.break();
      if (stream.isBroken && this.core.isAlive(peer)) stream.restart(this.#ownLatestSeq, false);
      for (const batch of stream.overdue()) this.core.sendWhenDurable(peer, batch);
      this.sendHeartbeat(peer);
    }
  }

  /** Seals the stream first: the heartbeat may wait for an fsync, and must not cover later writes. */
  sendHeartbeat(peer: number): void {
    this.#seal(peer);
    const { start, sealed, isInSync, isBroken } = this.outbound[peer]!;
    const latest = this.#ownLatestSeq;
    const to = isBroken ? latest : sealed;
    const stamp = this.stamp();
    const acceptedGc = this.#acceptedGc();
    this.core.sendWhenDurable(peer, {
      kind: 'heartbeat',
      start,
      to,
      latest,
      stamp,
      echo: this.#echoes[peer]!,
      isInSync,
      acceptedGc,
    });
  }

  /** The current time, offset so that it cannot be confused with a timestamp from before a restart. */
  stamp(): number {
    return this.#firstStamp + Math.floor(this.core.env.monotonic());
  }

  // ---- receiving --------------------------------------------------------------------------------

  onBatch(from: number, batch: Batch): void {
    const source = this.inbound[from]!;
    if (source.isNext(batch)) {
      const { start, to, records } = batch;
      this.core.journal.record().u8(RECORD.batch).varint(from).varint(start).varint(to).raw(records);
      this.core.mergeRecords(records, this.core.journal.position);
      source.onBatch(start, to);
    }
    if (batch.start === source.start)
      this.acknowledgeBatch(from, { kind: 'batch-ack', start: source.start, to: source.to });
  }

  /** Acknowledges only after the fsync, because the sender counts it towards W. */
  protected acknowledgeBatch(from: number, ack: BatchAck): void {
    this.core.sendWhenDurable(from, ack);
  }

  onHeartbeat(from: number, heartbeat: Heartbeat): void {
    const source = this.inbound[from]!;
    if (heartbeat.isInSync) this.#markInSync(from, heartbeat.start);
    source.onHeartbeat(heartbeat);
    this.#echoes[from] = heartbeat.stamp;
  }

  #markInSync(from: number, start: number): void {
    const source = this.inbound[from]!;
    source.inSyncEpoch = this.core.ring.epoch;
    if (source.watermark >= start) return;
    this.core.journal.record().u8(RECORD.inSync).varint(from).varint(start);
    source.onInSync(start);
  }

  // ---- recovery ---------------------------------------------------------------------------------

  recoverBatch(from: Reader, position: number): void {
    this.inbound[from.varint()]!.onBatch(from.varint(), from.varint());
    this.core.mergeRecords(from.rest(), position);
  }

  recoverInSync(from: Reader): void {
    this.inbound[from.varint()]!.onInSync(from.varint());
  }

  writeHeader(to: Writer): void {
    for (const { watermark, start, to: end } of this.inbound) to.varint(watermark).varint(start).varint(end);
  }

  readHeader(from: Reader): void {
    this.inbound = this.inbound.map(
      (_, node) => new InboundStream(this.core.ring.memberAt(node)?.replicaId ?? -1),
    );
    for (const source of this.inbound) {
      source.watermark = from.varint();
      source.start = from.varint();
      source.to = from.varint();
    }
  }
}

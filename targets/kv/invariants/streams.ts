/** Replication streams deliver every write in order, and a watermark never claims one that is missing. */
import { DurableProgress } from '../../shared/durable-progress.ts';
import { after as afterCall } from '../../shared/invariants/calls.ts';
import type { InboundStream } from '../eventual/inbound-stream.ts';
import type { Batch, BatchAck, PeerItem } from '../eventual/messages.ts';
import { HEARTBEAT_MS } from '../settings.ts';
import { eachVersion, type ObservedReplica, type ReplicaCheck } from './observed-replica.ts';

/** A backlog is trimmed on a tick, so it may exceed its limit for a few of them. */
const OVERFLOW_TICKS_MAX = 5;

/** Both streams between the replica and one peer, as of the last turn. */
class Link {
  inbound: InboundStream | null = null;
  watermark = 0;
  /** How many of the peer's writes have been compared with the watermark. */
  checkedWrites = 0;
  readonly received = new DurableProgress();
  start = 0;
  isBroken = false;
  /** The highest acknowledgement of the outbound stream. */
  acked = 0;
  /** The end of the last batch that was sent, and the start of its stream. */
  sent = { start: -1, to: 0 };
  /** For how many ticks the backlog has been over its limit, and when that was last counted. */
  overflow = { ticks: 0, atMs: 0 };
  wasOverflowing = false;
  /** Where the stream was waiting for an acknowledgement at the last tick, if it was. */
  stalledAt: number | null = null;
}

export class StreamsCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  readonly #links: readonly Link[];
  #hasNewRing = true;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    this.#links = replica.cluster.nodes.map(() => new Link());
    for (const peer of replica.core.others) {
      const stream = replica.parts.streams.outbound[peer]!;
      afterCall(stream, 'overdue', (batches) => this.#checkRetransmission(peer, batches));
    }
  }

  /** A stream repeats its backlog exactly if a whole tick has passed without progress. */
  #checkRetransmission(peer: number, batches: readonly Batch[]): void {
    const { acked, unackedBytes } = this.#replica.parts.streams.outbound[peer]!;
    const link = this.#links[peer]!;
    const isStalled = unackedBytes > 0 && link.stalledAt === acked;
    link.stalledAt = unackedBytes > 0 ? acked : null;
    if (isStalled !== batches.length > 0)
      this.#fail(peer, isStalled ? 'is stalled, but does not retransmit' : 'retransmits without a reason');
    if (!isStalled) return;
    const isRepeated = (sent: PeerItem) => sent.kind === 'batch' && sent.from === acked;
    this.#replica.expect(peer, `its writes after ${acked} again`, isRepeated);
  }

  onRingChanged(): void {
    this.#hasNewRing = true;
  }

  onItem(from: number, item: PeerItem): void {
    const link = this.#links[from]!;
    if (item.kind === 'batch') this.#onBatch(from, item);
    else if (item.kind === 'batch-ack' && item.start === link.start)
      link.acked = Math.max(link.acked, item.to);
    else if (item.kind === 'heartbeat-request')
      this.#replica.expect(from, 'the heartbeat that it requested', ({ kind }) => kind === 'heartbeat');
  }

  #onBatch(from: number, { start, from: after, to }: Batch): void {
    const replica = this.#replica;
    const source = replica.parts.streams.inbound[from]!;
    const hasNoGap = after === start || (start === source.start && after <= source.to);
    if (!hasNoGap || replica.isRingChanging) return;
    const isAck = (sent: PeerItem) => sent.kind === 'batch-ack' && sent.start === start && sent.to >= to;
    replica.expect(from, `an acknowledgement of its writes up to ${to}`, isAck);
  }

  onSendItem(to: number, item: PeerItem): void {
    if (item.kind === 'batch-ack') this.#onSendAck(to, item);
    else if (item.kind === 'batch') this.#onSendBatch(to, item);
  }

  #onSendAck(peer: number, { to }: BatchAck): void {
    const replica = this.#replica;
    if (this.#links[peer]!.received.isUnsynced(to, replica.core.journal))
      replica.fail(
        'durable-acks',
        `acknowledged the writes of ${replica.nameOf(peer)} up to ${to} before they were synced`,
      );
  }

  #onSendBatch(peer: number, { start, from, to, records }: Batch): void {
    const replica = this.#replica;
    const link = this.#links[peer]!;
    const end = link.sent.start === start ? link.sent.to : start;
    if (from > end || to <= from) this.#fail(peer, `continues after ${end} with the batch (${from}, ${to}]`);
    link.sent = { start, to: Math.max(end, to) };
    // A batch may wait for the disk while the ring changes.
    if (replica.ring.epoch > 1 || replica.core.settings.quorums !== 'strict') return;
    eachVersion(records, (key) => {
      if (!replica.ring.owns(peer, replica.core.store.partitionOf(key)))
        this.#fail(peer, `carries ${key}, which it does not own`);
    });
  }

  afterTurn(): void {
    for (const peer of this.#replica.core.others) {
      this.#checkInbound(peer, this.#links[peer]!);
      this.#checkOutbound(peer, this.#links[peer]!);
    }
    this.#hasNewRing = false;
  }

  #checkInbound(peer: number, link: Link): void {
    const replica = this.#replica;
    const { core, ring } = replica;
    const source = replica.parts.streams.inbound[peer]!;
    const { replicaId, watermark } = source;
    link.received.observe(source.to, core.journal);
    if (source !== link.inbound) {
      if (replicaId !== (ring.memberAt(peer)?.replicaId ?? -1))
        replica.fail('watermarks', `takes ${replica.nameOf(peer)} for the replica ${replicaId}`);
      Object.assign(link, { inbound: source, watermark: 0, checkedWrites: 0 });
    }
    if (watermark === link.watermark || replicaId < 0) return;
    link.watermark = watermark;
    const writes = replica.truth.writesOf(replicaId);
    for (
      ;
      link.checkedWrites < writes.length && writes[link.checkedWrites]!.seq <= watermark;
      link.checkedWrites++
    ) {
      const write = writes[link.checkedWrites]!;
      if (
        !ring.coordinatorsOf(write.partition).includes(core.self) ||
        replica.keys.hasWrite(replicaId, write)
      )
        continue;
      const claim = `claims all writes of ${replica.nameOf(peer)} up to ${watermark}`;
      replica.fail('watermarks', `${claim}, but lacks the write ${write.seq} to ${write.key}`);
    }
  }

  #checkOutbound(peer: number, link: Link): void {
    const { core, parts } = this.#replica;
    const { start, sealed, acked, isBroken, unackedBytes } = parts.streams.outbound[peer]!;
    if (this.#hasNewRing || start !== link.start || isBroken !== link.isBroken) {
      if (!this.#hasNewRing && !link.isBroken && !link.wasOverflowing)
        this.#fail(peer, 'was dropped although its backlog was within the limit');
      Object.assign(link, { start, isBroken, acked });
    }
    if (acked !== link.acked) this.#fail(peer, `counts ${acked} as acknowledged, not ${link.acked}`);
    if ((unackedBytes === 0) !== (isBroken || acked === sealed))
      this.#fail(peer, `retains ${unackedBytes} bytes for the writes in (${acked}, ${sealed}]`);
    link.wasOverflowing = unackedBytes > core.settings.backlogBytes;
    if (!link.wasOverflowing) link.overflow.ticks = 0;
    else if (this.#replica.nowMs - link.overflow.atMs > HEARTBEAT_MS) {
      link.overflow.atMs = this.#replica.nowMs;
      if (++link.overflow.ticks > OVERFLOW_TICKS_MAX)
        this.#fail(peer, `keeps a backlog of ${unackedBytes} bytes`);
    }
  }

  eventually(): void {
    const { core, parts, ring, truth } = this.#replica;
    if (ring.memberAt(core.self) === undefined) return;
    for (const { node, replicaId } of ring.state.members) {
      if (node === core.self) continue;
      const { isInSync, isBroken } = parts.streams.outbound[node]!;
      if (!isInSync || isBroken) this.#fail(node, isBroken ? 'is broken' : 'is not in sync');
      const latest = truth.writesOf(replicaId).at(-1)?.seq ?? 0;
      if (parts.streams.inbound[node]!.watermark < latest)
        this.#replica.fail(
          'watermarks',
          `has not reached the write ${latest} of ${this.#replica.nameOf(node)}`,
        );
    }
  }

  #fail(peer: number, what: string): void {
    this.#replica.fail('streams', `has a stream to ${this.#replica.nameOf(peer)} that ${what}`);
  }
}

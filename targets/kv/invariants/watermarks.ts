/**
 * What a replica claims about replication is true: it has every write below a watermark, and a peer that it
 * takes to be in sync has its data. Sessions, staleness bounds, write quorums and handoff rely on both.
 */
import { DurableProgress } from '../../shared/durable-progress.ts';
import type { InboundStream } from '../eventual/inbound-stream.ts';
import type { PeerItem } from '../eventual/messages.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** What has been checked of the streams between the replica and one peer. */
class Link {
  inbound: InboundStream | null = null;
  watermark = 0;
  /** How many of the peer's writes have been compared with the watermark. */
  checkedWrites = 0;
  readonly received = new DurableProgress();
  /** The `comparedAt` of the outbound stream; -1 while it is not in sync. */
  comparedAt = -1;
}

export class WatermarksCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  readonly #links: readonly Link[];

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    this.#links = replica.cluster.nodes.map(() => new Link());
  }

  onSendItem(peer: number, item: PeerItem): void {
    const replica = this.#replica;
    if (item.kind === 'batch-ack' && this.#links[peer]!.received.isUnsynced(item.to, replica.core.journal))
      replica.fail(
        'durable-acks',
        `acknowledged the writes replicated from ${replica.nameOf(peer)} ` +
          `up to sequence number ${item.to} before they were synced to disk`,
      );
  }

  afterTurn(): void {
    const { core, parts } = this.#replica;
    for (const peer of core.others) {
      const link = this.#links[peer]!;
      this.#checkWatermark(peer, link);
      const { isInSync, comparedAt } = parts.streams.outbound[peer]!;
      if (isInSync && comparedAt !== link.comparedAt) this.#checkInSync(peer, comparedAt);
      link.comparedAt = isInSync ? comparedAt : -1;
    }
  }

  #checkWatermark(peer: number, link: Link): void {
    const replica = this.#replica;
    const { core, ring, keys } = replica;
    const source = replica.parts.streams.inbound[peer]!;
    const { replicaId, watermark } = source;
    link.received.observe(source.to, core.journal);
    if (source !== link.inbound) {
      if (replicaId !== (ring.memberAt(peer)?.replicaId ?? -1))
        replica.fail(
          'watermarks',
          `tracks the writes of ${replica.nameOf(peer)} under replica id ${replicaId}, ` +
            `but the ring gives that node ${ring.memberAt(peer)?.replicaId ?? 'none'}`,
        );
      Object.assign(link, { inbound: source, watermark: 0, checkedWrites: 0 });
    }
    if (watermark === link.watermark || replicaId < 0) return;
    link.watermark = watermark;
    const writes = replica.truth.writesOf(replicaId);
    while (link.checkedWrites < writes.length && writes[link.checkedWrites]!.seq <= watermark) {
      const write = writes[link.checkedWrites++]!;
      if (!ring.coordinatorsOf(write.partition).includes(core.self) || keys.hasWrite(replicaId, write))
        continue;
      const claim = `claims to have all writes of ${replica.nameOf(peer)} up to sequence number ${watermark}`;
      replica.fail('watermarks', `${claim}, but lacks number ${write.seq}, a write of key ${write.key}`);
    }
  }

  #checkInSync(peer: number, comparedAt: number): void {
    const replica = this.#replica;
    // Anti-entropy ends with a peer's message. Without it, only an empty store is in sync.
    for (const [key, { state, partition, position }] of replica.keys.entries()) {
      if (position > comparedAt && replica.isPeerTurn) continue;
      if (replica.ring.owns(peer, partition) && !replica.truth.hasStored(peer, key, state.seen))
        replica.fail(
          'in-sync',
          `considers ${replica.nameOf(peer)} in sync, ` +
            `although ${replica.nameOf(peer)} has not stored ${replica.keyText(key, state.seen)}`,
        );
    }
  }

  eventually(): void {
    const replica = this.#replica;
    const { core, parts, ring, truth } = replica;
    if (ring.memberAt(core.self) === undefined) return;
    for (const { node, replicaId } of ring.state.members) {
      if (node === core.self) continue;
      const { isInSync, isBroken } = parts.streams.outbound[node]!;
      if (!isInSync || isBroken)
        replica.fail('in-sync', `has not brought its peer ${replica.nameOf(node)} back in sync`);
      const latest = truth.writesOf(replicaId).at(-1)?.seq ?? 0;
      if (parts.streams.inbound[node]!.watermark < latest)
        replica.fail(
          'watermarks',
          `has confirmed the writes of ${replica.nameOf(node)} only up to ` +
            `sequence number ${parts.streams.inbound[node]!.watermark} of ${latest}`,
        );
    }
  }
}

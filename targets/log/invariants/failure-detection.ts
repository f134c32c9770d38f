/**
 * Before the first fault, a peer is given up on only if it has really been silent or behind. Failover hides a
 * timeout that fires too early, or a heartbeat that is never sent.
 */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { Change } from '../metadata/changes.ts';
import type { MetadataState } from '../metadata/state.ts';
import type { LogNode } from '../node.ts';
import type { ReplicaMessage } from '../replication/messages.ts';
import type { Replica } from '../replication/replica.ts';

/** Less than every timeout, and more than every heartbeat interval. */
const SILENCE_MS = 250;

/** One replication stream. The times are undefined until the event has happened. */
interface Stream {
  /** When the leader last sent an append, and the follower last received one that it could use. */
  sentMs?: number | undefined;
  receivedMs?: number | undefined;
  /** When the leader last learned that the follower has its whole log. */
  caughtUpMs?: number;
  readonly epoch: number;
  readonly id: number;
}

type Node = RunningNode<LogNode>;

export class FailureDetection implements InvariantMonitor<LogNode, Message> {
  readonly #cluster: ObservedCluster<LogNode>;
  /** By follower and then by partition, the stream last requested. */
  readonly #streams: Map<NodeId, (Stream | undefined)[]>;
  #controller: NodeId | null = null;
  #metadata: MetadataState | null = null;
  readonly #heartbeatMs = new Map<NodeId, number>();
  /** A heartbeat was late or the controller changed, so a session may expire. */
  #wasDisturbed = false;

  constructor(cluster: ObservedCluster<LogNode>) {
    this.#cluster = cluster;
    this.#streams = new Map(cluster.nodes.map(({ id }) => [id, []]));
  }

  afterTurn({ id, program: { metadata, metadataGroup } }: Node): void {
    if (!this.#cluster.isFaultFree || !metadataGroup.isLeader) return;
    this.#controller ??= id;
    this.#wasDisturbed ||= this.#controller !== id;
    if (this.#wasDisturbed || metadata === this.#metadata) return;
    this.#metadata = metadata;
    for (const { node, isUp } of metadata.nodes) {
      const broker = this.#cluster.nodes[node - 1]?.id ?? id;
      if (!isUp && (broker === id || this.#isRecent(this.#heartbeatMs.get(broker))))
        this.#fail(`the session of ${broker} expired despite its heartbeats`);
    }
  }

  onMessage({ id, program }: Node, from: NodeId, message: Message): void {
    const { isFaultFree, timeMs } = this.#cluster;
    if (!isFaultFree) return;
    if (message.kind === 'metadata' && message.message.kind === 'alive') {
      const lastMs = this.#heartbeatMs.get(from) ?? timeMs;
      this.#wasDisturbed ||= !program.metadataGroup.isLeader || !this.#isRecent(lastMs);
      this.#heartbeatMs.set(from, timeMs);
    }
    if (message.kind !== 'replicas') return;
    for (const item of message.items) {
      const stream = this.#streamOf(item.kind === 'append-ack' ? from : id, item);
      const log = program.replica(item.partition)?.log;
      if (stream === undefined || log === undefined) continue;
      if (item.kind !== 'append-ack')
        stream.receivedMs = item.kind === 'append' && item.from <= log.end ? timeMs : undefined;
      else if (item.synced === log.end) stream.caughtUpMs = timeMs;
    }
  }

  onSend({ id, program }: Node, to: NodeId, message: Message): void {
    if (!this.#cluster.isFaultFree) return;
    if (message.kind === 'metadata' && message.message.kind === 'ask')
      this.#onProposal(program, message.message.change);
    if (message.kind !== 'replicas') return;
    for (const item of message.items) {
      if (item.kind === 'follow') this.#onFollow(id, item);
      else if (item.kind === 'append') this.#onAppend(to, item, program.replica(item.partition)!);
    }
  }

  #onFollow(follower: NodeId, { partition, epoch, stream }: ReplicaMessage): void {
    const streams = this.#streams.get(follower)!;
    const before = streams[partition];
    if (before?.epoch === epoch && this.#isRecent(before.receivedMs))
      this.#fail(`${follower} abandoned a working stream of partition ${partition}`);
    streams[partition] = { epoch, id: stream };
  }

  #onAppend(follower: NodeId, item: ReplicaMessage, { isCompacted }: Replica): void {
    const stream = this.#streamOf(follower, item);
    if (stream === undefined) return;
    if (!isCompacted && stream.sentMs !== undefined && !this.#isRecent(stream.sentMs))
      this.#fail(`${follower} was sent no heartbeat for partition ${item.partition}`);
    stream.sentMs = this.#cluster.timeMs;
  }

  #onProposal(broker: LogNode, change: Change): void {
    if (change.kind !== 'in-sync') return;
    for (const member of broker.replica(change.partition)?.state.isr ?? []) {
      const { id } = this.#cluster.nodes[member - 1]!;
      const stream = this.#streams.get(id)![change.partition];
      if (!change.isr.includes(member) && stream?.epoch === change.epoch && this.#isRecent(stream.caughtUpMs))
        this.#fail(`${id} is to leave the ISR of partition ${change.partition}, although it has caught up`);
    }
  }

  #streamOf(follower: NodeId, { partition, stream }: ReplicaMessage): Stream | undefined {
    const known = this.#streams.get(follower)![partition];
    return known?.id === stream ? known : undefined;
  }

  #isRecent(timeMs: number | undefined): boolean {
    return timeMs !== undefined && this.#cluster.timeMs - timeMs < SILENCE_MS;
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'failure-detection', message });
  }
}

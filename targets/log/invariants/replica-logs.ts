/** Feeds the history from the leaders, and checks replication, truncation and recovery against it. */
import type { InvariantMonitor, LogEvent, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { MetadataState, PartitionState } from '../metadata/state.ts';
import type { LogNode } from '../node.ts';
import type { Leader } from '../replication/leader.ts';
import type { Append } from '../replication/messages.ts';
import type { Replica } from '../replication/replica.ts';
import { settingsOf } from '../settings.ts';
import { type Batch, type History, indexAt } from './history.ts';
import { ServedBatches } from './served-batches.ts';

/** A replica as of its last check. */
interface View {
  readonly replica: Replica;
  readonly diskLosses: number;
  leader: Leader | null;
  end: number;
  lastEpoch: number;
  committed: number;
  batches: readonly Batch[];
}

type Node = RunningNode<LogNode>;

export class ReplicaLogs implements InvariantMonitor<LogNode, Message> {
  readonly #cluster: ObservedCluster<LogNode>;
  readonly #history: History;
  /** By node, the metadata that it last applied. */
  readonly #metadata = new Map<NodeId, MetadataState>();
  /** By partition, the newest state that any broker has applied. */
  readonly #states: PartitionState[] = [];
  readonly #served: ServedBatches;
  /** By node, and then by partition. The view of a crashed replica stays until its successor is ready. */
  readonly #views: Map<NodeId, (View | undefined)[]>;
  /** The logs, as NODE/NAME, whose last recovery discarded a write. It may have been corrupt, not torn. */
  readonly #torn = new Set<unknown>();
  /** The nodes that have lost durable records through no fault of their own. */
  readonly #damaged = new Set<NodeId>();

  constructor(cluster: ObservedCluster<LogNode>, history: History) {
    this.#cluster = cluster;
    this.#history = history;
    this.#served = new ServedBatches(settingsOf(cluster).tombstoneMs);
    this.#views = new Map(cluster.nodes.map(({ id }) => [id, []]));
  }

  afterTurn(node: Node): void {
    this.#onMetadata(node);
    const views = this.#views.get(node.id)!;
    for (const replica of node.program.replicas) {
      if (!replica.isReady || this.#history.hasDiverged) continue;
      const { log, leader, committed, state } = replica;
      let view = views[state.partition];
      if (view?.replica !== replica) view = views[state.partition] = this.#onRecovered(node, replica, view);
      const isSame = view.end === log.end && view.committed === committed && view.leader === leader;
      if (!isSame || view.lastEpoch !== log.lastEpoch) this.#check(view);
    }
  }

  #onMetadata({ id, program: { metadata } }: Node): void {
    if (this.#metadata.get(id) === metadata) return;
    this.#metadata.set(id, metadata);
    for (const state of metadata.topics.flatMap(({ partitions }) => partitions)) {
      if (state.version <= (this.#states[state.partition]?.version ?? -1)) continue;
      this.#states[state.partition] = state;
      this.#checkDurability(state.partition);
    }
  }

  #onRecovered({ id, diskLosses }: Node, replica: Replica, before: View | undefined): View {
    const { partition } = replica.state;
    if (before?.leader != null) this.#recordCrashedLeaders();
    const synced = before?.replica.log.synced ?? 0;
    if (replica.log.end < synced) {
      if (replica.settings.flush === 'background') this.#history.of(partition).hasLostWrites = true;
      else if (before?.diskLosses !== diskLosses || this.#torn.has(`${id}/p${partition}`))
        this.#damaged.add(id);
      else
        this.#fail(
          'durable-log',
          partition,
          `lost records when ${id} restarted: its log was synced up to offset ${synced}, ` +
            `but was recovered only up to offset ${replica.log.end}`,
        );
    }
    return { replica, diskLosses, leader: null, end: 0, lastEpoch: 0, committed: 0, batches: [] };
  }

  #check(view: View): void {
    const { replica } = view;
    const { log, leader, committed, state } = replica;
    const history = this.#history.of(state.partition);
    if (history.hasLostWrites) return;
    const isElected = leader !== null && leader !== view.leader;
    const batches = isElected && !history.onElected(replica, leader) ? undefined : history.logOf(replica);
    if (batches === undefined) {
      const problem =
        `has a replica whose log (end offset ${log.end}, last epoch ${log.lastEpoch}) is no ` +
        `prefix of any leader's log${isElected ? ', or a second leader in one epoch' : ''}`;
      this.#history.diverge(state.partition, problem);
      return;
    }
    if (isElected) this.#recordCrashedLeaders();
    if (leader !== null) this.#history.commitUpTo(replica);
    if (leader !== null && committed > view.committed) this.#checkDurability(state.partition);
    const last = indexAt(batches, committed - 1);
    const isCommitted = committed === 0 || batches[last] === history.committed[last];
    if (committed > log.end || log.synced > log.end || (leader === null && !isCommitted))
      this.#fail(
        'partition-history',
        state.partition,
        committed > log.end || log.synced > log.end
          ? `has a replica whose high watermark (${committed}) or synced ` +
              `offset (${log.synced}) is beyond its log end offset (${log.end})`
          : `has a follower with the high watermark ${committed}, but its records below that offset are not the committed ones`,
      );
    view.leader = leader;
    view.end = log.end;
    view.lastEpoch = log.lastEpoch;
    view.committed = committed;
    view.batches = batches;
  }

  /** A leader may have committed records, and acted on that, in the turn in which it crashed. */
  #recordCrashedLeaders(): void {
    for (const { id, program } of this.#cluster.nodes)
      for (const view of this.#views.get(id)!)
        if (view?.replica.leader != null && program?.replica(view.replica.state.partition) !== view.replica)
          this.#history.commitUpTo(view.replica);
  }

  /** Every replica that can be elected has all committed records on disk. */
  #checkDurability(partition: number): void {
    const state = this.#states[partition];
    if (state === undefined || !this.#history.follows(partition)) return;
    const { highWatermark } = this.#history.of(partition);
    for (const broker of state.eligible.length === 0 ? state.isr : [...state.isr, ...state.eligible]) {
      const { id, diskLosses } = this.#cluster.nodes[broker - 1]!;
      const synced = this.#views.get(id)![partition]?.replica.log.synced ?? 0;
      if (synced >= highWatermark || diskLosses > 0 || this.#damaged.has(id)) continue;
      const problem =
        `is committed up to offset ${highWatermark}, but ${id} is eligible to become its leader ` +
        `with a log synced only up to offset ${synced}, which would lose committed records`;
      this.#fail('durable-log', partition, problem);
    }
  }

  onLog({ id }: Node, event: LogEvent): void {
    if (event.name === 'log-recovered' && event.tornBytes === 0) this.#torn.delete(event.log);
    else if (event.name === 'log-recovered') this.#torn.add(event.log);
    if (event.name !== 'truncated' || !this.#history.follows(Number(event.partition))) return;
    const [partition, to] = [Number(event.partition), Number(event.to)];
    const view = this.#views.get(id)![partition];
    if (view === undefined || to >= view.end) return;
    const index = indexAt(view.batches, to);
    if (view.batches[index] === this.#history.of(partition).ofEpoch(view.replica.state.epoch)?.[index])
      this.#fail(
        'partition-history',
        partition,
        `was truncated to offset ${to} on ${id}, although the records there match the leader's log`,
      );
  }

  onSend({ program }: Node, _to: NodeId, message: Message): void {
    if (message.kind === 'metadata' || this.#history.hasDiverged) return;
    if (message.kind !== 'replicas') {
      // A request or reply precedes the end of the turn in which the high watermark advanced.
      for (const replica of program.replicas) if (replica.leader !== null) this.#history.commitUpTo(replica);
      return;
    }
    for (const item of message.items) {
      const replica = program.replica(item.partition)!;
      if (item.epoch !== replica.state.epoch) continue;
      if (item.kind === 'append') this.#checkAppend(replica, item);
      else if (item.kind === 'append-ack' && item.synced > replica.log.synced)
        this.#fail(
          'durable-log',
          item.partition,
          `has a follower that acknowledged up to offset ${item.synced}, but had synced only up to offset ${replica.log.synced}`,
        );
    }
  }

  #checkAppend(replica: Replica, { partition, epoch, from, batches }: Append): void {
    // The sender may crash before the end of this turn.
    this.#history.commitUpTo(replica);
    if (batches.length === 0 || !this.#history.follows(partition)) return;
    const history = this.#history.of(partition);
    const end = this.#served.check({ history, log: history.ofEpoch(epoch) ?? [], from, bytes: batches });
    if (typeof end === 'string')
      this.#fail('served-batches', partition, `has a leader that sent a follower ${end}`);
  }

  #fail(invariant: string, partition: number, problem: string): void {
    this.#cluster.fail({ invariant, message: `partition ${partition} ${problem}` });
  }
}

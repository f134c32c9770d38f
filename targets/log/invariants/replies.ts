/** Every request gets one reply, which agrees with the history. A refusal has the cause that it names. */
import type { InvariantMonitor, LogEvent, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { readHead } from '../batch.ts';
import type { Message } from '../messages.ts';
import type { MetadataState } from '../metadata/state.ts';
import type { LogNode } from '../node.ts';
import type { ErrorCode, Fetched, Reply, Request } from '../requests.ts';
import { type LogSettings, settingsOf } from '../settings.ts';
import type { CoordinatorModel } from './coordinators.ts';
import { type Batch, checksumAt, type History, indexAt } from './history.ts';
import { ServedBatches } from './served-batches.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;
type Node = RunningNode<LogNode>;

interface Pending {
  readonly from: NodeId;
  readonly request: Request;
  readonly receivedMs: number;
  /** For a fetch, the high watermark of each partition on arrival. */
  readonly ends: readonly number[];
  /** For a fetch, this broker's leader role in each partition on arrival. */
  readonly leaders: readonly unknown[];
}

/** What one broker process has received. */
interface Inbox {
  /** By request id. The network may duplicate a request. */
  readonly pending: Map<number, Pending[]>;
  /** The bytes that each client has produced and fetched. */
  readonly traffic: Map<NodeId, number>;
  hasFailed: boolean;
}

/** Clocks drift, so a wait may be this much shorter in true time. */
const DRIFT = 0.95;

export class Replies implements InvariantMonitor<LogNode, Message> {
  readonly #cluster: ObservedCluster<LogNode>;
  readonly #settings: LogSettings;
  readonly #history: History;
  readonly #coordinators: CoordinatorModel;
  readonly #served: ServedBatches;
  readonly #inboxes = new WeakMap<LogNode, Inbox>();

  constructor(cluster: ObservedCluster<LogNode>, history: History, coordinators: CoordinatorModel) {
    this.#cluster = cluster;
    this.#settings = settingsOf(cluster);
    this.#history = history;
    this.#coordinators = coordinators;
    this.#served = new ServedBatches(this.#settings.tombstoneMs);
  }

  #inboxOf(broker: LogNode): Inbox {
    const known = this.#inboxes.get(broker);
    if (known !== undefined) return known;
    const inbox: Inbox = { pending: new Map(), traffic: new Map(), hasFailed: false };
    this.#inboxes.set(broker, inbox);
    return inbox;
  }

  onLog({ program }: Node, { name }: LogEvent): void {
    if (name === 'disk-failed') this.#inboxOf(program).hasFailed = true;
  }

  onMessage({ program }: Node, from: NodeId, message: Message): void {
    if (message.kind !== 'request') return;
    const { id, request } = message;
    const { pending } = this.#inboxOf(program);
    const positions = request.kind === 'fetch' ? request.positions : [];
    const ends = positions.map(({ partition }) => this.#history.of(partition).highWatermark);
    const leaders = positions.map(({ partition }) => program.replica(partition)?.leader);
    const entry = { from, request, receivedMs: this.#cluster.timeMs, ends, leaders };
    pending.set(id, [...(pending.get(id) ?? []), entry]);
    if (request.kind === 'produce') this.#charge(program, from, request.batch.length);
  }

  #charge(broker: LogNode, client: NodeId, bytes: number): void {
    const { traffic } = this.#inboxOf(broker);
    traffic.set(client, (traffic.get(client) ?? 0) + bytes);
  }

  onSend({ program }: Node, to: NodeId, message: Message): void {
    if (message.kind !== 'reply') return;
    const { id, reply } = message;
    const { pending } = this.#inboxOf(program);
    const copies = pending.get(id) ?? [];
    const [first] = copies;
    if (first === undefined) {
      this.#cluster.fail({ invariant: 'one-reply', message: `${to} got a second reply: ${reply.kind}` });
      return;
    }
    // It is unknown which copy is answered. The first permits the most.
    if (copies.length === 1) pending.delete(id);
    else copies.pop();
    if (reply.kind === 'fetched')
      for (const { batches } of reply.partitions) this.#charge(program, to, batches.length);
    if (
      this.#history.hasDiverged ||
      !partitionsOf(first.request).every((each) => this.#history.follows(each))
    )
      return;
    const problem =
      reply.kind === 'refused'
        ? this.#refusalProblem(program, first, reply.why)
        : this.#problemOf(program, first, reply);
    if (problem === undefined) return;
    const text = `the reply to a ${first.request.kind} request of ${to} ${problem}`;
    this.#cluster.fail({ invariant: 'valid-reply', message: text });
  }

  #problemOf(broker: LogNode, pending: Pending, reply: Reply): string | undefined {
    const { request } = pending;
    if (reply.kind === 'unknown') {
      const isStable = broker.metadata.topics.every(isInFirstEpoch);
      return isStable ? 'is unknown under one leader' : undefined;
    }
    if (request.kind === 'topics') {
      const names = reply.kind === 'topics' ? reply.topics.map(({ name }) => name) : [];
      return names.join() === request.names.join() ? undefined : 'lists other topics';
    }
    if (request.kind === 'produce' && reply.kind === 'produced')
      return this.#produceProblem(broker, request, reply.offset);
    if (request.kind === 'fetch' && reply.kind === 'fetched')
      return this.#fetchProblem(broker, pending, request, reply.partitions);
    if (request.kind === 'offsets' && reply.kind === 'offsets') {
      const { highWatermark } = this.#history.of(request.partition);
      const isOrdered =
        reply.start === broker.replica(request.partition)?.log.start &&
        reply.start <= reply.at &&
        reply.at <= reply.end &&
        reply.end <= highWatermark;
      return isOrdered ? undefined : 'has offsets outside the committed log';
    }
    return this.#coordinators.replyProblem(request, reply);
  }

  #produceProblem(
    broker: LogNode,
    { partition, acks, batch }: Of<'produce'>,
    offset: number,
  ): string | undefined {
    if (acks === 'none') return 'was not asked for';
    if (acks === 'leader')
      return offset < broker.replica(partition)!.log.synced ? undefined : 'precedes the write of its batch';
    const { committed } = this.#history.of(partition);
    const found = committed[indexAt(committed, offset)];
    const isThere = found?.head.baseOffset === offset && found.checksum === checksumAt(batch, 0);
    return isThere ? undefined : `has offset ${offset}, where the batch is not committed`;
  }

  #fetchProblem(
    broker: LogNode,
    { ends, receivedMs }: Pending,
    request: Of<'fetch'>,
    partitions: readonly Fetched[],
  ): string | undefined {
    const { positions, waitMs, bytesMax } = request;
    if (partitions.length === 0) {
      if (positions.some(({ offset }, i) => offset < ends[i]!)) return 'is empty before the end of the log';
      const isEarly = this.#cluster.isFaultFree && this.#cluster.timeMs - receivedMs < waitMs * DRIFT;
      return isEarly ? 'is empty before the wait is over' : undefined;
    }
    let bytes = 0;
    for (const fetched of partitions) {
      const { length } = fetched.batches;
      // Retention can overtake a read. The consumer then fetches again.
      const { offset } = positions.find(({ partition }) => partition === fetched.partition) ?? { offset: 0 };
      if (length === 0 && offset < broker.replica(fetched.partition)!.log.start) continue;
      if (length === 0) return `has no batch for partition ${fetched.partition}`;
      if (bytes >= bytesMax || (bytes + length > bytesMax && readHead(fetched.batches).size < length))
        return `exceeds ${bytesMax} bytes`;
      bytes += length;
      const problem = this.#batchesProblem(request, fetched);
      if (problem !== undefined) return `has ${problem} in partition ${fetched.partition}`;
    }
    return undefined;
  }

  #batchesProblem({ positions, isStable }: Of<'fetch'>, fetched: Fetched): string | undefined {
    const { partition, batches: bytes, aborted } = fetched;
    const from = positions.find((each) => each.partition === partition)?.offset ?? Number.POSITIVE_INFINITY;
    const history = this.#history.of(partition);
    let problem: string | undefined;
    const onOriginal = ({ head: { kind, producer, baseOffset }, outcome }: Batch) => {
      if (!isStable || kind !== 'transactional') return;
      const isListed = aborted.some(
        (each) => each.producer === producer.id && each.first <= baseOffset && baseOffset < each.last,
      );
      if (outcome !== (isListed ? 'abort' : 'commit'))
        problem = `the wrong outcome for the transaction at ${baseOffset} (${outcome})`;
    };
    const end = this.#served.check({ history, log: history.committed, from, bytes, onOriginal });
    return typeof end === 'string' ? end : problem;
  }

  #refusalProblem(broker: LogNode, pending: Pending, why: ErrorCode): string | undefined {
    return this.#isJustified(broker, pending, why) ? undefined : `is ${why} without cause`;
  }

  #isJustified(broker: LogNode, pending: Pending, why: ErrorCode): boolean {
    const { request, from, leaders, receivedMs } = pending;
    const { quotaBytes, batchBytes } = this.#settings;
    const mayBeThrottled = quotaBytes > 0 && (this.#inboxOf(broker).traffic.get(from) ?? 0) > quotaBytes;
    if (why === 'corrupt' || why === 'bad-request') return false;
    if (request.kind === 'produce') {
      const replica = broker.replica(request.partition);
      if (why === 'too-large') return request.batch.length > batchBytes;
      if (why === 'busy' && mayBeThrottled) return true;
      if (replica?.leader == null) return why === 'not-leader';
      if (why === 'busy') return replica.log.producers.isBehind || replica.leader.waitingCount > 1000;
      if (why === 'too-few-replicas') return replica.state.isr.length < replica.state.minIsr;
      return why !== 'not-leader';
    }
    if (request.kind === 'fetch') {
      const { positions, seen, waitMs } = request;
      if (why === 'busy')
        return (
          mayBeThrottled || !this.#cluster.isFaultFree || this.#cluster.timeMs - receivedMs > waitMs + 300
        );
      return positions.some(({ partition, offset }, i) => {
        const replica = broker.replica(partition);
        if (replica?.leader == null || replica.leader !== leaders[i]) return true;
        const mayHaveMissed = seen !== null && offset > 0 && offset < replica.log.cleanTo;
        return (
          why === 'out-of-range' && (offset < replica.log.start || offset > replica.log.end || mayHaveMissed)
        );
      });
    }
    if (request.kind === 'topics') {
      if (request.names.every((name) => broker.hasTopic(name))) return false;
      if (request.create === null) return why === 'unknown-topic';
      return why === 'busy' && (!this.#cluster.isFaultFree || this.#cluster.timeMs - receivedMs > 500);
    }
    // A deposed coordinator may have outdated state.
    if (why !== 'fenced' || !this.#cluster.isFaultFree || !broker.metadata.topics.every(isInFirstEpoch))
      return true;
    return this.#coordinators.isSuperseded(request);
  }

  eventually(): void {
    for (const { id, program } of this.#cluster.nodes) {
      if (program === null || this.#inboxOf(program).hasFailed) continue;
      for (const [first] of this.#inboxOf(program).pending.values()) {
        const { request, from } = first!;
        if (request.kind === 'produce' && request.acks === 'none') continue;
        // A deposed coordinator drops the responses that it was delaying.
        if (request.kind === 'member' && !program.metadata.topics.every(isInFirstEpoch)) continue;
        const message = `a ${request.kind} request of ${from} has no reply`;
        this.#cluster.fail({ invariant: 'one-reply', message, nodes: [id] });
      }
    }
  }
}

function partitionsOf(request: Request): readonly number[] {
  if (request.kind === 'fetch') return request.positions.map(({ partition }) => partition);
  return 'partition' in request ? [request.partition] : [];
}

function isInFirstEpoch({ partitions }: MetadataState['topics'][number]): boolean {
  return partitions.every(({ epoch }) => epoch === 1);
}

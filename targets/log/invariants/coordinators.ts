/**
 * A model of the coordinators, built from the committed records of the internal topics. It checks each state
 * transition, each transaction marker and each reply.
 */
import {
  type InvariantMonitor,
  type NodeId,
  type ObservedCluster,
  Reader,
  type RunningNode,
} from '../../../src/index.ts';
import { counted } from '../../shared/invariants/wording.ts';
import type { BatchHead, OffsetRecord, Producer } from '../batch.ts';
import { GROUPS, TRANSACTIONS } from '../coordinators/coordinator.ts';
import { groupOffset } from '../coordinators/groups.ts';
import { type Transaction, transaction } from '../coordinators/transaction.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import type { GroupOffset, Reply, Request } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { type Batch, type History, keyText } from './history.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;

/** One transaction: an epoch of a producer. */
interface Attempt {
  /** When a broker first received a request to add partitions. */
  enlistedMs?: number;
  partitions: readonly number[];
  /** The outcomes that the producer has requested. */
  readonly requested: Set<boolean>;
  commits?: boolean;
  /** The partitions that have committed its marker. */
  readonly marked: Set<number>;
  isComplete: boolean;
}

/** `open (epoch 3, 2 partitions)` */
function stateText(state: Transaction | undefined): string {
  if (state === undefined) return 'no state';
  return `${state.status} (epoch ${state.producer.epoch}, ${counted(state.partitions.length, 'partition')})`;
}

export class CoordinatorModel implements InvariantMonitor<LogNode, Message> {
  readonly #cluster: ObservedCluster<LogNode>;
  readonly #topics: string[] = [];
  readonly #transactions = new Map<string, Transaction>();
  readonly #attempts = new Map<string, Attempt>();
  /** How often each transactional id was claimed. */
  readonly #claims = new Map<string, number>();
  /** By GROUP/PARTITION. */
  readonly #offsets = new Map<string, GroupOffset>();
  /** The offsets in each producer's open transaction. */
  readonly #openOffsets = new Map<number, OffsetRecord[]>();
  /** The offsets ever written, as GROUP/PARTITION GENERATION OFFSET. */
  readonly #written = new Set<string>();
  /** By GROUP/PARTITION GENERATION. */
  readonly #owners = new Map<string, string>();
  readonly #idempotentIds = new Set<number>();

  constructor(cluster: ObservedCluster<LogNode>, history: History) {
    this.#cluster = cluster;
    history.onCommitted = (partition, batch) => this.#onCommitted(partition, batch);
  }

  #attemptOf({ id, epoch }: Producer, epochsBack = 0): Attempt {
    const key = `${id} ${epoch - epochsBack}`;
    const known = this.#attempts.get(key);
    if (known !== undefined) return known;
    const attempt: Attempt = { partitions: [], requested: new Set(), marked: new Set(), isComplete: false };
    this.#attempts.set(key, attempt);
    return attempt;
  }

  onMessage(_node: RunningNode<LogNode>, _from: NodeId, message: Message): void {
    if (message.kind !== 'request') return;
    const { request } = message;
    if (request.kind === 'claim') this.#claims.set(request.name, (this.#claims.get(request.name) ?? 0) + 1);
    else if (request.kind === 'enlist') this.#attemptOf(request.producer).enlistedMs ??= this.#cluster.timeMs;
    else if (request.kind === 'end') this.#attemptOf(request.producer).requested.add(request.commits);
  }

  #topicOf(partition: number): string | undefined {
    if (this.#topics[partition] === undefined)
      for (const { program } of this.#cluster.nodes)
        for (const { name, partitions } of program?.metadata.topics ?? [])
          for (const each of partitions) this.#topics[each.partition] = name;
    return this.#topics[partition];
  }

  #onCommitted(partition: number, { head, records }: Batch): void {
    const problem = this.#batchProblem(partition, head);
    if (problem !== undefined)
      this.#fail(
        'transaction-protocol',
        `at offset ${head.baseOffset}, partition ${partition} committed ${problem}`,
      );
    const topic = this.#topicOf(partition);
    if (topic === GROUPS) this.#onGroupBatch(head, records);
    if (topic !== TRANSACTIONS) return;
    for (const { key, value } of records) {
      const [name, next] = [keyText(key!), transaction.decode(new Reader(value!))];
      const before = this.#transactions.get(name);
      this.#transactions.set(name, next);
      if (!this.#transition(name, before, next))
        this.#fail(
          'transaction-protocol',
          `the coordinator moved transactional id ${name} from ${stateText(before)} ` +
            `to ${stateText(next)}, which two-phase commit does not allow here`,
        );
    }
  }

  #batchProblem(partition: number, { kind, producer }: BatchHead): string | undefined {
    if (kind === 'data') return undefined;
    const attempt = this.#attemptOf(producer, kind === 'transactional' ? 0 : 1);
    if (!attempt.partitions.includes(partition))
      return 'a batch of a transaction to which the partition was never added';
    if (kind === 'transactional')
      return attempt.marked.has(partition) ? 'a record of a transaction that had already ended' : undefined;
    attempt.marked.add(partition);
    return attempt.commits === (kind === 'commit')
      ? undefined
      : `a transaction's ${kind} marker, although the coordinator had not decided to ${kind}`;
  }

  /** Applies the transition, and returns whether two-phase commit allows it. */
  #transition(name: string, before: Transaction | undefined, next: Transaction): boolean {
    const { status, producer, partitions, last } = next;
    if (before === undefined) return status === 'idle' && partitions.length === 0;
    const attempt = this.#attemptOf(before.producer);
    const bump = producer.id === before.producer.id ? producer.epoch - before.producer.epoch : -1;
    const keepsPartitions = before.partitions.every((each) => partitions.includes(each));
    if (before.status === 'committing' || before.status === 'aborting') {
      const decided = this.#attemptOf(producer, 1);
      decided.isComplete = true;
      const isMarked = before.partitions.every((each) => decided.marked.has(each));
      return status === 'idle' && bump === 0 && partitions.length === 0 && isMarked;
    }
    if (status === 'idle') return before.status === 'idle' && bump === 1;
    attempt.partitions = partitions;
    if (status === 'open')
      return bump === 0 && keepsPartitions && partitions.length > before.partitions.length;
    const commits = status === 'committing';
    attempt.commits = commits;
    const isRecorded = last?.epoch === before.producer.epoch && last.commits === commits;
    const hasCause = attempt.requested.has(commits) || (!commits && this.#mayAbort(name, attempt));
    return before.status === 'open' && bump === 1 && keepsPartitions && isRecorded && hasCause;
  }

  /** True if the transaction may have timed out, or another producer may have claimed its id. */
  #mayAbort(name: string, { enlistedMs = 0 }: Attempt): boolean {
    const { isFaultFree, timeMs } = this.#cluster;
    const hasTimedOut = timeMs - enlistedMs > 0.95 * settingsOf(this.#cluster).transactionMs;
    return !isFaultFree || hasTimedOut || this.#claims.get(name)! > 1;
  }

  #onGroupBatch({ kind, producer: { id } }: BatchHead, records: readonly OffsetRecord[]): void {
    for (const { key, value } of records) {
      const { generation, offset } = groupOffset.decode(new Reader(value!));
      this.#written.add(`${keyText(key!)} ${generation} ${offset}`);
    }
    const open = this.#openOffsets.get(id) ?? [];
    if (kind === 'transactional') this.#openOffsets.set(id, [...open, ...records]);
    else this.#openOffsets.delete(id);
    for (const { key, value } of kind === 'data' ? records : kind === 'commit' ? open : []) {
      const [name, next] = [keyText(key!), groupOffset.decode(new Reader(value!))];
      const { generation = 0, offset = 0 } = this.#offsets.get(name) ?? {};
      this.#offsets.set(name, next);
      const isHandover = next.generation === generation + 1 && next.offset === offset;
      if (next.generation !== generation && !isHandover)
        this.#fail(
          'group-protocol',
          `the consumer offset of ${name} went from ${offset} in generation ${generation} to ` +
            `${next.offset} in generation ${next.generation}, but a handover must keep the offset and add one to the generation`,
        );
    }
  }

  /** False if the request has the current producer epoch and generation. */
  isSuperseded(request: Request): boolean {
    if (request.kind === 'commit') {
      const isCurrent = ({ partition, generation }: GroupOffset) =>
        (this.#offsets.get(`${request.group}/${partition}`)?.generation ?? 0) === generation;
      return request.producer.id !== 0 || !request.offsets.every(isCurrent);
    }
    if (request.kind !== 'enlist' && request.kind !== 'end') return false;
    const known = this.#transactions.get(request.name)?.producer;
    return known?.id !== request.producer.id || known.epoch !== request.producer.epoch;
  }

  /** What is wrong with a reply that is not a refusal. */
  replyProblem(request: Request, reply: Reply): string | undefined {
    if (request.kind === 'member' && reply.kind === 'assigned')
      return this.#assignmentProblem(request, reply.offsets);
    if (request.kind === 'commit' && reply.kind === 'done')
      return request.offsets.every((each) => this.#isWritten(request.group, each))
        ? undefined
        : 'was sent before the offsets were committed to the log';
    if (request.kind === 'enlist' && reply.kind === 'done') {
      const { partitions } = this.#attemptOf(request.producer);
      return request.partitions.every((each) => partitions.includes(each))
        ? undefined
        : "was sent before the transaction's new partitions were committed to the log";
    }
    if (request.kind === 'mark' && reply.kind === 'done')
      return this.#attemptOf(request.producer, 1).marked.has(request.partition)
        ? undefined
        : 'was sent before the transaction marker was committed';
    if (request.kind === 'end' && reply.kind === 'producer') return this.#endProblem(request, reply.producer);
    if (request.kind !== 'claim' || reply.kind !== 'producer')
      return `has the unexpected kind "${reply.kind}"`;
    const { id, epoch } = reply.producer;
    if (request.name !== '') {
      const known = this.#transactions.get(request.name)?.producer;
      return known?.id === id && known.epoch >= epoch
        ? undefined
        : 'was sent before the producer epoch was committed to the log';
    }
    if (id <= 0 || this.#idempotentIds.has(id)) return `reuses the producer id ${id}`;
    this.#idempotentIds.add(id);
    return undefined;
  }

  #endProblem({ producer, commits }: Of<'end'>, next: Producer): string | undefined {
    if (next.id !== producer.id) return 'changes the producer id';
    // An empty transaction keeps its epoch.
    if (next.epoch === producer.epoch) return undefined;
    const attempt = this.#attemptOf(producer);
    const hasEnded = next.epoch === producer.epoch + 1 && attempt.commits === commits && attempt.isComplete;
    return hasEnded ? undefined : 'reports an outcome that the transaction has not reached';
  }

  #assignmentProblem(
    { group, member, wants }: Of<'member'>,
    offsets: readonly GroupOffset[],
  ): string | undefined {
    for (const each of offsets) {
      const { partition, generation } = each;
      const key = `${group}/${partition} ${generation}`;
      const owner = this.#owners.get(key) ?? member;
      this.#owners.set(key, owner);
      if (!wants.includes(partition))
        return `assigns partition ${partition}, to which the consumer has not subscribed`;
      if (owner !== member)
        return `assigns partition ${partition}, which the consumer ${owner} already owns in the same generation ${generation}`;
      if (!this.#isWritten(group, each))
        return `assigns partition ${partition} at offset ${each.offset}, which the group has not committed`;
    }
    return undefined;
  }

  #isWritten(group: string, { partition, generation, offset }: GroupOffset): boolean {
    return this.#written.has(`${group}/${partition} ${generation} ${offset}`);
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, message });
  }
}

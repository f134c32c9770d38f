/**
 * All replicas on a broker. They act on the metadata only once it has this process's registration. Before
 * that it describes an earlier process, which may have led partitions whose unsynced records are now lost.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import { nodeOf } from '../metadata/changes.ts';
import type { MetadataQuorum } from '../metadata/quorum.ts';
import type { MetadataState, PartitionState, TopicState } from '../metadata/state.ts';
import type { ReplicaMessage } from './messages.ts';
import { Replica, type ReplicaOwner } from './replica.ts';

const TICK_MS = 100;

export type ReplicasOptions = Pick<ReplicaOwner, 'roles' | 'invariantViolated' | 'onDiskError'>;

export class Replicas {
  readonly #env: Env<readonly ReplicaMessage[]>;
  readonly #quorum: MetadataQuorum;
  readonly #owner: ReplicaOwner;
  readonly #all = new Map<number, Replica>();
  /** The replicas with work to do at the end of this turn. */
  readonly #awake = new Set<Replica>();
  #seen: MetadataState | null = null;
  /** This turn's outgoing messages, by broker. */
  readonly #outbox = new Map<number, ReplicaMessage[]>();

  constructor(env: Env<readonly ReplicaMessage[]>, quorum: MetadataQuorum, options: ReplicasOptions) {
    this.#env = env;
    this.#quorum = quorum;
    this.#owner = {
      ...options,
      env: env as unknown as Env<never>,
      brokerId: quorum.brokerId,
      send: (to, message) => this.#send(to, message),
      wake: (replica) => this.#awake.add(replica),
      submit: (change) => quorum.submit(change),
      ownRegistration: () => quorum.registration,
      registrationOf: (node) => {
        const known = nodeOf(quorum.state, node);
        return known?.isUp === true ? known.registration : 0;
      },
    };
  }

  start(): void {
    this.#tick();
  }

  /** The local replica of the partition, or undefined if there is none or it is not known yet. */
  get(partition: number): Replica | undefined {
    return this.#all.get(partition);
  }

  get all(): Iterable<Replica> {
    return this.#all.values();
  }

  onMessages(from: NodeId, messages: readonly ReplicaMessage[]): void {
    const node = 1 + this.#env.nodes.indexOf(from);
    for (const message of messages) {
      const replica = this.#all.get(message.partition);
      replica?.onMessage(node, message);
      replica?.wake();
    }
  }

  /** First step at the end of a turn: applies new metadata and completes waiting appends. */
  completeAppends(): void {
    this.#applyMetadata();
    for (const replica of this.#awake) replica.completeAppends();
  }

  endTurn(): void {
    for (const replica of this.#awake) replica.endTurn();
    this.#awake.clear();
    for (const [to, messages] of this.#outbox) this.#env.send(this.#quorum.nodeId(to), messages);
    this.#outbox.clear();
  }

  #applyMetadata(): void {
    const { registration, state } = this.#quorum;
    if (registration === 0 || state === this.#seen) return;
    this.#seen = state;
    for (const topic of state.topics)
      for (const partition of topic.partitions) this.#applyPartition(topic, partition);
  }

  #applyPartition(topic: TopicState, state: PartitionState): void {
    if (!state.replicas.includes(this.#quorum.brokerId)) return;
    const known = this.#all.get(state.partition);
    if (known === undefined) this.#all.set(state.partition, new Replica(this.#owner, topic, state));
    else if (known.state !== state) known.onMetadata(state);
  }

  #send(to: number, message: ReplicaMessage): void {
    const messages = this.#outbox.get(to);
    if (messages === undefined) this.#outbox.set(to, [message]);
    else messages.push(message);
  }

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    for (const replica of this.#all.values()) replica.tick();
  };

  status(): Readonly<Record<string, number>> {
    const led = [...this.#all.values()].filter(({ leader }) => leader !== null).length;
    return { replicas: this.#all.size, partitionsLed: led };
  }
}

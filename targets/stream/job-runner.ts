/** A node's part in one job: it is a worker, and also the job manager if it is elected. */
import type { Env, NodeId } from '../../src/index.ts';
import { type BrokerClient, GroupMember, type NewTopic } from '../log/system.ts';
import { inVersion, type Job, versionOf } from './api/job.ts';
import { LocalStores } from './disk-state/local-stores.ts';
import { openTopics } from './job-topics.ts';
import { Manager, type ManagerOptions } from './manager/manager.ts';
import type { StreamMessage } from './messages.ts';
import type { RunnerObserver } from './observer.ts';
import { Placement } from './runtime/placement.ts';
import { type JobPartitions, openState } from './runtime/topics.ts';
import { Worker, type WorkerOptions } from './runtime/worker.ts';
import { settingsOf } from './settings.ts';

/** A node that has been silent for this long is excluded from the job. */
const HEARTBEAT_TIMEOUT_MS = 800;
const INCARNATIONS = 0x100_0000_0000;

/** Factories for workers and managers. Planted bugs substitute their own. */
export interface JobParts {
  worker(options: WorkerOptions): Worker;
  manager(options: ManagerOptions): Manager;
}

export const JOB_PARTS: JobParts = {
  worker: (options) => new Worker(options),
  manager: (options) => new Manager(options),
};

export interface JobRunnerOptions {
  readonly env: Env<never>;
  readonly link: BrokerClient;
  /** The id of this node's data directory. */
  readonly diskId: number;
  readonly job: Job;
  readonly topics: NewTopic;
  readonly keyGroups: number;
  readonly checkpointMs: number;
  readonly upgradeAfter: number;
  readonly rebalanceMs: number;
  readonly parts: JobParts;
  send(to: number, message: StreamMessage): void;
}

export class JobRunner {
  observer: RunnerObserver | undefined;
  readonly #options: JobRunnerOptions;
  readonly #member: GroupMember;
  readonly #incarnation: number;
  readonly #stores: LocalStores | undefined;
  readonly #lastHeartbeat = new Map<number, { readonly incarnation: number; readonly ms: number }>();
  #partitions: JobPartitions | null = null;
  #manager: Manager | null = null;
  #worker: {
    readonly attempt: number;
    readonly manager: number;
    readonly worker: Worker;
    isReady: boolean;
  } | null = null;

  constructor(options: JobRunnerOptions) {
    this.#options = options;
    const { diskId, env, job, link, topics } = options;
    this.#incarnation = 1 + env.random.int(INCARNATIONS);
    this.#member = new GroupMember(link, { group: `managers of ${job.name}`, topics });
    const { stateBackend, stateMemoryBytes } = settingsOf(env);
    this.#stores = stateBackend === 'disk' ? new LocalStores(env, stateMemoryBytes, diskId) : undefined;
  }

  get #self(): number {
    return 1 + this.#options.env.nodes.indexOf(this.#options.env.id);
  }

  start(): void {
    const { job, keyGroups, link, topics } = this.#options;
    openTopics(link, job, { replicationFactor: topics.replicationFactor, keyGroups }, (partitions) => {
      this.#partitions = partitions;
      // Leader election: the group member that is assigned the checkpoint partition is the manager.
      this.#member.subscribe([partitions.checkpoints], () => {});
    });
  }

  // ---- manager election -------------------------------------------------------------------------

  /** Sends heartbeats, starts or stops the manager, and drives timeouts. */
  tick(): void {
    const { env } = this.#options;
    const incarnation = this.#incarnation;
    this.#lastHeartbeat.set(this.#self, { incarnation, ms: env.monotonic() });
    env.nodes.forEach((_, i) => {
      if (i + 1 !== this.#self) this.#send(i + 1, { kind: 'alive', incarnation });
    });
    const manages = this.#partitions !== null && this.#member.has.has(this.#partitions.checkpoints);
    if (manages && this.#manager === null) this.#manager = this.#newManager();
    if (!manages) {
      this.#manager?.stop();
      this.#manager = null;
    }
    this.#manager?.tick();
    this.#worker?.worker.tick();
  }

  #newManager(): Manager {
    const { parts } = this.#options;
    return parts.manager({
      ...this.#options,
      partitions: this.#partitions!,
      alive: () => this.#alive(),
      send: (to, message) => this.#send(to, message),
    });
  }

  /** The live nodes, at most one per key group. */
  #alive(): ReadonlyMap<number, number> {
    const { env, keyGroups } = this.#options;
    const nowMs = env.monotonic();
    const alive = [...this.#lastHeartbeat]
      .filter(([, { ms }]) => nowMs - ms <= HEARTBEAT_TIMEOUT_MS)
      .sort(([a], [b]) => a - b);
    return new Map(alive.slice(0, keyGroups).map(([node, { incarnation }]) => [node, incarnation]));
  }

  #send(to: number, message: StreamMessage): void {
    this.observer?.onSend(message);
    if (to === this.#self) this.onMessage(this.#options.env.id, message);
    else this.#options.send(to, message);
  }

  // ---- messages ---------------------------------------------------------------------------------

  onMessage(from: NodeId, message: StreamMessage): void {
    const node = 1 + this.#options.env.nodes.indexOf(from);
    switch (message.kind) {
      case 'alive':
        this.#lastHeartbeat.set(node, {
          incarnation: message.incarnation,
          ms: this.#options.env.monotonic(),
        });
        return;
      case 'deploy':
        this.#onDeploy(node, message);
        return;
      case 'deployed':
      case 'written':
      case 'progress':
      case 'full':
      case 'failed':
        this.#manager?.onMessage(node, message);
        return;
    }
    const current = this.#worker;
    if (current?.attempt !== message.attempt) return;
    const { worker } = current;
    if (message.kind === 'start') worker.start();
    else if (message.kind === 'items') worker.onItems(node, message);
    else if (message.kind === 'items-ack') worker.onItemsAck(node, message);
    else if (message.kind === 'backpressure') worker.onBackpressure(node, message.isOn);
    else if (message.kind === 'committed') {
      if (message.incarnation === this.#incarnation) worker.onCommitted(message.checkpoint);
    } else {
      const { checkpoint, epoch, producer: id, savepoint } = message;
      worker.startCheckpoint(checkpoint, { id, epoch }, savepoint);
      const reply = worker.replyFor(checkpoint);
      if (reply !== null) this.#send(node, reply);
    }
  }

  #onDeploy(
    manager: number,
    { attempt, sources, state, version, workers }: Extract<StreamMessage, { kind: 'deploy' }>,
  ): void {
    const known = this.#worker;
    if (this.#partitions === null || (known !== null && known.attempt > attempt)) return;
    if (known?.attempt === attempt) {
      if (known.isReady) this.#send(manager, { kind: 'deployed', attempt });
      return;
    }
    known?.worker.stop();
    const { keyGroups, link, parts, topics } = this.#options;
    const job = inVersion(this.#options.job, version);
    if (job === undefined) {
      const why = `a worker supports the job up to version ${versionOf(this.#options.job)}, not ${version}`;
      this.#send(manager, { kind: 'failed', attempt, why });
      return;
    }
    const worker = parts.worker({
      job,
      attempt,
      self: this.#self,
      placement: new Placement(workers, keyGroups),
      partitions: this.#partitions,
      sources,
      state,
      link,
      stores: this.#stores,
      observer: this.observer,
      openState: (topic, done) => openState(link, topic, { ...topics, partitions: keyGroups }, done),
      send: (to, message) => this.#send(to, message),
      notifyManager: (message) => this.#send(manager, message),
    });
    const next = { attempt, manager, worker, isReady: false };
    this.#worker = next;
    worker.restore(() => {
      next.isReady = true;
      if (this.#worker === next) this.#send(manager, { kind: 'deployed', attempt });
    });
  }

  /** Requests a savepoint on behalf of an operator. */
  savepoint(name: string): void {
    this.#manager?.savepoint(name);
  }

  endTurn(): void {
    this.#worker?.worker.endTurn();
  }

  get jobName(): string {
    return this.#options.job.name;
  }

  /** Null unless this node is the job's manager. */
  get manager(): Manager | null {
    return this.#manager;
  }

  /** A short summary; empty unless this node is the manager. */
  get status(): string {
    if (this.#manager === null) return '';
    const { attempt, checkpoint, workers } = this.#manager.status;
    return `attempt ${attempt}, checkpoint ${checkpoint}, ${workers} workers`;
  }
}

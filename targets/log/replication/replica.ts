/** One replica of a partition: its log, and its role in the current leader epoch. */
import { assert, type DurableEnv, type Env } from '../../../src/index.ts';
import type { Change } from '../metadata/changes.ts';
import type { PartitionState, TopicState } from '../metadata/state.ts';
import { topicSettings } from '../scratch-topic.ts';
import { type LogSettings, settingsOf } from '../settings.ts';
import { PartitionLog } from '../storage/partition-log.ts';
import { Follower } from './follower.ts';
import { Leader } from './leader.ts';
import type { ReplicaMessage } from './messages.ts';
import type { ReplicaContext } from './replica-context.ts';

const CLEANUP_MS = 1000;

/** What a replica needs from its broker. */
export interface ReplicaOwner {
  readonly env: Env<never>;
  readonly brokerId: number;
  readonly roles: Roles;
  invariantViolated(reason: string): void;
  send(to: number, message: ReplicaMessage): void;
  submit(change: Change): void;
  ownRegistration(): number;
  registrationOf(node: number): number;
  onDiskError(operation: string, error: string): void;
  wake(replica: Replica): void;
}

/** Factories for the roles. Planted bugs substitute their own. */
export interface Roles {
  leader(replica: ReplicaContext): Leader;
  follower(replica: ReplicaContext): Follower;
}

export const ROLES: Roles = {
  leader: (replica) => new Leader(replica),
  follower: (replica) => new Follower(replica),
};

export class Replica implements ReplicaContext {
  readonly env: Env<never>;
  readonly brokerId: number;
  readonly log: PartitionLog;
  readonly settings: LogSettings;
  state: PartitionState;
  committed = 0;
  leader: Leader | null = null;
  #follower: Follower | null = null;
  #isReady = false;
  readonly #owner: ReplicaOwner;
  readonly #cleanup: TopicState['cleanup'];
  #cleanedMs = 0;

  constructor(owner: ReplicaOwner, { name, cleanup }: TopicState, state: PartitionState) {
    this.#owner = owner;
    this.#cleanup = cleanup;
    this.settings = topicSettings(settingsOf(owner.env), name);
    this.env = owner.env;
    this.brokerId = owner.brokerId;
    this.state = state;
    const durable: DurableEnv = owner.env;
    this.log = new PartitionLog(durable, {
      ...this.settings,
      name: `p${state.partition}`,
      owner: {
        onSynced: () => this.wake(),
        onDiskError: (operation, error) => owner.onDiskError(operation, error),
      },
    });
    this.log.recover(() => {
      this.#isReady = true;
      this.committed = this.log.start;
      this.#takeRole();
      this.wake();
    });
  }

  readonly send = (to: number, message: ReplicaMessage): void => this.#owner.send(to, message);
  readonly submit = (change: Change): void => this.#owner.submit(change);
  readonly ownRegistration = (): number => this.#owner.ownRegistration();
  readonly registrationOf = (node: number): number => this.#owner.registrationOf(node);

  /** True once the log is recovered. */
  get isReady(): boolean {
    return this.#isReady;
  }

  get isCompacted(): boolean {
    return this.#cleanup === 'compact';
  }

  wake(): void {
    this.#owner.wake(this);
  }

  invariantViolated(reason: string): void {
    this.#owner.invariantViolated(reason);
  }

  /** Applies new partition metadata. */
  onMetadata(state: PartitionState): void {
    const isNewEpoch = state.epoch !== this.state.epoch;
    this.state = state;
    if (isNewEpoch && this.#isReady) this.#takeRole();
    this.wake();
  }

  #takeRole(): void {
    this.leader?.depose();
    this.leader = null;
    this.#follower = null;
    const { leader } = this.state;
    const { roles } = this.#owner;
    if (leader === this.brokerId) this.leader = roles.leader(this);
    else if (leader > 0) this.#follower = roles.follower(this);
    if (leader === this.brokerId)
      this.env.log({ name: 'leads', partition: this.state.partition, epoch: this.state.epoch });
  }

  onMessage(from: number, message: ReplicaMessage): void {
    if (message.epoch !== this.state.epoch) return;
    switch (message.kind) {
      case 'follow':
        this.leader?.onFollow(from, message);
        return;
      case 'append-ack':
        this.leader?.onAppendAck(from, message);
        return;
      case 'diverged':
        this.#follower?.onDiverged(message);
        return;
      case 'restart':
        this.#follower?.onRestart(message);
        return;
      case 'append':
        this.#follower?.onAppend(message);
    }
  }

  completeAppends(): void {
    this.leader?.completeAppends();
  }

  endTurn(): void {
    if (!this.#isReady) return;
    this.leader?.endTurn();
    this.#follower?.endTurn();
    this.log.flush();
  }

  tick(): void {
    this.leader?.tick();
    this.#follower?.tick();
    this.wake();
    if (this.#isReady && this.env.monotonic() - this.#cleanedMs >= CLEANUP_MS) this.#clean();
  }

  /** Each replica runs retention or compaction independently. */
  #clean(): void {
    this.#cleanedMs = this.env.monotonic();
    const { retentionBytes, retentionMs, tombstoneMs } = this.settings;
    const at = { below: this.committed, nowMs: this.env.now() };
    const { start } = this.log;
    if (this.#cleanup === 'compact') this.log.compact({ ...at, deleteAfterMs: tombstoneMs }, () => {});
    else
      this.log.retain({
        ...at,
        bytes: retentionBytes || Number.POSITIVE_INFINITY,
        ageMs: retentionMs || Number.POSITIVE_INFINITY,
      });
    if (this.log.start === start) return;
    assert(this.log.start <= this.committed, 'retention drops only committed records');
    const isOverSize = retentionBytes > 0 && this.log.bytes >= retentionBytes;
    assert(retentionMs > 0 || isOverSize, 'retention keeps the records within its limits');
  }
}

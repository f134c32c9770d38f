/** What the leader and follower roles need from their replica: its log, its metadata and its broker. */
import type { Env } from '../../../src/index.ts';
import type { Change } from '../metadata/changes.ts';
import type { PartitionState } from '../metadata/state.ts';
import type { LogSettings } from '../settings.ts';
import type { PartitionLog } from '../storage/partition-log.ts';
import type { ReplicaMessage } from './messages.ts';

export interface ReplicaContext {
  readonly env: Pick<Env<never>, 'monotonic' | 'random' | 'log'>;
  /** This broker's id. */
  readonly brokerId: number;
  /** Those of the broker, with the overrides of the topic. */
  readonly settings: LogSettings;
  readonly log: PartitionLog;
  /** The local view of the partition's metadata. Replaced on each change. */
  readonly state: PartitionState;
  /** The high watermark. Everything below it is on every replica that can become the leader. */
  committed: number;
  /** Schedules this replica for processing at the end of the turn. */
  wake(): void;
  send(to: number, message: ReplicaMessage): void;
  /** Proposes a metadata change, which may be lost. */
  submit(change: Change): void;
  /** This process's registration, even while the controller considers it down. */
  ownRegistration(): number;
  /** A broker's current registration, or 0 if it is down. */
  registrationOf(node: number): number;
  /** Crashes the node, because continuing could corrupt data. */
  invariantViolated(reason: string): void;
}

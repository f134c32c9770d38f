/** Definitions shared by the transaction and group coordinators. */

import type { Env } from '../../../src/index.ts';
import { hashString } from '../../../src/index.ts';
import type { TopicState } from '../metadata/state.ts';

/** The internal topics that hold coordinator state. Each transactional id or group maps to one partition. */
export const TRANSACTIONS = '__transactions';
export const GROUPS = '__groups';

export interface CoordinatorEnv extends Pick<Env<never>, 'now' | 'monotonic'> {
  /** An open transaction is aborted after this long. */
  readonly transactionMs: number;
  /** See `Standbys`. */
  readonly standbyDelayMs: number;
  newProducerId(): number;
}

/** Maps a name to a partition of the topic. Brokers and clients must agree on this. */
export function partitionFor({ partitions }: TopicState, name: string): number {
  return partitions[(hashString(name) >>> 0) % partitions.length]!.partition;
}

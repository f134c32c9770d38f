/**
 * Membership state. Each node has an *epoch* that only it changes. It increments the epoch on leaving and on
 * rejoining, so an even epoch means that it is a member. Epochs are gossiped and the higher one wins, so no
 * consensus is needed.
 */
import { type Codec, wire } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { vector } from './batch.ts';

const { flag, record } = wire;

export interface MembersState {
  /** Indexed by node. */
  readonly epochs: VersionVector;
  /** Whether this disk has been initialized. If not, the node may have been a member with another disk. */
  readonly isInitialized: boolean;
  /** Whether the node has caught up enough to serve as a member. */
  readonly isReady: boolean;
}

export const membersState: Codec<MembersState> = record({
  epochs: vector,
  isInitialized: flag,
  isReady: flag,
});

export function isMember({ epochs }: Pick<MembersState, 'epochs'>, node: number): boolean {
  return (epochs[node] ?? 0) % 2 === 0;
}

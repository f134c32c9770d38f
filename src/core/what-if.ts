/**
 * Counterfactual overrides for a simulated run, used by `explain`: drop, delay or force-deliver messages,
 * keep unsynced writes, correct the clocks. Everything that does not depend on the change stays the same.
 */
import type { NodeId } from './node.ts';

/** Messages are identified by number; see `SentMessage`. */
export interface WhatIf {
  /** Messages to drop. */
  readonly lost?: readonly number[];
  /** Messages to delay. */
  readonly late?: { readonly numbers: readonly number[]; readonly byMs: number };
  /** Messages to deliver despite a fault. */
  readonly delivered?: readonly number[];
  /** Nodes whose unsynced writes survive a crash. */
  readonly durable?: readonly NodeId[];
  /** Servers get the `ext4` disk, whichever their command selects. */
  readonly ext4?: boolean;
  /** Disks follow the rules of version 0.2.0 and earlier, under which a failure was recorded. */
  readonly formerDisk?: boolean;
  /** All clocks show the same time, and run at the same speed. */
  readonly trueClocks?: boolean;
}

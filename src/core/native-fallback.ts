/** A Node program that the simulator's Node runtime rejects runs on the native runtime instead. */
import { BadInputError } from './errors.ts';
import type { NodeId } from './node.ts';

export interface NativeFallback {
  /** The nodes of one role, or the machine of the client programs. */
  readonly nodes: readonly NodeId[];
  /** What the Node runtime rejected. */
  readonly reason: string;
}

/** Ends a run that can start again with the node's programs on the native runtime. */
export class NeedsNativeRuntime extends BadInputError {
  readonly node: NodeId;

  constructor(node: NodeId, reason: string) {
    super('not-simulated', reason);
    this.node = node;
  }
}

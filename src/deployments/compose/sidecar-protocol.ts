/** The calls of the agent in a sidecar. Transport and lease are those of `linux/protocol.ts`. */
import type { LinkShape } from '../../core/cluster.ts';
import type { ShapeCounts } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';

/** The addresses of other pods on the networks that this one shares with them. */
export type Peers = Readonly<Record<NodeId, readonly string[]>>;

export interface SidecarSetup {
  readonly outputDirectory: string;
  readonly peers: Peers;
  readonly partitions: boolean;
  readonly shapes: boolean;
}

export interface ShapeRequest {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  readonly shape: LinkShape;
}

export interface ShapeOutcome {
  readonly via: readonly string[];
  /** Parts of the shape that this kernel cannot apply. */
  readonly unsupported: readonly string[];
}

export interface SidecarCalls {
  prepare(setup: SidecarSetup): null;
  /** Drops all packets from these peers. */
  cut(from: readonly NodeId[]): null;
  /** Returns the number of dropped packets. */
  mend(): number;
  shape(request: ShapeRequest): ShapeOutcome;
  unshape(): ShapeCounts;
  /** Confirms a request for a quiet period. */
  reply(file: string): null;
  /** Creates the assertion file of a test command. */
  openOutput(file: string): null;
  /** Reports the rest of an assertion file whose writer has exited; of all files if null. */
  finishOutput(file: string | null): null;
}

/** What a run has seen one server do. A search chooses its recipes from these facts, and not from names. */
import type { NodeId } from './node.ts';

export interface NodeFacts {
  readonly id: NodeId;
  /** The executables and Node scripts that have opened a port; in a real run, its image or role. */
  readonly programs: readonly string[];
  /** The nodes to which it has opened a connection or sent a datagram. */
  readonly callees: readonly NodeId[];
  /** The node has written a file while it was serving. */
  readonly writesFiles: boolean;
  /** Set in the simulator if a native program of the node has started a second thread. */
  readonly hasThreads?: true;
  /** No fault may hit the node, as with a job that has finished. */
  readonly isSpared: boolean;
}

/** Performs the operations of one process against the system under test. */

import type { Completion, Invocation } from './history/op.ts';
import type { NodeId } from './node.ts';

export interface Client {
  /**
   * Starts the operation and calls `done` exactly once, now or later, unless `close` comes first. At most one
   * operation is in flight. A thrown error becomes `info`.
   */
  invoke(op: Invocation, done: (completion: Completion) => void): void;
  /** Closes the client: its process has crashed or the run is over. */
  close(): void;
  /**
   * The node that responded to the current operation or, without a response, the last one that it was sent
   * to. Read when the operation completes, and recorded for reports; no checker depends on it.
   */
  readonly servingNode?: NodeId | undefined;
}

/** A promise-based client, for external systems; a rejection becomes `info`. */
export interface AsyncClient {
  invoke(op: Invocation): Promise<Completion>;
  close?(): void | Promise<void>;
  /** For a client that routes requests itself: its current node. Default: the one it was opened for. */
  readonly servingNode?: NodeId | undefined;
}

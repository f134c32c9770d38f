/** Performs the operations of one process against the system under test. */

import type { Effect } from './cluster.ts';
import type { Completion, Invocation, OpExchange } from './history/op.ts';
import type { NodeId } from './node.ts';

export interface Client {
  /**
   * Starts the operation and calls `done` exactly once, now or later, unless `close` comes first. At most one
   * operation is in flight. A thrown error becomes `info`.
   */
  invoke(op: Invocation, done: (completion: Completion) => void): void;
  /** Closes the client: its process has crashed or the run is over. */
  close(): void;
  /** Called before `close` by the `disconnect` fault: cuts connections that `close` may leave open. */
  disconnect?(): void;
  /**
   * The node that responded to the current operation or, without a response, the last one that it was sent
   * to. Read when the operation completes, and recorded for reports; no checker depends on it.
   */
  readonly servingNode?: NodeId | undefined;
  /**
   * The requests of the current operation and their responses so far, if its completion has no `exchanges`,
   * as after a timeout. `value` is the value that the history records.
   */
  shownExchanges?(value: unknown): readonly OpExchange[] | undefined;
}

/** Faults of the clients themselves. The interpreter injects them, so they are alike on all deployments. */
export interface ClientFaults {
  /** The clients of these nodes try to abandon this share of their operations in mid-request. Counts 0. */
  disconnect(nodes: readonly NodeId[], ratio: number): Effect;
  /** Counts the operations that were abandoned while they were in flight. */
  stopDisconnects(): Effect;
}

/** A promise-based client, for external systems; a rejection becomes `info`. */
export interface AsyncClient {
  /**
   * `signal` aborts when the operation is abandoned: at its timeout, under the `disconnect` fault, or at the
   * end of the run. faultline always passes it.
   */
  invoke(op: Invocation, signal?: AbortSignal): Promise<Completion>;
  close?(): void | Promise<void>;
  /** See `Client.shownExchanges`. */
  shownExchanges?(value: unknown): readonly OpExchange[] | undefined;
  /** For a client that routes requests itself: its current node. Default: the one it was opened for. */
  readonly servingNode?: NodeId | undefined;
}

/** Finds the node to which the requests of an operation went. */
import type { History } from './history.ts';

/**
 * The node that a report names for an operation. A client may bypass its own node, as when it reads a result
 * from the database. `History.nodeOf` still has the client's node then, because checkers treat the nodes that
 * it returns as replicas of one service.
 */
export function recipientOf(history: History, op: number): string | undefined {
  return history.exchangesAt(op)?.at(-1)?.node ?? history.nodeOf(op);
}

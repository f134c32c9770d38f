/** The sending or the receipt of a message, on a deployment that sees all traffic. */
import type { NodeId } from './node.ts';

export interface MessageEvent {
  /** The same in the send and in each receipt. A message that was lost has none, and a duplicate two. */
  readonly id: number;
  readonly timeNs: number;
  /** The node, client or service that sends or receives it. */
  readonly at: NodeId;
  /** Only in a send. */
  readonly to?: NodeId;
  /** Only in a send: the start of the body. */
  readonly body?: string;
}

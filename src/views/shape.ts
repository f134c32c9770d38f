/** What a soak has learned about a system from the traffic of its first seed. */
import type { NodeId } from '../core/node.ts';

export interface Shape {
  /**
   * `replicated`: nodes of one role talk to each other, or report a leader. `services`: nodes talk only to
   * those of other roles, such as a database. `single`: no node talks to another.
   */
  readonly kind: 'replicated' | 'services' | 'single';
  /** The pairs of nodes that exchange data. */
  readonly links: readonly (readonly [NodeId, NodeId])[];
  /** Of `services`: the nodes without a replica that every node with clients uses. */
  readonly neededNodes: readonly NodeId[];
}

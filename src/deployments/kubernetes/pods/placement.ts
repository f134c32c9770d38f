/** Which pods stand for which node. Controllers replace the pods, and the nodes keep their names. */
import type { NodeId } from '../../../core/node.ts';
import type { Pod } from '../objects.ts';

export interface Placement {
  readonly nodes: readonly NodeId[];
  /**
   * The node's pods that still exist, the newest first. A node has none between a deletion and its
   * replacement, and two while a new pod starts beside the old one.
   */
  podsOf(node: NodeId): readonly Pod[];
  /** Calls the listener after any pod has changed, until the returned function is called. */
  onChange(listener: () => void): () => void;
}

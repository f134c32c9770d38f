/** Maps a server's address back to its node, for clients that route requests themselves. */
import type { NodeId, ServerNode } from '../../../src/index.ts';

export function nodeAt({ nodes }: Pick<ServerNode, 'nodes'>, host: string | undefined): NodeId | undefined {
  return nodes.find((node) => node.host === host)?.id;
}

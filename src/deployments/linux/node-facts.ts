/** What a real run can tell a search about its servers. It sees neither their files nor their datagrams. */
import type { NodeView } from '../../core/context.ts';
import type { NodeFacts } from '../../core/node-facts.ts';
import type { NodeLayout } from '../../target/server-target.ts';
import type { NodeBackend } from './backend.ts';

/** Undefined if no connection was seen. The search then keeps the topology that it has assumed. */
export async function realNodeFacts(
  backend: NodeBackend,
  views: readonly NodeView[],
  layout: readonly NodeLayout[],
): Promise<NodeFacts[] | undefined> {
  const callees = await backend.callees?.();
  const facts = views.map(({ id, isSpared = false }) => ({
    id,
    programs: [backend.nodes.get(id)!.image ?? layout.find((node) => node.id === id)?.role ?? ''],
    // A job that has finished has a network namespace, but is no node.
    callees: (callees?.get(id) ?? []).filter((callee) => backend.nodes.has(callee)),
    writesFiles: false,
    isSpared,
  }));
  return facts.some((node) => node.callees.length > 0) ? facts : undefined;
}

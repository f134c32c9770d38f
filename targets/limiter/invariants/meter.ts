/** A count is acknowledged only once it is durable, and each one that is journaled gets a reply. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';

export function metering(cluster: ObservedCluster<LimiterNode>): InvariantMonitor<LimiterNode, Message> {
  /** For each start of a node, the journal position of each unacknowledged count, by client and id. */
  const counts = new WeakMap<LimiterNode, Map<string, number>>();
  /** The count of the current turn, and the journal position before it. A duplicate is not journaled. */
  let current: { readonly node: LimiterNode; readonly request: string; readonly position: number } | null =
    null;
  const fail = (id: string, what: string) =>
    cluster.fail({ invariant: 'metering', message: `${id} ${what}`, nodes: [id] });

  function noteJournaled(node: LimiterNode): void {
    if (current?.node !== node || node.meterJournal.position === current.position) return;
    if (!counts.has(node)) counts.set(node, new Map());
    counts.get(node)!.set(current.request, current.position + 1);
    current = null;
  }

  return {
    onMessage({ program: node }, client, message) {
      if (message.kind === 'count')
        current = { node, request: `${client} ${message.usage.id}`, position: node.meterJournal.position };
    },
    onSend({ id, program }, client, message) {
      if (message.kind !== 'metered') return;
      noteJournaled(program);
      const request = `${client} ${message.metered.id}`;
      if ((counts.get(program)?.get(request) ?? 0) > program.meterJournal.durable)
        fail(id, `acknowledged a usage count from client ${client} before it was synced to disk`);
      counts.get(program)?.delete(request);
    },
    afterTurn({ program }) {
      noteJournaled(program);
      current = null;
    },
    eventually() {
      for (const { id, program } of cluster.nodes)
        if (program !== null && counts.get(program)?.size)
          fail(id, 'has journaled a usage count, but has not acknowledged it');
    },
  };
}

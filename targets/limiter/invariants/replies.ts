/** A node replies once to each request. Clients retry, so they do not notice a missing reply. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { counted } from '../../shared/invariants/wording.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';

/** By the kind of a reply, that of its request. Lost queries and reports of ended sessions get none. */
const REQUESTS: Readonly<Partial<Record<Message['kind'], Message['kind']>>> = {
  taken: 'take',
  'op-result': 'op',
  worked: 'work',
};
const COUNTED: ReadonlySet<string> = new Set(Object.values(REQUESTS));

export function replies(cluster: ObservedCluster<LimiterNode>): InvariantMonitor<LimiterNode, Message> {
  /** For each start of a node, the number of unanswered requests of each kind. */
  const open = new WeakMap<LimiterNode, Map<string, number>>();
  const fail = (id: string, what: string) =>
    cluster.fail({ invariant: 'replies', message: `${id} ${what}`, nodes: [id] });

  function count(node: LimiterNode, kind: string, message: Message, sign: 1 | -1): number {
    if (!open.has(node)) open.set(node, new Map());
    const counts = open.get(node)!;
    const total = (counts.get(kind) ?? 0) + sign * ('items' in message ? message.items.length : 1);
    counts.set(kind, total);
    return total;
  }

  return {
    onMessage({ program }, _from, message) {
      if (COUNTED.has(message.kind)) count(program, message.kind, message, 1);
    },
    onSend({ id, program }, _to, message) {
      const kind = REQUESTS[message.kind];
      if (kind !== undefined && count(program, kind, message, -1) < 0)
        fail(id, `sent more replies to "${kind}" requests than it received requests`);
    },
    eventually() {
      for (const { id, program } of cluster.nodes)
        for (const [kind, left] of (program && open.get(program)) ?? [])
          if (left > 0) fail(id, `has not replied to ${counted(left, `"${kind}" request`)}`);
    },
  };
}

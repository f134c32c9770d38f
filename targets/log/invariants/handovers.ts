/**
 * Rebalancing is cooperative: a member keeps a partition until it releases it or its session times out.
 * Generations fence a member that loses one too early, so its clients would only see more failures. A new
 * coordinator does not know the members, so this holds only before the first fault or election.
 */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { GROUPS } from '../coordinators/coordinator.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import type { Request } from '../requests.ts';

type Heartbeat = Extract<Request, { readonly kind: 'member' }>;

interface Member {
  /** The latest heartbeat, and its request id. */
  heartbeat: Heartbeat;
  id: number;
  receivedMs: number;
  /** Its session lasts at least until then. */
  expiresMs: number;
  /** The generation of each partition that it holds. */
  readonly holds: Map<number, number>;
}

export class Handovers implements InvariantMonitor<LogNode, Message> {
  readonly #cluster: ObservedCluster<LogNode>;
  /** By GROUP/MEMBER. */
  readonly #members = new Map<string, Member>();
  /** By client, the member that it last sent a heartbeat for. */
  readonly #senders = new Map<NodeId, Member>();

  constructor(cluster: ObservedCluster<LogNode>) {
    this.#cluster = cluster;
  }

  onMessage(_node: RunningNode<LogNode>, from: NodeId, message: Message): void {
    const { isFaultFree, timeMs } = this.#cluster;
    if (!isFaultFree || message.kind !== 'request' || message.request.kind !== 'member') return;
    const { id, request: heartbeat } = message;
    const key = `${heartbeat.group}/${heartbeat.member}`;
    const latest = { heartbeat, id, receivedMs: timeMs };
    const member = Object.assign(this.#members.get(key) ?? { expiresMs: 0, holds: new Map() }, latest);
    this.#members.set(key, member);
    this.#senders.set(from, member);
    if (heartbeat.isLeaving || timeMs > member.expiresMs) member.holds.clear();
    for (const [partition, generation] of member.holds)
      if (!heartbeat.has.some((each) => each.partition === partition && each.generation === generation))
        member.holds.delete(partition);
  }

  onSend({ program }: RunningNode<LogNode>, to: NodeId, message: Message): void {
    const { isFaultFree, timeMs } = this.#cluster;
    if (!isFaultFree || message.kind !== 'reply' || message.reply.kind !== 'assigned') return;
    const member = this.#senders.get(to);
    const topic = program.metadata.topics.find(({ name }) => name === GROUPS);
    if (member?.id !== message.id || topic?.partitions.some(({ epoch }) => epoch > 1)) return;
    const { group, sessionTimeoutMs, member: name } = member.heartbeat;
    // Clocks drift.
    member.expiresMs = member.receivedMs + 0.95 * sessionTimeoutMs;
    for (const { partition, generation } of message.reply.offsets) {
      if (member.holds.get(partition) === generation) continue;
      for (const { heartbeat, holds, expiresMs } of this.#members.values()) {
        if (heartbeat.group !== group || !holds.has(partition) || timeMs > expiresMs) continue;
        const text = `${name} got partition ${partition}, which ${heartbeat.member} has not released`;
        this.#cluster.fail({ invariant: 'cooperative-handover', message: text });
      }
      member.holds.set(partition, generation);
    }
  }
}

/** A node leaves and joins only on request, once no update can be lost or missed, and says so truthfully. */
import type { NodeId } from '../../../src/index.ts';
import { covers, type VersionVector } from '../../shared/version-vector.ts';
import type { Message, PeerItem } from '../messages.ts';
import { isMember } from '../replica/members.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

export class MembershipCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** The epoch that an operator has asked the node to end. */
  #requestedEpoch = -1;
  /** By peer: the latest epoch of this node that it knows, and what it had when it first said so. */
  readonly #confirmed = new Map<number, { readonly epoch: number; readonly seen: VersionVector }>();

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  get #epoch(): number {
    const { members, me } = this.#replica.parts.state;
    return members.epochs[me]!;
  }

  /** The members that have not confirmed the epoch. */
  #unaware(epoch: number): readonly number[] {
    return this.#replica.parts.peers.members.filter((peer) => this.#confirmed.get(peer)?.epoch !== epoch);
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind !== 'heartbeat') return;
    const epoch = item.members.epochs[this.#replica.parts.state.me] ?? 0;
    if (epoch > (this.#confirmed.get(from)?.epoch ?? -1))
      this.#confirmed.set(from, { epoch, seen: item.seen });
  }

  onClientMessage(_client: NodeId, message: Message): void {
    if (message.kind !== 'membership-request') return;
    if (message.epoch === this.#epoch && message.f === (message.epoch % 2 === 0 ? 'leave' : 'join'))
      this.#requestedEpoch = message.epoch;
  }

  onSendToClient(_client: NodeId, message: Message): void {
    // An operator may wipe the disk of a node that is out.
    if (message.kind !== 'membership-status' || message.status !== 'out') return;
    if (this.#epoch % 2 === 0 || this.#unaware(this.#epoch).length > 0)
      this.#fail('reported that it has left the cluster before all members had confirmed that');
  }

  onLog(name: string): void {
    const { diskLosses, parts, reported } = this.#replica;
    const { me, seen } = parts.state;
    if (name === 'disk-lost' && diskLosses === 0)
      this.#fail('reported the loss of its disk, although it has lost none');
    else if (name === 'ready') this.#checkReady();
    if (name !== 'left' && name !== 'joining') return;
    if (this.#requestedEpoch !== this.#epoch - 1)
      this.#fail(`${name === 'left' ? 'left' : 'started to join'} the cluster without an operator's request`);
    if (name === 'joining') {
      if (this.#unaware(this.#epoch - 1).length > 0 || reported.some((each) => (each[me] ?? 0) > seen[me]!))
        this.#fail('started to rejoin before it was sure to have all of its own earlier updates');
    } else if (
      this.#replica.last.members.isReady &&
      parts.peers.members.some((peer) => (reported[peer]![me] ?? 0) < seen[me]!)
    )
      this.#fail('left the cluster before all members had confirmed its updates');
  }

  #checkReady(): void {
    const { state, env } = this.#replica.parts;
    const confirmed = [...this.#confirmed.values()].filter(({ epoch }) => epoch === this.#epoch);
    const isKnown =
      this.#epoch > 0
        ? this.#unaware(this.#epoch).length === 0
        : 2 * (confirmed.length + 1) > env.nodes.length;
    if (!isKnown || !confirmed.every(({ seen }) => covers(state.seen, seen)))
      this.#fail('started to serve before it had caught up with the other members');
    if (!isMember(state.members, state.me) || !state.members.isInitialized)
      this.#fail('started to serve, although it is not a member');
  }

  eventually(): void {
    // The last member cannot leave.
    if (this.#requestedEpoch === this.#epoch && this.#replica.parts.peers.members.length > 0)
      this.#fail(
        `has not ${this.#epoch % 2 === 0 ? 'left' : 'joined'} the cluster, although an operator requested it`,
      );
  }

  #fail(what: string): void {
    this.#replica.fail('membership', what);
  }
}

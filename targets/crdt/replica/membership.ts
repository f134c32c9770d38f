/**
 * Membership changes. Nodes, or whole regions, leave and join while the others keep serving.
 *
 * - A leaving node stops accepting updates and waits until all members have the ones it made. It then
 *   announces that it has left. Once all members know, its disk may be discarded.
 * - A joining node first catches up, including on its own earlier updates, so that it never reuses a dot. It
 *   then announces itself, and serves once it has everything that each member had on learning of the join. It
 *   therefore has every update that they consider stable.
 *
 * A change waits for nodes that are down, but blocks no other node. A node with an empty disk may be new, or
 * may have left and lost its disk. It finds out from a majority, since at most a minority is ever out.
 */
import { assert, type Env, majorityOf, type NodeId } from '../../../src/index.ts';
import { advanced, covers, joined, type VersionVector } from '../../shared/version-vector.ts';
import type { Heartbeat, MembershipRequest, MembershipStatus, Message } from '../messages.ts';
import { isMember } from './members.ts';
import type { Peers, ReplicaContext } from './peers.ts';
import type { ReplicaState } from './state.ts';

export class Membership {
  readonly #env: Env<Message>;
  readonly #state: ReplicaState;
  readonly #peers: Peers;
  /** By node: its version vector when it first confirmed this node's current epoch to this incarnation. */
  #confirmed: (VersionVector | undefined)[] = [];
  /** The change that an operator has requested. */
  #requested: 'leave' | 'join' | null = null;
  #hasLoggedDiskLoss = false;

  constructor({ env, state, peers }: ReplicaContext) {
    this.#env = env;
    this.#state = state;
    this.#peers = peers;
  }

  /** Whether the node serves client requests. */
  get isServing(): boolean {
    return this.#state.isRunning && this.#state.members.isReady && this.#requested === null;
  }

  get isMember(): boolean {
    return isMember(this.#state.members, this.#state.me);
  }

  get #epoch(): number {
    return this.#state.members.epochs[this.#state.me]!;
  }

  onHeartbeat(from: number, { seen, members }: Heartbeat): void {
    const state = this.#state;
    const epochs = joined(state.members.epochs, members.epochs);
    if (!covers(state.members.epochs, epochs)) state.changeMembers({ ...state.members, epochs });
    if (members.epochs[state.me] === this.#epoch) this.#confirmed[from] ??= seen;
  }

  /** Takes the next step of a change in progress, if its conditions hold. */
  tick(): void {
    if (!this.isMember) this.#tryJoin();
    else if (!this.#state.members.isReady) this.#tryBecomeReady();
    else if (this.#requested === 'leave') this.#tryLeave();
  }

  #tryLeave(): void {
    const { me, seen } = this.#state;
    const isHandedOff = this.#peers.members.length > 0 && this.#peers.reportedByAll(me) >= seen[me]!;
    if (isHandedOff) this.#toggle();
  }

  /** Increments the epoch, which toggles membership. */
  #toggle(): void {
    assert(this.#requested !== null, 'membership changes only on request');
    const state = this.#state;
    assert(this.isMember || !this.#lacksOwnUpdates, 'a node must know its own updates before it joins');
    const epochs = advanced(state.members.epochs, state.me, this.#epoch + 1);
    state.changeMembers({ epochs, isInitialized: true, isReady: false });
    this.#confirmed = [];
    this.#requested = null;
    this.#env.log({ name: this.isMember ? 'joining' : 'left', epoch: this.#epoch });
  }

  #tryJoin(): void {
    const state = this.#state;
    if (!state.members.isInitialized) state.changeMembers({ ...state.members, isInitialized: true });
    if (this.#requested === 'join' && this.#isConfirmedByAll && !this.#lacksOwnUpdates) this.#toggle();
  }

  get #isConfirmedByAll(): boolean {
    return this.#peers.members.every((peer) => this.#confirmed[peer] !== undefined);
  }

  /** Whether peers have updates from this node that it lacks itself. */
  get #lacksOwnUpdates(): boolean {
    const { me, seen } = this.#state;
    return this.#peers.all.some((peer) => this.#peers.reported(peer, me) > seen[me]!);
  }

  #tryBecomeReady(): void {
    const state = this.#state;
    const { isInitialized } = state.members;
    const hasUpdates = this.#lacksOwnUpdates || state.seen[state.me]! > 0;
    if (!isInitialized && (this.#epoch > 0 || hasUpdates)) {
      this.#onDiskLost();
      return;
    }
    const confirmed = this.#confirmed.filter((each) => each !== undefined);
    const hasMajority = confirmed.length + 1 >= majorityOf(this.#env.nodes.length);
    if (!(isInitialized ? this.#isConfirmedByAll : hasMajority)) return;
    if (!confirmed.every((seen) => covers(state.seen, seen))) return;
    state.changeMembers({ ...state.members, isInitialized: true, isReady: true });
    this.#env.log({ name: 'ready', epoch: this.#epoch });
  }

  /** The member must leave and rejoin, because resuming from the peers' sequence numbers could reuse dots. */
  #onDiskLost(): void {
    if (this.#requested === 'leave') this.#toggle();
    if (this.#hasLoggedDiskLoss) return;
    this.#hasLoggedDiskLoss = true;
    const advice = 'this member has lost its disk: remove the node and add it again';
    this.#env.log({ name: 'disk-lost', advice });
  }

  /** Handles an operator's request. The reply carries the current status. */
  onRequest(from: NodeId, { id, f, epoch }: MembershipRequest): void {
    if (!this.#state.isRunning) return;
    if (epoch === this.#epoch && f === (this.isMember ? 'leave' : 'join')) this.#requested = f;
    this.#env.send(from, { kind: 'membership-status', id, epoch: this.#epoch, status: this.#status() });
  }

  #status(): MembershipStatus['status'] {
    if (this.isMember) return this.isServing ? 'in' : 'changing';
    return this.#isConfirmedByAll ? 'out' : 'changing';
  }
}

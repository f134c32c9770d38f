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
import { type Env, majorityOf } from '../../../src/index.ts';
import { advanced, covers, hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { Heartbeat, MembershipRequest, MembershipStatus, Message } from '../messages.ts';
import { CatchUp } from './anti-entropy.ts';
import { isMember } from './members.ts';

export abstract class Membership extends CatchUp {
  /** By node: its version vector when it first confirmed this node's current epoch to this incarnation. */
  #accepted: (VersionVector | undefined)[];
  #wish: 'leave' | 'join' | null = null;
  #hasComplained = false;

  constructor(env: Env<Message>) {
    super(env);
    this.#accepted = [];
  }

  /** Whether the node serves client requests. */
  protected get isServing(): boolean {
    return this.isRunning && this.members.isReady && this.#wish === null;
  }

  protected override onPeerBeat(from: number, beat: Heartbeat): void {
    super.onPeerBeat(from, beat);
    if (beat.members.epochs[this.me] === this.#epoch) this.#accepted[from] ??= beat.seen;
  }

  get #epoch(): number {
    return this.members.epochs[this.me]!;
  }

  protected override onBeat(): void {
    if (!isMember(this.members, this.me)) this.#comeBack();
    else if (!this.members.isReady) this.#getReady();
    else if (this.#wish === 'leave') this.#leave();
    super.onBeat();
  }

  // ---- leaving ----------------------------------------------------------------------------------

  #leave(): void {
    if (this.partners.length > 0 && this.isNeededNoMore()) this.#turn();
  }

  /** Whether all other members have all of this node's updates. */
  protected isNeededNoMore(): boolean {
    const { me, seen, known } = this;
    return this.partners.every((peer) => hasSeen(known[peer]!, me, seen[me]!));
  }

  /** Increments the epoch, which toggles membership. */
  #turn(): void {
    const epochs = advanced(this.members.epochs, this.me, this.#epoch + 1);
    this.changeMembers({ epochs, isInitialized: true, isReady: false });
    this.#accepted = [];
    this.#wish = null;
    this.env.log({ name: isMember(this.members, this.me) ? 'joining' : 'left', epoch: this.#epoch });
  }

  // ---- joining ----------------------------------------------------------------------------------

  #comeBack(): void {
    if (!this.members.isInitialized) this.changeMembers({ ...this.members, isInitialized: true });
    if (this.#wish === 'join' && this.isAcceptedByAll && !this.#lacksOwn) this.#turn();
  }

  protected get isAcceptedByAll(): boolean {
    return this.partners.every((peer) => this.#accepted[peer] !== undefined);
  }

  /** Whether peers have updates from this node that it lacks itself. */
  get #lacksOwn(): boolean {
    return this.others.some((peer) => !hasSeen(this.seen, this.me, this.known[peer]![this.me] ?? 0));
  }

  #getReady(): void {
    const { isInitialized } = this.members;
    const hasUpdates = this.#lacksOwn || this.seen[this.me]! > 0;
    if (!isInitialized && (this.#epoch > 0 || hasUpdates)) {
      this.#missDisk();
      return;
    }
    const accepted = this.#accepted.filter((each) => each !== undefined);
    const isMost = accepted.length + 1 >= majorityOf(this.env.nodes.length);
    if (!(isInitialized ? this.isAcceptedByAll : isMost)) return;
    if (!accepted.every((seen) => covers(this.seen, seen))) return;
    this.changeMembers({ ...this.members, isInitialized: true, isReady: true });
    this.env.log({ name: 'ready', epoch: this.#epoch });
  }

  /** Handles a member that lost its disk. Resuming from the peers' sequence numbers could reuse dots. */
  #missDisk(): void {
    if (this.#wish === 'leave') this.#turn();
    if (this.#hasComplained) return;
    this.#hasComplained = true;
    const advice = 'this member has lost its disk: remove the node and add it again';
    this.env.log({ name: 'disk-lost', advice });
  }

  // ---- operators --------------------------------------------------------------------------------

  onMembershipRequest(from: string, { id, f, epoch }: MembershipRequest): void {
    if (!this.isRunning) return;
    const isIn = isMember(this.members, this.me);
    if (epoch === this.#epoch && f === (isIn ? 'leave' : 'join')) this.#wish = f;
    const status: MembershipStatus = { id, epoch: this.#epoch, status: this.#standing(isIn) };
    this.env.send(from, { kind: 'membership-status', ...status });
  }

  #standing(isIn: boolean): MembershipStatus['status'] {
    if (isIn) return this.isServing ? 'in' : 'changing';
    return this.isAcceptedByAll ? 'out' : 'changing';
  }

  protected get standingName(): string {
    if (this.isServing) return this.isRelay ? 'relay' : 'replica';
    return isMember(this.members, this.me) ? 'joining' : 'out';
  }
}

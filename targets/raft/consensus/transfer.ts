/**
 * Leadership transfer (thesis, section 3.10). The leader brings the transferee's log up to date, and then
 * sends it TimeoutNow, which starts an election at once.
 */
import type { NodeId } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import type { Progress } from './progress.ts';
import type { Reads } from './reads.ts';
import type { ProgressTracker } from './tracker.ts';

export class LeadershipTransfer {
  readonly #core: RaftCore;
  readonly #tracker: ProgressTracker;
  readonly #reads: Reads;
  /** The target of a pending leadership transfer, and the deadline for it to catch up. */
  #transferee: { readonly id: NodeId; readonly untilMs: number } | null = null;

  constructor(core: RaftCore, tracker: ProgressTracker, reads: Reads) {
    this.#core = core;
    this.#tracker = tracker;
    this.#reads = reads;
  }

  /**
   * Starts a transfer to `to`, or to the most up-to-date voter. Returns
   * false if this node is not the leader or the target is not a voter.
   */
  start(to?: NodeId): boolean {
    const transferee = to === undefined ? this.#mostCaughtUpVoter() : this.#tracker.followerOf(to);
    if (
      this.#core.state !== 'leader' ||
      transferee === undefined ||
      !this.#core.members.latest.voters.includes(transferee.id)
    )
      return false;
    this.#transferee = {
      id: transferee.id,
      untilMs: this.#core.env.monotonic() + this.#core.config.electionMaxMs,
    };
    this.#trySendTimeoutNow(transferee);
    return true;
  }

  /** The leader rejects proposals during a transfer, so that the transferee can catch up. */
  get isInProgress(): boolean {
    if (this.#transferee !== null && this.#transferee.untilMs <= this.#core.env.monotonic())
      this.#transferee = null;
    return this.#transferee !== null;
  }

  onAccepted(follower: Progress): void {
    if (this.#transferee?.id === follower.id) this.#trySendTimeoutNow(follower);
  }

  #trySendTimeoutNow(transferee: Progress): void {
    if (!this.isInProgress || transferee.match < this.#core.log.lastIndex) return;
    this.#reads.disableLease();
    this.#core.assert(this.#core.state === 'leader', 'only a leader hands over');
    this.#core.env.log({ name: 'handed-over', term: this.#core.term, to: transferee.id });
    this.#core.env.send(transferee.id, { kind: 'timeout-now', term: this.#core.term });
  }

  /** For a leader that is about to step down, and cannot wait for the transferee to catch up. */
  handOverNow(): void {
    this.#reads.disableLease();
    const transferee = this.#mostCaughtUpVoter();
    if (transferee !== undefined)
      this.#core.env.send(transferee.id, { kind: 'timeout-now', term: this.#core.term });
  }

  #mostCaughtUpVoter(): Progress | undefined {
    const { voters } = this.#core.members.latest;
    const eligible = this.#tracker.followers.filter(({ id }) => voters.includes(id));
    return eligible.sort((a, b) => b.match - a.match)[0];
  }

  onLeadershipLost(): void {
    this.#transferee = null;
  }
}

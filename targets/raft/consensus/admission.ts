/**
 * Bootstrap, and admission of nodes with an empty log. A new node cannot be told apart from one that lost its
 * disk. The latter may have voted and acknowledged committed entries. If it resumed under the same id, it
 * could vote twice in a term or help elect a leader that lacks those entries. So a node with an empty log
 * neither votes nor acknowledges until a leader admits it.
 *
 * - A group is *bootstrapped* once its first entry is durable on all bootstrap voters. Until then, elections
 *   and commits must be unanimous, so bootstrap cannot happen twice as long as one voter keeps its disk.
 *   After bootstrap, a voter with an empty log must have lost its disk.
 * - The leader demotes such a voter to learner, which takes a majority of the voters without it. The node is
 *   then admitted, catches up, and is promoted again.
 *
 * Kafka solves the same problem by identifying a voter by its node id and directory id (KIP-853).
 */
import type { NodeId } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import type { Elections } from './election.ts';
import { isVoter } from './members.ts';
import type { Membership } from './membership.ts';
import type { AdmissionRequest, Append, SnapshotChunk } from './messages.ts';
import type { Progress } from './progress.ts';
import type { ProgressTracker } from './tracker.ts';

/** Nonces range from 1 to this value. */
const NONCE_MAX = 0x7fff_ffff;

export interface AdmissionOptions {
  readonly elections: Elections;
  readonly tracker: ProgressTracker;
  readonly membership: Membership;
}

export class Admission {
  readonly #core: RaftCore;
  readonly #elections: Elections;
  readonly #tracker: ProgressTracker;
  readonly #membership: Membership;
  /** Identifies this process in admission requests; 0 until the first request. */
  #nonce = 0;
  #isAdmitted = false;

  constructor(core: RaftCore, { elections, tracker, membership }: AdmissionOptions) {
    this.#core = core;
    this.#elections = elections;
    this.#tracker = tracker;
    this.#membership = membership;
  }

  /** Whether the follower may handle the message. If it may not, this requests admission instead. */
  screen(from: NodeId, message: Append | SnapshotChunk): boolean {
    const admittedNonce = message.kind === 'append' ? message.admittedNonce : 0;
    if (admittedNonce !== 0 && admittedNonce === this.#nonce) this.#isAdmitted = true;
    if (message.term < this.#core.term || !this.needsAdmissionBy(from)) return true;
    this.#requestAdmission(from);
    return false;
  }

  /** True if this node must not accept entries or snapshots from the leader yet. */
  protected needsAdmissionBy(leader: NodeId): boolean {
    if (this.#core.log.lastIndex > 0 || this.#isAdmitted) return false;
    return this.#elections.bootstrapVoteTerm !== this.#core.term || this.#core.vote !== leader;
  }

  #requestAdmission(leader: NodeId): void {
    if (this.#nonce === 0) this.#nonce = 1 + this.#core.env.random.int(NONCE_MAX);
    this.#core.follow(leader);
    this.#core.sendWhenDurable(leader, {
      kind: 'admission-request',
      term: this.#core.term,
      nonce: this.#nonce,
    });
  }

  // ---- leader side ------------------------------------------------------------------------------

  onAdmissionRequest(from: NodeId, { term, nonce }: AdmissionRequest): void {
    const follower = this.#tracker.followerOf(from);
    if (this.#core.state !== 'leader' || term !== this.#core.term || follower === undefined) return;
    if (follower.admissionNonce !== nonce) {
      follower.admissionNonce = nonce;
      this.#tracker.resetProgress(follower);
    }
    if (!this.mayAdmit(follower)) this.#membership.demote(from);
  }

  /**
   * A node can be admitted during bootstrap, or once a committed configuration excludes it from the voters.
   */
  mayAdmit({ id, admissionNonce: nonce }: Progress): boolean {
    if (nonce === 0 || !this.#core.isBootstrapped) return nonce !== 0;
    return (
      this.#core.members.latestIndex <= this.#core.commitIndex && !isVoter(this.#core.members.latest, id)
    );
  }
}

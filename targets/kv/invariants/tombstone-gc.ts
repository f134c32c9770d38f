/** A tombstone is purged only by agreement, and no value that it deleted exists from then on. */
import { covers, hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { KeyState } from '../eventual/key-state.ts';
import type { GcProposal, PeerItem } from '../eventual/messages.ts';
import { eachVersion, type ObservedReplica, type ReplicaCheck } from './observed-replica.ts';

interface Proposal {
  readonly id: number;
  readonly tombstones: Map<string, VersionVector>;
}

interface OwnProposal extends Proposal {
  readonly agreed: Set<number>;
  isVetoed: boolean;
}

interface PeerProposal extends Proposal {
  /** Whether the replica should accept it, if that is known; until the end of its turn. */
  readonly isAcceptable: boolean | null;
  isNew: boolean;
  isConfirmed: boolean;
}

function proposalOf({ id, records }: GcProposal): Proposal {
  const tombstones = new Map<string, VersionVector>();
  eachVersion(records, (key, seen) => tombstones.set(key, seen));
  return { id, tombstones };
}

export class TombstoneGcCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  #own: OwnProposal | null = null;
  /** By proposer. */
  readonly #proposals = new Map<number, PeerProposal>();
  /** By peer, what its last heartbeat reported. */
  readonly #acceptances = new Map<number, readonly number[]>();
  /**
   * The proposals that all members have accepted, as `proposer id`, with the votes that are still allowed.
   */
  readonly #votes = new Map<string, number>();
  /** After a ring change in the middle of a message, the replica may know more than this check. */
  #isComplete = true;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  onRingChanged(): void {
    this.#proposals.clear();
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'gc-proposal') this.#onProposal(from, proposalOf(item));
    else if (item.kind === 'heartbeat') this.#onAcceptances(from, item.acceptedGc);
    else if (item.kind === 'gc-vote' && this.#own?.id === item.id) {
      if (item.isAgreed) this.#own.agreed.add(from);
      else this.#own.isVetoed ||= !this.#isAgreed(this.#own);
    }
  }

  #onProposal(from: number, proposal: Proposal): void {
    const replica = this.#replica;
    this.#isComplete &&= !replica.isRingChanging;
    const isCovered = [...proposal.tombstones].every(([key, tombstone]) => {
      const { seen, siblings } = replica.stateOf(key);
      return siblings.length === 0 && covers(tombstone, seen);
    });
    const isIdle = replica.parts.streams.outbound.every(({ unackedBytes }) => unackedBytes === 0);
    const isAcceptable = replica.isStoreUnchanged && (isIdle || !isCovered) ? isCovered : null;
    this.#proposals.set(from, { ...proposal, isAcceptable, isNew: true, isConfirmed: false });
    if (isAcceptable === false && !replica.isRingChanging) this.#expectVeto(from, proposal.id);
  }

  #expectVeto(proposer: number, id: number): void {
    this.#replica.expect(
      proposer,
      `a veto of the proposal ${id}`,
      (sent) => sent.kind === 'gc-vote' && sent.id === id && !sent.isAgreed,
    );
  }

  #onAcceptances(from: number, accepted: readonly number[]): void {
    const { ring, core } = this.#replica;
    this.#acceptances.set(from, accepted);
    for (const [proposer, proposal] of this.#proposals) {
      const hasAccepted = ({ node }: { node: number }) =>
        node === core.self || node === proposer || this.#acceptances.get(node)?.[proposer] === proposal.id;
      if (proposal.isConfirmed || !ring.state.members.every(hasAccepted)) continue;
      proposal.isConfirmed = true;
      const name = `${proposer} ${proposal.id}`;
      this.#votes.set(name, (this.#votes.get(name) ?? 0) + 1);
    }
  }

  onSendItem(to: number, item: PeerItem): void {
    if (item.kind === 'gc-proposal' && item.id !== this.#own?.id) {
      this.#own = { ...proposalOf(item), agreed: new Set(), isVetoed: false };
      if (this.#own.tombstones.size === 0) this.#fail('proposed to purge nothing');
      for (const [key, seen] of this.#own.tombstones) this.#requireDelivered('proposed', key, seen);
    }
    if (item.kind !== 'gc-vote') return;
    const name = `${to} ${item.id}`;
    const votes = this.#votes.get(name) ?? 0;
    if (!item.isAgreed) {
      if (this.#proposals.get(to)?.id === item.id && !this.#proposals.get(to)!.isNew)
        this.#proposals.delete(to);
    } else if (votes > 1) this.#votes.set(name, votes - 1);
    else if (!this.#votes.delete(name) && this.#isComplete)
      this.#fail(`voted for the proposal ${item.id} twice, or before all had accepted it`);
  }

  /** A retransmission of the replica's own write could bring a deleted value back. */
  #requireDelivered(did: string, key: string, seen: VersionVector): void {
    const { core, ring, parts } = this.#replica;
    const seq = seen[core.replicaId] ?? 0;
    for (const peer of ring.ownersOf(core.store.partitionOf(key))) {
      const { acked, sealed, isBroken } = parts.streams.outbound[peer]!;
      if (!isBroken && acked < seq && seq <= sealed)
        this.#fail(`${did} to purge ${key} while its write ${seq} is unacknowledged`);
    }
  }

  onKeyChanged(key: string, before: KeyState, after: KeyState | undefined): void {
    const { core, ring, truth } = this.#replica;
    if (after === undefined) {
      if (ring.owns(core.self, core.store.partitionOf(key))) this.#checkPurge(key, before);
      else if (before.siblings.length === 0 && this.#isPurgeAgreed(key, before))
        truth.onPurged(key, before.seen);
      return;
    }
    const deleted = after.siblings.find(({ node, seq }) => hasSeen(truth.purged(key), node, seq));
    if (deleted !== undefined)
      this.#fail(`stored the value ${deleted.node}:${deleted.seq} of ${key} after its tombstone was purged`);
    if (this.#proposals.size === 0) return;
    if (!after.siblings.some(({ node, seq }) => node !== core.replicaId && !hasSeen(before.seen, node, seq)))
      return;
    for (const [proposer, { id, tombstones, isNew }] of this.#proposals) {
      if (isNew || !tombstones.has(key)) continue;
      this.#proposals.delete(proposer);
      this.#expectVeto(proposer, id);
    }
  }

  #checkPurge(key: string, tombstone: KeyState): void {
    const replica = this.#replica;
    const { core, ring, truth, keys } = replica;
    // A node that rejoins starts empty.
    if ((keys.disk.progress?.replicaId ?? core.replicaId) !== core.replicaId) return;
    if (tombstone.siblings.length > 0) {
      replica.fail('store-contents', `lost ${key}, which it owns`);
      return;
    }
    if (!this.#isPurgeAgreed(key, tombstone))
      this.#fail(`purged ${key} without the agreement of all members`);
    truth.onPurged(key, tombstone.seen);
    for (const { node } of ring.state.members) {
      const siblings = node === core.self ? [] : (truth.disks[node]?.keys.get(key)?.siblings ?? []);
      if (siblings.some((each) => hasSeen(tombstone.seen, each.node, each.seq)))
        this.#fail(`purged ${key} while ${replica.nameOf(node)} has a value that the tombstone deletes`);
    }
  }

  #isPurgeAgreed(key: string, { seen }: KeyState): boolean {
    const own = this.#own;
    if (this.#replica.ring.state.members.length === 1) return true;
    return (
      own !== null && !own.isVetoed && this.#isAgreed(own) && covers(own.tombstones.get(key) ?? [], seen)
    );
  }

  #isAgreed({ agreed }: OwnProposal): boolean {
    const { ring, core } = this.#replica;
    return ring.state.members.every(({ node }) => node === core.self || agreed.has(node));
  }

  afterTurn(): void {
    if (this.#proposals.size === 0) return;
    for (const [proposer, proposal] of this.#proposals) {
      if (!proposal.isNew) continue;
      proposal.isNew = false;
      const isAccepted = this.#replica.parts.tombstoneGc.accepted()[proposer] === proposal.id;
      if (proposal.isAcceptable === true && !isAccepted)
        this.#fail(`rejected the proposal ${proposal.id} without a reason`);
      if (!isAccepted) this.#proposals.delete(proposer);
      else if (proposal.isAcceptable === null && this.#replica.isStoreUnchanged)
        for (const key of proposal.tombstones.keys())
          this.#requireDelivered('agreed', key, this.#replica.seenOf(key));
    }
  }

  #fail(what: string): void {
    this.#replica.fail('tombstone-gc', what);
  }
}

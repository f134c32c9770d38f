/** A tombstone is purged only by agreement, and no value that it deleted exists from then on. */
import { covers, hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { KeyState } from '../eventual/key-state.ts';
import type { PeerItem } from '../eventual/messages.ts';
import { eachVersion, type ObservedReplica, type ReplicaCheck } from './observed-replica.ts';

/** The replica's latest proposal, and the votes on it. */
interface OwnProposal {
  readonly id: number;
  readonly tombstones: Map<string, VersionVector>;
  readonly agreed: Set<number>;
  isVetoed: boolean;
}

export class TombstoneGcCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  #own: OwnProposal | null = null;

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  onSendItem(_to: number, item: PeerItem): void {
    if (item.kind !== 'gc-proposal' || item.id === this.#own?.id) return;
    const tombstones = new Map<string, VersionVector>();
    eachVersion(item.records, (key, seen) => tombstones.set(key, seen));
    this.#own = { id: item.id, tombstones, agreed: new Set(), isVetoed: false };
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind !== 'gc-vote' || this.#own?.id !== item.id) return;
    if (item.isAgreed) this.#own.agreed.add(from);
    else this.#own.isVetoed ||= !this.#isAgreed(this.#own);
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
      this.#fail(
        `resurrected a deleted value of key ${key} (update ${deleted.seq} of ` +
          `${this.#replica.writerName(deleted.node)}) after its tombstone was purged`,
      );
  }

  #checkPurge(key: string, tombstone: KeyState): void {
    const replica = this.#replica;
    const { core, ring, truth, keys } = replica;
    // A node that rejoins starts empty.
    if ((keys.disk.progress?.replicaId ?? core.replicaId) !== core.replicaId) return;
    if (tombstone.siblings.length > 0) {
      replica.fail('store-contents', `dropped key ${key}, although it owns the key and the key has a value`);
      return;
    }
    if (!this.#isPurgeAgreed(key, tombstone))
      this.#fail(`purged the tombstone of key ${key} without the agreement of all members`);
    truth.onPurged(key, tombstone.seen);
    for (const { node } of ring.state.members) {
      const siblings = node === core.self ? [] : (truth.disks[node]?.keys.get(key)?.siblings ?? []);
      if (siblings.some((each) => hasSeen(tombstone.seen, each.node, each.seq)))
        this.#fail(
          `purged the tombstone of key ${key} while ${replica.nameOf(node)} still had the deleted value, which can now come back`,
        );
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

  #fail(what: string): void {
    this.#replica.fail('tombstone-gc', what);
  }
}

/**
 * Causal stability and tombstone GC. An update is *causally stable* once every member has it and everything
 * that they did before receiving it has arrived here (Baquero, Almeida and Shoker, "Making operation-based
 * CRDTs operation-based", 2014). No concurrent update can arrive after that.
 */
import { assert } from '../../../src/index.ts';
import { covers, hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { StoredObject } from '../data/stored-object.ts';
import { purgeWrites } from '../types/counter.ts';
import type { Peers, ReplicaContext } from './peers.ts';
import type { ReplicaState } from './state.ts';

/** Maximum number of objects examined per heartbeat. */
const OBJECTS_MAX = 1000;

export class TombstoneGc {
  protected readonly state: ReplicaState;
  readonly #peers: Peers;
  /** The stable frontier: all updates that this vector covers are causally stable. */
  #stable: VersionVector = [];

  constructor({ state, peers }: ReplicaContext) {
    this.state = state;
    this.#peers = peers;
  }

  /** Purging is a local update, so only a serving member does it. */
  tick(isServing: boolean): void {
    this.#advanceFrontier();
    if (isServing) for (const [object, slots] of this.#candidates()) this.#purge(object, slots);
  }

  #advanceFrontier(): void {
    const { seen } = this.state;
    const peers = this.#peers;
    // Updates that a peer made before reporting its version vector may be concurrent, so wait for them.
    if (peers.members.every((peer) => hasSeen(seen, peer, peers.reported(peer, peer))))
      this.#stable = seen.map((seq, origin) => Math.min(seq, peers.reportedByAll(origin)));
    assert(covers(seen, this.#stable), 'a stable update must have been applied here');
  }

  /** A copy, because purging changes the index of tombstones. */
  #candidates(): readonly (readonly [StoredObject, readonly string[]])[] {
    const candidates: [StoredObject, string[]][] = [];
    for (const [object, slots] of this.state.store.tombstones) {
      if (candidates.length === OBJECTS_MAX) break;
      candidates.push([object, [...slots]]);
    }
    return candidates;
  }

  #purge(object: StoredObject, slots: readonly string[]): void {
    for (const slot of slots) {
      const isStable = object.get(slot)!.every(({ origin, seq }) => hasSeen(this.#stable, origin, seq));
      if (!isStable) continue;
      for (const write of purgeWrites(object, slot, this.state.me)) this.state.write(object.name, write);
      this.state.sealIfFull();
    }
  }
}

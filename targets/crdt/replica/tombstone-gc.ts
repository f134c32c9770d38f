/**
 * Causal stability and tombstone GC. An update is *causally stable* once every member has it and everything
 * that they did before receiving it has arrived here (Baquero, Almeida and Shoker, "Making operation-based
 * CRDTs operation-based", 2014). No concurrent update can arrive after that.
 */
import { hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { StoredObject } from '../data/stored-object.ts';
import { purgeWrites } from '../types/counter.ts';
import { Membership } from './membership.ts';

/** Maximum number of objects examined per heartbeat. */
const OBJECTS_MAX = 1000;

export abstract class Burials extends Membership {
  /** The stable frontier: all updates that this vector covers are causally stable. */
  protected stable: VersionVector = [];

  protected override onBeat(): void {
    this.stable = this.stableNow();
    if (this.isServing) for (const [object, slots] of this.#due()) this.#bury(object, slots);
    super.onBeat();
  }

  protected stableNow(): VersionVector {
    const { partners, known, seen } = this;
    // Updates that a peer made before reporting its version vector may be concurrent, so wait for them.
    if (!partners.every((peer) => hasSeen(seen, peer, known[peer]![peer] ?? 0))) return this.stable;
    return seen.map((seq, origin) => Math.min(seq, ...partners.map((peer) => known[peer]![origin] ?? 0)));
  }

  #due(): readonly (readonly [StoredObject, readonly string[]])[] {
    const due: [StoredObject, string[]][] = [];
    for (const [object, slots] of this.store.tombstones) {
      if (due.length === OBJECTS_MAX) break;
      due.push([object, [...slots]]);
    }
    return due;
  }

  #bury(object: StoredObject, slots: readonly string[]): void {
    for (const slot of slots) {
      const isStable = object.get(slot)!.every(({ origin, seq }) => hasSeen(this.stable, origin, seq));
      if (!isStable) continue;
      for (const write of purgeWrites(object, slot, this.me)) this.write(object.name, write);
    }
  }
}

/**
 * The join of two replicas' states of one object. It contains an entry if both have it, or if one has it and
 * the other has not seen its dot. An entry that a replica has seen but lacks was removed there.
 */
import type { VersionVector } from '../../shared/version-vector.ts';
import { hasSeen } from '../../shared/version-vector.ts';
import type { EarlyRemovals } from './early-removals.ts';
import { type Change, type Dot, EMPTY_SLOT, type Entry, isSameDot, type Slot } from './entry.ts';

/** A replica's causal context: its version vector, and the early removals of dots beyond it. */
export interface CausalContext {
  readonly seen: VersionVector;
  readonly early: Pick<EarlyRemovals, 'has'>;
}

/** An object's slots, with the causal context of its replica. */
export interface ObjectState extends CausalContext {
  readonly slots: ReadonlyMap<string, Slot>;
}

/** The changes that turn `own` into the join. */
export function joinChanges(name: string, own: ObjectState, other: ObjectState): Change[] {
  const changes: Change[] = [];
  const isMember = (slot: Slot, entry: Entry) => slot.some((each) => isSameDot(each, entry));
  for (const slot of new Set([...own.slots.keys(), ...other.slots.keys()])) {
    const [ours, theirs] = [own.slots.get(slot) ?? EMPTY_SLOT, other.slots.get(slot) ?? EMPTY_SLOT];
    const replaces = ours.filter((entry) => hasObserved(other, entry) && !isMember(theirs, entry));
    const added = theirs.filter((entry) => !hasObserved(own, entry));
    if (replaces.length > 0) changes.push({ name, slot, replaces, entry: null });
    for (const entry of added) changes.push({ name, slot, replaces: [], entry });
  }
  return changes;
}

function hasObserved({ seen, early }: CausalContext, dot: Dot): boolean {
  return hasSeen(seen, dot.origin, dot.seq) || early.has(dot);
}

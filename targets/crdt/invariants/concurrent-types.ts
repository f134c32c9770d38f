/** What counters and sequences promise about concurrent updates, which a single request cannot show. */
import { after, before } from '../../shared/invariants/calls.ts';
import { StoredObject } from '../data/stored-object.ts';
import { CLEARED, pnCounter } from '../types/counter.ts';
import { lowerBound } from '../types/slots.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** Each step of a position ends with its side. */
function depthOf(position: string): number {
  return position.split(/[<>]/).length;
}

export class ConcurrentTypesCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** The totals of cleared counters that this turn has changed. */
  readonly #cleared: { readonly name: string; readonly slot: string }[] = [];

  constructor(replica: ObservedReplica) {
    const { state, env } = replica.parts;
    this.#replica = replica;
    // Otherwise a clear can arrive before what it has observed, and a position can hold two elements.
    if (env.settings.delivery !== 'causal') return;
    after(state.store, 'apply', (_, { name, slot }) => {
      if (!name.startsWith('map/')) return;
      const total = slot.endsWith(CLEARED) ? slot.slice(0, -CLEARED.length) : slot;
      if (total !== slot || state.store.get(name)?.get(slot + CLEARED))
        this.#cleared.push({ name, slot: total });
    });
    before(state, 'write', (name, { slot, value }) => {
      if (value !== null && name.startsWith('sequence/')) this.#checkPosition(name, slot);
    });
  }

  /** A replica's run of inserts stays on one level, which no other replica's run can interleave with. */
  #checkPosition(name: string, position: string): void {
    const { store, me } = this.#replica.parts.state;
    const object = store.get(name);
    if (object === undefined) return;
    const index = lowerBound(object.names(), position);
    const [left, right] = [object.names()[index - 1], object.names()[index]];
    if (position === right) this.#fail(`inserted at ${position}, which is taken`);
    if (left === undefined || right !== undefined) return;
    const isOwnRun = object.get(left)![0]!.origin === me;
    if (depthOf(position) !== depthOf(left) + (isOwnRun ? 0 : 1))
      this.#fail(`appended ${position} to ${isOwnRun ? 'its own' : "another replica's"} element ${left}`);
  }

  afterTurn(): void {
    if (this.#cleared.length > 0)
      for (const { name, slot } of this.#cleared.splice(0)) this.#checkCount(name, slot);
  }

  /** Exactly those updates of a replica count that no clear has observed. */
  #checkCount(name: string, slot: string): void {
    const { log } = this.#replica.truth;
    const { store, seen } = this.#replica.parts.state;
    if (!log.isComplete || seen.some((seq, origin) => seq > log.lengthOf(origin))) return;
    const clears = log.writesTo(name, slot + CLEARED, seen);
    let expected = 0;
    for (const { entry, replaces } of log.writesTo(name, slot, seen).reverse()) {
      const { origin, seq, value } = entry!;
      if (
        clears.some(
          (clear) => seq <= (clear.entry!.origin === origin ? clear.entry!.seq : (clear.after[origin] ?? 0)),
        )
      )
        break;
      expected += replaces.reduce(
        (amount, dot) => amount - Number(log.get(dot)!.entry!.value),
        Number(value),
      );
    }
    const share = new StoredObject(name, 0);
    for (const each of [slot, slot + CLEARED]) share.set(each, store.get(name)?.get(each) ?? []);
    const count = pnCounter.read(share);
    if (count !== expected)
      this.#fail(`counts ${count} in ${slot} of ${name} after a clear, not ${expected}`);
  }

  #fail(what: string): void {
    this.#replica.fail('data-types', what);
  }
}

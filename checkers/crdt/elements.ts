/** Tracks what is known about each element of a set, and which reads must contain it. */
import { ElementCodes } from '../lib/element-codes.ts';
import type { ReplicaName } from '../lib/replica-read.ts';
import type { FailedUpdate, Read, Update } from './operations.ts';

/** A remove that observed every add of its element so far. */
export interface Cover {
  readonly removal: Update;
  /** Number of non-failed adds of the element invoked by then. */
  readonly adds: number;
  /** Set if the proof is an earlier read at the remove's replica, which showed the element's only add. */
  readonly shownBy?: Read;
}

export class Element {
  readonly value: unknown;
  /** Number of non-failed adds invoked; the first of them, the first remove, and a failed add. */
  adds = 0;
  firstAdd: Update | undefined;
  firstRemoval: Update | undefined;
  failedAdd: FailedUpdate | undefined;
  /** Latest completion of a non-failed remove; infinity if one is not known to have completed. */
  removedUntil = -1;
  /** The latest-invoked acknowledged add: per replica, and among the settled adds. */
  readonly ownAdd = new Map<ReplicaName, Update>();
  settledAdd: Update | undefined;
  /** Counts of acknowledged adds: per replica, settled per replica, and settled in total. */
  readonly ownAdds = new Map<ReplicaName, number>();
  readonly ownSettledAdds = new Map<ReplicaName, number>();
  settledAdds = 0;
  /** The first read on each replica that contained it, and the first overall once that is settled. */
  readonly ownObservation = new Map<ReplicaName, Read>();
  settledObservation: Read | undefined;
  isSeen = false;
  /** Each replica's latest remove that observed all adds, and a settled one. */
  readonly ownCover = new Map<ReplicaName, Cover>();
  settledCover: Cover | undefined;
  /**
   * Number of non-failed updates invoked, how many are settled, and the sequence number of the last such
   * fact.
   */
  updates = 0;
  settledUpdates = 0;
  settledAt = 0;
  /** A read that contained it after all its updates had settled. */
  observedBy: Read | undefined;
  /** Number of the last examined read that contains it. */
  mark = 0;

  constructor(value: unknown) {
    this.value = value;
  }
}

/** Indexes elements by value and by the reads that must contain them. */
export class Elements {
  readonly #codes = new ElementCodes();
  readonly #all: Element[] = [];
  /** Required in every read invoked after convergence. */
  readonly settled = new Set<Element>();
  /** Required in every read on the replica. */
  readonly #own = new Map<ReplicaName, Set<Element>>();
  /** Observed after all their updates had settled, and not updated since. */
  readonly shown = new Set<Element>();

  of(value: unknown): Element {
    const code = this.#codes.code(value);
    if (code === this.#all.length) this.#all.push(new Element(value));
    return this.#all[code]!;
  }

  own(replica: ReplicaName): Set<Element> {
    let own = this.#own.get(replica);
    if (own === undefined) {
      own = new Set();
      this.#own.set(replica, own);
    }
    return own;
  }
}

/** Why a read must contain an element: an acknowledged add, or an earlier read that contained it. */
export interface Reason {
  readonly type: 'lost-update' | 'non-monotonic-read' | 'divergent';
  readonly known: Update | Read;
  /** Invocation of the add that this vouches for. A remove that completed later may have observed it. */
  readonly addedAt: number;
}

export interface Viewpoint {
  readonly replica: ReplicaName | undefined;
  /** True if the replicas must have converged by now. */
  readonly isLate: boolean;
}

/** Undefined if nothing guarantees that the element is present. */
export function reasonFor(element: Element, { replica, isLate }: Viewpoint): Reason | undefined {
  const own = replica === undefined ? undefined : element.ownAdd.get(replica);
  const settled = isLate ? element.settledAdd : undefined;
  const add = (own?.begin ?? -1) > (settled?.begin ?? -1) ? own : settled;
  if (add !== undefined && add.begin > element.removedUntil) {
    return { type: 'lost-update', known: add, addedAt: add.begin };
  }
  const addedAt = element.firstAdd?.begin ?? -1;
  if (addedAt <= element.removedUntil) return undefined;
  const ownObservation = replica === undefined ? undefined : element.ownObservation.get(replica);
  if (ownObservation !== undefined) return { type: 'non-monotonic-read', known: ownObservation, addedAt };
  const observation = isLate ? element.settledObservation : undefined;
  return observation === undefined ? undefined : { type: 'divergent', known: observation, addedAt };
}

/**
 * Computes the intervals in which processes definitely held a lock. A hold is definite from the completion of
 * its `acquire` to the invocation of its `release`; outside that it is uncertain. Any uncertainty shortens
 * the hold, so two overlapping definite holds prove a violation:
 * - An `acquire` that is not known to have succeeded starts no hold.
 * - A `release` ends the hold at its invocation, whatever its outcome, unless it was rejected without being
 *   attempted, in which case the hold continues. It ends the hold whose token it names, whichever process
 *   sends it, or else its own process's latest hold. A reentrant lock tracks its holders, so there it always
 *   ends the process's own hold.
 * - A process whose operation never completed has crashed, and its session may have ended from then on.
 * - With a lease, the hold ends one lease duration after the `acquire` was invoked.
 */
import { type History, type Key, NONE } from '../../src/index.ts';
import { type OpenHold, OpenHolds } from './open-holds.ts';

/** Positions are history event indices; a hold covers [`from`, `until`). */
export interface Hold {
  /** Invocation of the acquire. */
  readonly acquire: number;
  readonly from: number;
  readonly until: number;
  /** Invocation of the release; NONE if no release ended the hold. */
  readonly release: number;
}

/** Errors that mean the release was not attempted, and so say nothing about the lock. */
const REFUSED_UNREAD: readonly string[] = [
  'connection-refused',
  'not-leader',
  'unavailable',
  'not-supported',
  'malformed-request',
];

export interface HoldOptions {
  /** The holder may acquire again, and must itself release as many times. */
  readonly reentrant: boolean;
  /** A hold expires after this time. */
  readonly leaseMs?: number | undefined;
}

export class Holds {
  readonly #history: History;
  readonly #options: HoldOptions;
  readonly #open: OpenHolds;
  readonly #byKey = new Map<Key | undefined, Hold[]>();

  constructor(history: History, options: HoldOptions) {
    this.#history = history;
    this.#options = options;
    this.#open = new OpenHolds(history);
  }

  /**
   * Records a successful acquire with this token. True if it only re-entered a hold that already has the
   * token.
   */
  acquired(acquire: number, token: number | null): boolean {
    const key = this.#history.keyAt(acquire);
    if (!this.#byKey.has(key)) this.#byKey.set(key, []);
    const held = this.#options.reentrant ? this.#entered(acquire) : undefined;
    if (held === undefined) {
      this.#open.open(acquire, token);
      return false;
    }
    const isAgain = token !== null && token === held.token;
    if (held.depth === 0) {
      this.#open.close(held);
      this.#open.open(acquire, token);
      return isAgain;
    }
    held.depth++;
    held.latest = acquire;
    held.token = token ?? held.token;
    return isAgain;
  }

  /**
   * The hold that an acquire of a reentrant lock re-enters, unless its lease had certainly expired. Each
   * acquire may have renewed the lease.
   */
  #entered(acquire: number): OpenHold | undefined {
    const held = this.#open.latest(acquire);
    const { leaseMs } = this.#options;
    if (held === undefined || leaseMs === undefined) return held;
    const grantedNs = this.#history.timeNsAt(this.#history.pairOf(held.latest));
    if (this.#history.timeNsAt(acquire) <= grantedNs + leaseMs * 1e6) return held;
    this.#end(held, acquire, NONE);
    this.#open.close(held);
    return undefined;
  }

  /**
   * Records the invocation of a release: of the hold with the token, or else of the process's latest hold.
   */
  releasing(release: number, token: number | null): void {
    const history = this.#history;
    const isOwn = token === null || this.#options.reentrant;
    const named = isOwn ? undefined : this.#open.withToken(release, token);
    const hold = named ?? this.#open.latest(release);
    if (hold === undefined) return;
    if (history.outcomeOf(release) === 'fail') {
      const isUnread = REFUSED_UNREAD.includes(history.errorAt(history.pairOf(release)) ?? '');
      if (!isUnread) this.#markUncertain(hold, release);
      return;
    }
    if (hold.depth > 1) hold.depth--;
    else {
      this.#end(hold, release, release);
      this.#open.close(hold);
    }
  }

  /** A release failed, perhaps because the process did not hold the lock at all. */
  #markUncertain(hold: OpenHold, release: number): void {
    this.#end(hold, release, release);
    // If it did hold a reentrant lock, it will re-enter this hold and get the same token.
    if (this.#options.reentrant) hold.depth = 0;
    else this.#open.close(hold);
  }

  /** The process's operation never completed, or its outcome is indeterminate. */
  crashed(index: number): void {
    for (const hold of this.#open.closeOf(index)) this.#end(hold, index, NONE);
  }

  /** Closes any open holds and returns each lock's holds in start order. */
  all(): ReadonlyMap<Key | undefined, readonly Hold[]> {
    for (const hold of this.#open.closeAll()) this.#end(hold, this.#history.length, NONE);
    for (const holds of this.#byKey.values()) holds.sort((a, b) => a.from - b.from);
    return this.#byKey;
  }

  #end({ acquire, depth }: OpenHold, until: number, release: number): void {
    if (depth === 0) return;
    const from = this.#history.pairOf(acquire);
    const certain = Math.min(until, this.#leaseEnd(acquire));
    if (certain <= from) return;
    const hold = { acquire, from, until: certain, release: certain === until ? release : NONE };
    this.#byKey.get(this.#history.keyAt(acquire))!.push(hold);
  }

  /** Index of the first event after the lease, which started no earlier than the acquire's invocation. */
  #leaseEnd(acquire: number): number {
    const { leaseMs } = this.#options;
    if (leaseMs === undefined) return this.#history.length;
    const endNs = this.#history.timeNsAt(acquire) + leaseMs * 1e6;
    let low = acquire;
    let high = this.#history.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#history.timeNsAt(middle) < endNs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/**
 * For each hold that starts while all permits are taken, yields permits + 1 overlapping holds, including it,
 * in start order. The input must be in start order too. Only the `permits` longest-lasting active holds are
 * retained: if a later hold exceeds the limit with any others, it also does so with these.
 */
export function* overlaps(holds: Iterable<Hold>, permits: number): Generator<readonly Hold[]> {
  /** Sorted by end, ascending. */
  const active: Hold[] = [];
  for (const hold of holds) {
    active.splice(0, countUntil(active, hold.from));
    active.splice(countUntil(active, hold.until), 0, hold);
    if (active.length <= permits) continue;
    yield [...active].sort((a, b) => a.from - b.from);
    active.shift();
  }
}

/** How many of the holds have ended by `until`. */
function countUntil(active: readonly Hold[], until: number): number {
  let low = 0;
  let high = active.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (active[middle]!.until <= until) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Bounded staleness: a read says how far behind its answer may be, and the node keeps to that. It knows
 * since when it has all that an owner of the key had written by then: each beat of that owner gives back
 * the stamp of the last one that it had heard from this node, so that both ends of the time are read from
 * one clock. Where that is too long ago the node asks most owners, and where these do not answer it
 * refuses.
 *
 * A value that only few owners have may not be shown either: who writes after that was read would not find
 * it, and could be taken for older. So a changed key is read from most owners once, and then from this one.
 */
import { covers } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import type { Asker } from './core.ts';
import type { Beat } from './messages.ts';
import { MOST } from './quorum.ts';
import { type OpenRead, Reads } from './reads.ts';
import type { RingState } from './ring.ts';

/** Of the time that a read allows: no clock may run slower than that. */
const CLOCK_RATIO = 0.9;

export abstract class Freshness extends Reads {
  /** By node: when it had written nothing that is missing here. */
  readonly #freshMs: number[] = this.env.nodes.map(() => Number.NEGATIVE_INFINITY);

  protected override onRead(asker: Asker, request: Request): void {
    const { staleMs, key } = request;
    const isGood = staleMs === null || (this.store.isShown(key) && this.#isFresh(key, CLOCK_RATIO * staleMs));
    super.onRead(asker, isGood ? request : { ...request, copies: MOST });
  }

  #isFresh(key: string, staleMs: number): boolean {
    const sinceMs = this.env.monotonic() - staleMs;
    const owners = this.ring.ownersOf(this.store.partitionOf(key));
    return owners.every((owner) => owner === this.me || this.freshMs(owner) >= sinceMs);
  }

  protected freshMs(owner: number): number {
    return this.#freshMs[owner]!;
  }

  protected override onShown({ request: { key, copies }, shown }: OpenRead): void {
    if (copies === MOST && covers(shown!.seen, this.store.seenOf(key))) this.store.markShown(key);
  }

  protected override onPeerBeat(from: number, beat: Beat): void {
    super.onPeerBeat(from, beat);
    const ageMs = this.stamp() - beat.echo;
    const nowMs = this.env.monotonic();
    if (this.sources[from]!.known >= beat.latest && ageMs >= 0 && ageMs <= nowMs)
      this.#freshMs[from] = Math.max(this.#freshMs[from]!, Math.floor(nowMs) - ageMs);
  }

  /** There may be more owners now, and keys that this node had no part in. */
  protected override changeRing(state: RingState, position: number): void {
    super.changeRing(state, position);
    this.#freshMs.fill(Number.NEGATIVE_INFINITY);
  }
}

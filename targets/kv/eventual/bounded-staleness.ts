/**
 * Bounded staleness. A read states the maximum age of its result. The node tracks, for each owner, the latest
 * time at which it had all of that owner's writes. Heartbeats echo this node's own timestamp, so the age is
 * measured on one clock. If the bound is exceeded, the read becomes a quorum read, and fails without a
 * quorum.
 *
 * A value held only by a minority must not be returned either: a later writer could miss it and be ordered
 * before it. So a changed key is read from a quorum once, and locally after that.
 */
import { covers } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import type { ReplicaCore } from './core.ts';
import type { Heartbeat } from './messages.ts';
import { MAJORITY } from './quorum.ts';
import type { PendingRead } from './reads.ts';
import type { Streams } from './streams.ts';

/** Safety margin: no monotonic clock may run slower than this fraction of real time. */
const CLOCK_RATIO = 0.9;

export class BoundedStaleness {
  protected readonly core: ReplicaCore;
  protected readonly streams: Streams;
  /** For each node, the latest local time at which this node had all of its writes. */
  readonly #freshMs: number[];

  constructor(core: ReplicaCore, streams: Streams) {
    this.core = core;
    this.streams = streams;
    this.#freshMs = core.env.nodes.map(() => Number.NEGATIVE_INFINITY);
  }

  /** The request, raised to a quorum read if a local read could exceed its staleness bound. */
  withinBound(request: Request): Request {
    const { staleMs, key } = request;
    const canReadLocally =
      staleMs === null || (this.core.store.isOnQuorum(key) && this.#isFresh(key, CLOCK_RATIO * staleMs));
    return canReadLocally ? request : { ...request, replicas: MAJORITY };
  }

  #isFresh(key: string, staleMs: number): boolean {
    const startedMs = this.core.env.monotonic() - staleMs;
    const owners = this.core.ring.ownersOf(this.core.store.partitionOf(key));
    return owners.every((owner) => owner === this.core.self || this.freshMs(owner) >= startedMs);
  }

  /** The latest local time at which this node had all of the owner's writes. */
  freshMs(owner: number): number {
    return this.#freshMs[owner]!;
  }

  onQuorumRead({ request: { key, replicas }, result }: PendingRead): void {
    if (replicas === MAJORITY && covers(result!.seen, this.core.store.seenOf(key)))
      this.core.store.markOnQuorum(key);
  }

  onHeartbeat(from: number, heartbeat: Heartbeat): void {
    const ageMs = this.streams.stamp() - heartbeat.echo;
    const nowMs = this.core.env.monotonic();
    if (this.streams.inbound[from]!.watermark >= heartbeat.latest && ageMs >= 0 && ageMs <= nowMs)
      this.#freshMs[from] = Math.max(this.#freshMs[from]!, Math.floor(nowMs) - ageMs);
  }

  /** A ring change can add owners, and keys that this node did not replicate before. */
  onRingChanged(): void {
    this.#freshMs.fill(Number.NEGATIVE_INFINITY);
  }
}

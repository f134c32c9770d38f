/**
 * Session guarantees (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994): a
 * client that moves between nodes reads its own writes, and its reads are monotonic. The client carries a
 * *token*, a version vector over all keys that holds the last write of each member that the session depends
 * on. A node serves a read only once its replication streams have reached the token (`inbound-stream.ts`).
 *
 * Each value is stored with its writer's token, and readers merge that into their own. So a session that sees
 * a write also sees everything that the writer had seen. A token has one number per past or present member.
 *
 * Tokens stay valid across nodes, restarts and membership changes, because sequence numbers and replica ids
 * are never reused. A departed member's writes were all handed off before it left.
 */
import type { VersionVector } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import type { ReplicaCore, Requester } from './core.ts';
import type { Streams } from './streams.ts';

/** How long a read waits for this node to catch up. After that, the client should try another node. */
const WAIT_MS = 200;

interface WaitingRead {
  readonly requester: Requester;
  readonly request: Request;
  readonly token: VersionVector;
  readonly startedMs: number;
}

export class Sessions {
  readonly #core: ReplicaCore;
  readonly #streams: Streams;
  /** Serves a read whose token this node has reached. */
  readonly #serve: (requester: Requester, request: Request) => void;
  #waiting: WaitingRead[] = [];
  /** Peers with an outstanding heartbeat request. */
  readonly #polled = new Set<number>();

  constructor(core: ReplicaCore, streams: Streams, serve: (requester: Requester, request: Request) => void) {
    this.#core = core;
    this.#streams = streams;
    this.#serve = serve;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  onRead(requester: Requester, request: Request): void {
    const { session: token } = request;
    if (token === null || this.#hasAllOf(token)) this.#serve(requester, request);
    else {
      this.#waiting.push({ requester, request, token, startedMs: this.#core.env.monotonic() });
      this.#requestHeartbeats(token);
    }
  }

  /** True if this node has every write that the token covers. */
  #hasAllOf(token: VersionVector): boolean {
    return token.every((seq, replicaId) => seq === 0 || seq <= this.#watermarkOf(replicaId));
  }

  /** The sequence number up to which this node has all of a member's writes. */
  #watermarkOf(replicaId: number): number {
    if (replicaId === this.#core.replicaId) return Number.POSITIVE_INFINITY;
    const source = this.#streams.inbound.find((each) => each.replicaId === replicaId);
    if (source !== undefined) return source.watermark;
    return replicaId < this.#core.ring.state.nextReplicaId ? Number.POSITIVE_INFINITY : 0;
  }

  /** Polls the peers that the token is ahead of. Their missing writes may be for other partitions. */
  #requestHeartbeats(token: VersionVector): void {
    for (const peer of this.#core.others) {
      const { replicaId, watermark } = this.#streams.inbound[peer]!;
      if ((token[replicaId] ?? 0) <= watermark || this.#polled.has(peer)) continue;
      this.#polled.add(peer);
      this.#core.send(peer, { kind: 'heartbeat-request' });
    }
  }

  onHeartbeat(from: number): void {
    this.#polled.delete(from);
  }

  flush(): void {
    if (this.#waiting.length > 0) this.#serveWaiting();
  }

  #serveWaiting(): void {
    const cutoffMs = this.#core.env.monotonic() - WAIT_MS;
    this.#waiting = this.#waiting.filter(({ requester, request, token, startedMs }) => {
      const isDue = this.#hasAllOf(token);
      if (isDue) this.#serve(requester, request);
      else if (startedMs <= cutoffMs) this.#core.fail(requester, request, 'unavailable');
      return !isDue && startedMs > cutoffMs;
    });
  }

  /** The owners may have changed, so fail all waiting reads. */
  onRingChanged(): void {
    for (const { requester, request } of this.#waiting) this.#core.fail(requester, request, 'unavailable');
    this.#waiting = [];
    this.#polled.clear();
  }
}

/** A replica never overestimates how fresh it is, and a bounded read returns only what a majority has. */
import type { NodeId } from '../../../src/index.ts';
import type { PeerItem } from '../eventual/messages.ts';
import type { Reply, Request } from '../requests.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** Many heartbeats. */
const IDLE_AGE_MS_MAX = 1000;

export class StalenessCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** By peer, the local time of the last heartbeat whose writes the replica had. It knows nothing later. */
  readonly #caughtUpMs: number[];
  /** The peer whose heartbeat the current turn handles, and the latest write that it reported. */
  #heartbeat: { readonly from: number; readonly latest: number } | null = null;
  /** By client, its bounded read that the replica coordinates. */
  readonly #pending = new Map<NodeId, Request>();

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
    this.#caughtUpMs = replica.cluster.nodes.map(() => Number.NEGATIVE_INFINITY);
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'heartbeat')
      this.#heartbeat = { from, latest: Math.min(item.latest, this.#heartbeat?.latest ?? item.latest) };
  }

  onRingChanged(): void {
    if (!this.#replica.isPeerTurn) this.#caughtUpMs.fill(Number.NEGATIVE_INFINITY);
    this.#pending.clear();
  }

  onRequest(client: NodeId, request: Request): void {
    const { core, ring } = this.#replica;
    if (request.f !== 'get' || request.staleMs === null || request.session !== null) return;
    if (ring.coordinatorsOf(core.store.partitionOf(request.key)).includes(core.self))
      this.#pending.set(client, request);
  }

  onReply(client: NodeId, { id, status, state }: Reply): void {
    const request = this.#pending.get(client);
    if (request?.id !== id) return;
    this.#pending.delete(client);
    const { core, ring, truth } = this.#replica;
    // After a ring change, a majority of the former owners may have the state.
    if (status !== 'ok' || ring.epoch > 1) return;
    const { key } = request;
    const owners = ring.ownersOf(core.store.partitionOf(key));
    if (2 * owners.filter((owner) => truth.hasStored(owner, key, state.seen)).length <= owners.length)
      this.#fail(
        `answered a bounded-staleness read of ${this.#replica.keyText(key, state.seen)}, ` +
          'which no majority of its replicas has on disk',
      );
  }

  afterTurn(): void {
    if (this.#heartbeat === null) return;
    const { parts, nowMs, core } = this.#replica;
    const { from, latest } = this.#heartbeat;
    if (parts.streams.inbound[from]!.watermark >= latest) this.#caughtUpMs[from] = nowMs;
    this.#heartbeat = null;
    for (const peer of core.others) this.#checkFreshness(peer);
  }

  #checkFreshness(peer: number): void {
    const excessMs = this.#replica.parts.staleness.freshMs(peer) - this.#caughtUpMs[peer]!;
    // The tolerance is for rounding.
    if (excessMs > 1)
      this.#fail(
        `underestimates its staleness: it takes its copy of ${this.#replica.nameOf(peer)}'s ` +
          `writes to be fresher than that node's heartbeats prove`,
      );
  }

  eventually(): void {
    const { core, ring, parts, nowMs } = this.#replica;
    if (ring.memberAt(core.self) === undefined) return;
    for (const { node } of ring.state.members)
      if (node !== core.self && nowMs - parts.staleness.freshMs(node) > IDLE_AGE_MS_MAX)
        this.#fail(
          `takes its copy of ${this.#replica.nameOf(node)}'s writes to be over ` +
            `${IDLE_AGE_MS_MAX} ms stale, although heartbeats should keep it fresh`,
        );
  }

  #fail(what: string): void {
    this.#replica.fail('bounded-staleness', what);
  }
}

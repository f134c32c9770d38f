/** Every request that a replica coordinates gets a reply, and a successful one is true of a quorum. */
import type { NodeId } from '../../../src/index.ts';
import { listed, missingUpdate, versionText } from '../../shared/invariants/wording.ts';
import { covers, joined, type VersionVector } from '../../shared/version-vector.ts';
import { MAJORITY } from '../eventual/quorum.ts';
import type { OwnerGroup } from '../eventual/ring.ts';
import type { Reply, Request } from '../requests.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

interface OpenRequest {
  readonly request: Request;
  readonly epoch: number;
  readonly groups: readonly OwnerGroup[];
  /** The key's version vector when the request arrived. */
  readonly seen: VersionVector;
}

export class QuorumsCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** By client and id. */
  readonly #open = new Map<NodeId, Map<number, OpenRequest>>();
  readonly #lastWriteIds = new Map<NodeId, number>();

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  onRequest(client: NodeId, request: Request): void {
    const replica = this.#replica;
    const { core, ring, isRingChanging } = replica;
    const partition = core.store.partitionOf(request.key);
    if (!isRingChanging && !ring.coordinatorsOf(partition).includes(core.self)) return;
    if (request.f !== 'get') {
      // A duplicate of a write gets no reply.
      if (request.id <= (this.#lastWriteIds.get(client) ?? 0)) return;
      this.#lastWriteIds.set(client, request.id);
    }
    const byId = this.#open.get(client) ?? new Map<number, OpenRequest>();
    if (isRingChanging || byId.has(request.id)) return;
    const seen = replica.seenOf(request.key);
    byId.set(request.id, { request, epoch: ring.epoch, groups: ring.groupsOf(partition), seen });
    this.#open.set(client, byId);
  }

  onReply(client: NodeId, { id, status, state: { seen } }: Reply): void {
    const open = this.#open.get(client)?.get(id);
    if (open === undefined) return;
    this.#open.get(client)!.delete(id);
    if (status !== 'ok') return;
    const replica = this.#replica;
    const { f, key, session } = open.request;
    if (!this.#isOnQuorum(open, seen)) replica.fail('quorums', this.#shortfallText(open, seen));
    if (f !== 'get') return;
    if (!covers(joined(seen, replica.truth.purged(key)), open.seen) && !replica.isPeerTurn)
      replica.fail(
        'quorums',
        `returned key ${key} without ` +
          `${missingUpdate(joined(seen, replica.truth.purged(key)), open.seen, replica.writerName)}, ` +
          'although it had that update when the read arrived',
      );
    if (session !== null && open.epoch === replica.ring.epoch && !this.#hasCaughtUp(session))
      replica.fail(
        'session-tokens',
        `served client ${client}'s read of key ${key} before it had received all updates ` +
          `in the client's session token, ${versionText(session, replica.writerName)}`,
      );
  }

  /** The definition of R and W, applied to what the disks really hold. */
  #isOnQuorum({ request: { f, key, replicas }, groups }: OpenRequest, seen: VersionVector): boolean {
    const { truth, core } = this.#replica;
    const has = (node: number) => truth.hasStored(node, key, seen);
    const isFallback = (node: number) => !groups.some((group) => group.includes(node)) && has(node);
    const isSloppy = f !== 'get' && core.settings.quorums === 'sloppy';
    const fallbacks = isSloppy ? core.others.filter(isFallback).length : 0;
    const isQuorumOf = (group: OwnerGroup) => {
      const count = group.filter(has).length + fallbacks;
      return replicas === MAJORITY ? 2 * count > group.length : count >= Math.min(replicas, group.length);
    };
    return has(core.self) && (replicas === 1 || groups.every(isQuorumOf));
  }

  #shortfallText({ request: { f, key, replicas }, groups }: OpenRequest, seen: VersionVector): string {
    const replica = this.#replica;
    const has = (node: number) => replica.truth.hasStored(node, key, seen);
    const deed = `${f === 'get' ? 'answered a read of' : 'acknowledged a write of'} ${replica.keyText(key, seen)}`;
    if (!has(replica.core.self)) return `${deed} before it had synced that version to its own disk`;
    const owners = [...new Set(groups.flat())];
    const holders = owners.filter(has).map((node) => replica.nameOf(node));
    const quorum = replicas === MAJORITY ? 'a majority' : `${f === 'get' ? 'R' : 'W'} = ${replicas}`;
    const ofWhom = groups.length > 1 ? ' of both the old and the new ones' : '';
    const names = listed(holders, 'none');
    return `${deed}, which only ${names} of its ${owners.length} replicas had on disk, but the quorum is ${quorum}${ofWhom}`;
  }

  /** `WatermarksCheck` verifies the watermarks themselves. */
  #hasCaughtUp(token: VersionVector): boolean {
    const { core, parts, ring } = this.#replica;
    return (
      token.every((seq, id) => seq === 0 || id < ring.state.nextReplicaId) &&
      core.others.every((peer) => {
        const { replicaId, watermark } = parts.streams.inbound[peer]!;
        return (token[replicaId] ?? 0) <= watermark;
      })
    );
  }

  /** Clients retry on other nodes, so they do not notice a missing reply. */
  eventually(): void {
    for (const [client, byId] of this.#open)
      for (const { request } of byId.values())
        this.#replica.fail(
          'requests',
          `has not replied to client ${client}'s ${request.f} of key ${request.key}`,
        );
  }
}

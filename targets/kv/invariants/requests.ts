/**
 * A replica replies to each request as soon as the level allows and no sooner, and fails one only for a
 * reason. Clients retry on other nodes, so they notice neither a missing reply nor a needless failure.
 */
import type { NodeId } from '../../../src/index.ts';
import { covers, joined, type VersionVector } from '../../shared/version-vector.ts';
import type { PeerItem, ReplicaRead } from '../eventual/messages.ts';
import { MAJORITY } from '../eventual/quorum.ts';
import type { OwnerGroup } from '../eventual/ring.ts';
import { WAIT_MS } from '../eventual/sessions.ts';
import { fallbacksIn } from '../eventual/sloppy-quorum.ts';
import type { Reply, Request } from '../requests.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** A request that the replica has not replied to. */
interface OpenRequest {
  readonly client: NodeId;
  readonly request: Request;
  /** R or W. A bounded read may be raised to a majority. */
  replicas: number;
  readonly receivedMs: number;
  readonly epoch: number;
  readonly groups: readonly OwnerGroup[];
  /** The key's version vector when the request arrived. */
  readonly seen: VersionVector;
  /** The failure that is required or allowed by now, if any. */
  failure: Reply['status'] | null;
  /** For a write. */
  fallbacks: readonly number[];
  seq: number;
  /** The journal position at which the write is durable here, or the reply is due. */
  position: number;
  /** For a quorum read: what each owner is known to have, and the result once a quorum has responded. */
  responses: Map<number, VersionVector> | null;
  result: VersionVector | null;
  isAnswered: boolean;
}

function isQuorum({ groups, replicas }: OpenRequest, has: (node: number) => boolean, fallbacks = 0): boolean {
  return (replicas === 1 ? groups.slice(0, 1) : groups).every((group) => {
    const count = group.filter(has).length + fallbacks;
    return replicas === MAJORITY ? 2 * count > group.length : count >= Math.min(replicas, group.length);
  });
}

export class RequestsCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  /** By client and id. */
  readonly #open = new Map<NodeId, Map<number, OpenRequest>>();
  readonly #lastWriteIds = new Map<NodeId, number>();
  /** The requests of the current turn. */
  readonly #arrived: OpenRequest[] = [];
  /** Requests that wait for nothing but the local disk; oldest first. */
  readonly #due: OpenRequest[] = [];
  #sessionReads: OpenRequest[] = [];
  #quorumWrites: OpenRequest[] = [];
  /** By the id of their replica reads. */
  readonly #quorumReads = new Map<number, OpenRequest>();
  /** The peers from which a heartbeat has been requested. */
  readonly #polled = new Set<number>();

  constructor(replica: ObservedReplica) {
    this.#replica = replica;
  }

  onRequest(client: NodeId, request: Request, isForwarded: boolean): void {
    const replica = this.#replica;
    const { core, ring } = replica;
    const partition = core.store.partitionOf(request.key);
    const coordinators = ring.coordinatorsOf(partition);
    const isCoordinator = coordinators.includes(core.self);
    const isWrite = request.f !== 'get';
    if (isWrite && (isCoordinator || replica.isRingChanging) && this.#isDuplicate(client, request)) return;
    if (replica.isRingChanging || this.#open.get(client)?.has(request.id)) return;
    if (!isCoordinator && !isForwarded && coordinators.some((node) => replica.isReachable(node))) {
      this.#expectForward(client, request, coordinators);
      return;
    }
    const open: OpenRequest = {
      client,
      request,
      receivedMs: replica.nowMs,
      epoch: ring.epoch,
      groups: ring.groupsOf(partition),

      seen: replica.seenOf(request.key),
      failure: null,
      fallbacks: [],
      seq: 0,
      position: Number.POSITIVE_INFINITY,
      replicas: request.replicas,
      responses: null,
      result: null,
      isAnswered: false,
    };
    this.#open.set(client, (this.#open.get(client) ?? new Map()).set(request.id, open));
    this.#arrived.push(open);
    if (!isCoordinator || (isWrite && !this.#isWritable(open, partition))) open.failure = 'unavailable';
    else if (!isWrite && request.session !== null && !replica.isPeerTurn) this.#expectPolls(request.session);
  }

  #isDuplicate(client: NodeId, { id }: Request): boolean {
    if (id <= (this.#lastWriteIds.get(client) ?? 0)) return true;
    this.#lastWriteIds.set(client, id);
    return false;
  }

  #expectForward(client: NodeId, { id }: Request, coordinators: OwnerGroup): void {
    const replica = this.#replica;
    const isForward = (sent: PeerItem) =>
      sent.kind === 'forward' && sent.client === client && sent.request.id === id;
    replica.expect(
      coordinators.find((node) => replica.isReachable(node))!,
      `the request ${id} of ${client}`,
      isForward,
    );
  }

  #isWritable(open: OpenRequest, partition: number): boolean {
    const replica = this.#replica;
    const { ring, core } = replica;
    const isReachable = (node: number) => replica.isReachable(node);
    const owners = ring.ownersOf(partition);
    // The replica's own failure detector has not seen the current message yet.
    if (core.settings.quorums === 'sloppy') open.fallbacks = fallbacksIn(ring, partition, isReachable);
    const spare = ring.state.members
      .map(({ node }) => node)
      .filter((node) => !owners.includes(node) && isReachable(node));
    const missing =
      core.settings.quorums === 'sloppy' ? owners.length - owners.filter(isReachable).length : 0;
    const count = Math.min(missing, spare.length);
    if (
      open.fallbacks.length !== count ||
      spare.filter((node) => open.fallbacks.includes(node)).length !== count
    )
      replica.fail(
        'quorums',
        `chose the fallbacks [${open.fallbacks}] among [${spare}] for ${missing} unreachable owners`,
      );
    return isQuorum(open, isReachable, count);
  }

  /** The peers whose writes a session depends on, and that the replica has not caught up with. */
  #laggingBehind(token: VersionVector): number[] {
    const { core, parts } = this.#replica;
    return core.others.filter((peer) => {
      const { replicaId, watermark } = parts.streams.inbound[peer]!;
      return replicaId >= 0 && (token[replicaId] ?? 0) > watermark;
    });
  }

  #hasCaughtUp(token: VersionVector): boolean {
    const { nextReplicaId } = this.#replica.ring.state;
    return (
      token.every((seq, id) => seq === 0 || id < nextReplicaId) && this.#laggingBehind(token).length === 0
    );
  }

  #expectPolls(token: VersionVector): void {
    for (const peer of this.#laggingBehind(token))
      if (!this.#polled.has(peer))
        this.#replica.expect(peer, 'a request for a heartbeat', ({ kind }) => kind === 'heartbeat-request');
  }

  onItem(from: number, item: PeerItem): void {
    if (item.kind === 'heartbeat') this.#polled.delete(from);
    if (item.kind !== 'read-reply' && item.kind !== 'read-repair-ack') return;
    const open = this.#quorumReads.get(item.id);
    if (open === undefined || this.#replica.isRingChanging || this.#isExpired(open, REQUEST_TIMEOUT_MS - 1))
      return;
    const responses = open.responses!;
    if (item.kind === 'read-reply') {
      responses.set(from, item.state.seen);
      if (open.result !== null || !isQuorum(open, (node) => responses.has(node))) return;
      open.result = [...responses.values()].reduce(joined);
    } else if (open.result === null) return;
    else responses.set(from, open.result);
    const has = (node: number) =>
      node === this.#replica.core.self || (responses.has(node) && covers(responses.get(node)!, open.result!));
    if (isQuorum(open, has)) {
      this.#quorumReads.delete(item.id);
      this.#due.push(open);
    } else if (item.kind === 'read-reply')
      for (const owner of responses.keys())
        if (!has(owner))
          this.#replica.expect(
            owner,
            `a repair of ${open.request.key}`,
            (sent) => sent.kind === 'read-repair' && sent.id === item.id,
          );
  }

  onSendItem(to: number, item: PeerItem): void {
    if (item.kind === 'read' && !this.#quorumReads.has(item.id)) this.#onQuorumRead(item);
    else if (item.kind === 'heartbeat-request') {
      if (this.#polled.has(to))
        this.#replica.fail('requests', `requested a second heartbeat from ${this.#replica.nameOf(to)}`);
      this.#polled.add(to);
    }
  }

  #onQuorumRead({ id, key, seen }: ReplicaRead): void {
    const candidates = this.#arrived.filter(
      ({ request, responses }) => request.f === 'get' && request.key === key && responses === null,
    );
    // Of several reads of one key, some may be local.
    if (candidates.length !== 1 || candidates[0]!.epoch !== this.#replica.ring.epoch) return;
    const open = candidates[0]!;
    if (open.request.replicas === 1 && open.request.staleMs === null && !this.#replica.isPeerTurn)
      this.#replica.fail('quorums', `read ${key} from a quorum, although R is 1`);
    if (open.replicas === 1) open.replicas = MAJORITY;
    open.responses = new Map([[this.#replica.core.self, seen]]);
    this.#quorumReads.set(id, open);
  }

  onRingChanged(): void {
    this.#polled.clear();
    this.#quorumReads.clear();
    for (const byId of this.#open.values())
      for (const open of byId.values()) if (!this.#due.includes(open)) this.#due.push(open);
    for (const open of this.#due) open.position = Number.POSITIVE_INFINITY;
    this.#sessionReads = [];
    this.#quorumWrites = [];
  }

  onReply(client: NodeId, reply: Reply): void {
    const byId = this.#open.get(client);
    const open = byId?.get(reply.id);
    if (open === undefined) return;
    byId!.delete(reply.id);
    open.isAnswered = true;
    const { f, key } = open.request;
    if (reply.status === 'ok' && open.failure === null) this.#checkSuccess(open, reply);
    else if (reply.status !== (open.failure ?? this.#failureOf(open)))
      this.#replica.fail('requests', `replied "${reply.status}" to a ${f} of ${key} without a reason`);
  }

  /** How a request that was accepted may fail by now. */
  #failureOf(open: OpenRequest): Reply['status'] | null {
    const { f, replicas, session } = open.request;
    const timeoutMs = f === 'get' && session !== null ? WAIT_MS : REQUEST_TIMEOUT_MS;
    if (open.epoch === this.#replica.ring.epoch && !this.#isExpired(open, timeoutMs - 1)) return null;
    if (f === 'get') return 'unavailable';
    return replicas === 1 ? null : 'unknown';
  }

  #isExpired({ receivedMs }: OpenRequest, timeoutMs: number): boolean {
    return this.#replica.nowMs - receivedMs > timeoutMs;
  }

  #checkSuccess(open: OpenRequest, { state: { seen } }: Reply): void {
    const replica = this.#replica;
    const { truth, ring, core } = replica;
    const { f, key, session } = open.request;
    const has = (node: number) => truth.hasStored(node, key, seen);
    if (!isQuorum(open, has, open.fallbacks.filter(has).length) || !has(core.self))
      replica.fail('quorums', `completed a ${f} of ${key} at [${seen}] before it was durable on a quorum`);
    if (f !== 'get') return;
    if (!covers(joined(seen, truth.purged(key)), open.seen) && !replica.isPeerTurn)
      replica.fail('quorums', `returned ${key} at [${seen}], although it had [${open.seen}]`);
    if (session !== null && open.epoch === ring.epoch && !this.#hasCaughtUp(session))
      replica.fail('session-tokens', `served the token [${session}] before it had caught up`);
  }

  afterTurn(): void {
    const { journal } = this.#replica.core;
    if (this.#arrived.length > 0) for (const open of this.#arrived.splice(0)) this.#classify(open);
    if (this.#sessionReads.length > 0)
      this.#sessionReads = this.#sessionReads.filter((open) => this.#isWaiting(open));
    this.#checkOldestWrite();
    const due = this.#due;
    for (let i = due.length - 1; i >= 0 && due[i]!.position > journal.position; i--)
      due[i]!.position = journal.position;
    while (due.length > 0 && (due[0]!.isAnswered || due[0]!.position <= journal.durable))
      this.#requireAnswered(due.shift()!);
  }

  #classify(open: OpenRequest): void {
    const { core, ring } = this.#replica;
    const { f, key, replicas, session, staleMs } = open.request;
    if (open.isAnswered || open.epoch !== ring.epoch) return;
    if (open.failure !== null) this.#due.push(open);
    else if (f !== 'get' && replicas !== 1) {
      open.seq = this.#replica.seenOf(key)[core.replicaId] ?? 0;
      open.position = core.journal.position;
      this.#quorumWrites.push(open);
    } else if (replicas !== 1 || (f === 'get' && staleMs !== null)) return;
    else if (f === 'get' && session !== null) this.#sessionReads.push(open);
    else this.#due.push(open);
  }

  #isWaiting(open: OpenRequest): boolean {
    if (open.isAnswered) return false;
    if (!this.#hasCaughtUp(open.request.session!) && !this.#isExpired(open, WAIT_MS + 1)) return true;
    this.#due.push(open);
    return false;
  }

  /** Later writes may queue behind it. */
  #checkOldestWrite(): void {
    const writes = this.#quorumWrites;
    while (writes[0]?.isAnswered) writes.shift();
    const open = writes[0];
    if (open === undefined) return;
    const { core, parts } = this.#replica;
    const has = (node: number) => {
      const { start, acked } = parts.streams.outbound[node]!;
      return node === core.self
        ? open.position <= core.journal.durable
        : start < open.seq && open.seq <= acked;
    };
    if (
      isQuorum(open, has, open.fallbacks.filter(has).length) ||
      this.#isExpired(open, REQUEST_TIMEOUT_MS + 1)
    )
      this.#requireAnswered(open);
  }

  eventually(): void {
    for (const byId of this.#open.values()) for (const open of byId.values()) this.#requireAnswered(open);
  }

  #requireAnswered({ isAnswered, client, request }: OpenRequest): void {
    if (!isAnswered)
      this.#replica.fail('requests', `did not reply to the ${request.f} of ${request.key} by ${client}`);
  }
}

/** Clients send a request to its key's owner or a replica, and fail over in the order of the ring. */
import {
  hash3,
  hashString,
  type InvariantMonitor,
  type NodeId,
  type ObservedCluster,
  type RunningNode,
} from '../../../src/index.ts';
import { checkOf } from '../../shared/invariants/calls.ts';
import type { Message } from '../messages.ts';
import { isRead } from '../requests.ts';
import { digestOf, EXCESS_RATIO, SLOTS, slotOf, VNODES } from '../ring/ring.ts';
import { rolesOf, settingsOf } from '../settings.ts';
import { repliesIn, requestsIn, type SeenRequest } from './wire.ts';

/** By chance, this many replicated reads in a row all go to the owner once in 2 ** 40 times. */
const OWNER_READS_MAX = 40;

/** For each slot, the failover order: the members, then the other caches. */
function ringOf(members: readonly NodeId[], caches: readonly NodeId[]): readonly (readonly NodeId[])[] {
  const positions = members.map((id) =>
    Array.from({ length: VNODES }, (_, i) => hash3(hashString(id), i, 0)),
  );
  const loads = members.map(() => 0);
  return Array.from({ length: SLOTS }, (_, slot) => {
    const start = hash3(slot, SLOTS, 1);
    const distances = positions.map((all) =>
      all.reduce((min, at) => Math.min(min, (at - start) >>> 0), 0xffff_ffff),
    );
    const clockwise = [...members.keys()].sort((a, b) => distances[a]! - distances[b]!);
    const owner = clockwise.find((i) => loads[i]! < ((1 + EXCESS_RATIO) * SLOTS) / members.length);
    if (owner === undefined) return caches;
    loads[owner]!++;
    return [...new Set([...[owner, ...clockwise].map((i) => members[i]!), ...caches])];
  });
}

interface Attempt extends Pick<SeenRequest, 'id' | 'f' | 'key'> {
  readonly ring: number;
  /** The receiver's place in the failover order. */
  readonly rank: number;
}

export class Routing implements InvariantMonitor<unknown, Message> {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #caches: readonly NodeId[];
  /** The membership views that clients can have, by digest. */
  readonly #views = new Map<number, readonly NodeId[]>();
  readonly #rings = new Map<number, readonly (readonly NodeId[])[]>();
  readonly #last = new Map<NodeId, Attempt>();
  /** The highest replica count reported to each client, and its last hint. */
  readonly #replicas = new Map<NodeId, number>();
  readonly #hints = new Map<string, number>();
  #ownerReads = 0;

  constructor(cluster: ObservedCluster<unknown>) {
    this.#cluster = cluster;
    const nodes = cluster.nodes.map(({ id }) => id);
    const isValid = settingsOf(cluster).stores < nodes.length;
    const caches = isValid ? rolesOf({ settings: cluster.settings, nodes }).caches : [];
    this.#caches = this.#addView(caches);
  }

  #addView(members: readonly number[]): readonly NodeId[] {
    const view = members.map((node) => this.#cluster.nodes[node]!.id);
    this.#views.set(digestOf(members), view);
    return view;
  }

  onSend(_: RunningNode<unknown>, to: NodeId, message: Message): void {
    if (message.kind === 'members') this.#addView(message.alive);
    if (message.kind !== 'replies') return;
    for (const { id, replicas } of repliesIn(message.body)) {
      if (replicas === 1) continue;
      this.#replicas.set(to, Math.max(replicas, this.#replicas.get(to) ?? 1));
      const last = this.#last.get(to);
      if (last?.id === id) this.#hints.set(`${to} ${last.key}`, this.#cluster.timeMs);
    }
  }

  onMessage({ id }: RunningNode<unknown>, client: NodeId, message: Message): void {
    if (message.kind !== 'requests') return;
    const check = checkOf(this.#cluster, 'routing', id);
    const members = this.#views.get(message.ring);
    check(members !== undefined, 'a client has a view that no cache sent');
    const [request] = requestsIn(message.body);
    if (members === undefined || request === undefined) return;
    if (!this.#rings.has(message.ring)) this.#rings.set(message.ring, ringOf(members, this.#caches));
    const order = this.#rings.get(message.ring)![slotOf(request.key)]!;
    const rank = order.indexOf(id);
    const last = this.#last.get(client);
    this.#last.set(client, { id: request.id, f: request.f, key: request.key, ring: message.ring, rank });
    if (last?.id !== request.id - 1) return;
    const configured = isRead(request.f) ? settingsOf(this.#cluster).replicas : 1;
    const replicas = isRead(request.f) ? Math.max(configured, this.#replicas.get(client) ?? 1) : 1;
    if (last.key === request.key && last.f === request.f) {
      const isNext = rank === 0 || rank === (last.rank + 1) % order.length;
      check(isNext || replicas > 1 || last.ring !== message.ring, `${client} failed over out of order`);
      return;
    }
    check(rank < replicas, () => `${client} first asked ${id}, but the order for its key is ${order}`);
    if (!isRead(request.f) || replicas === 1) return;
    const hintMs = this.#hints.get(`${client} ${request.key}`) ?? Number.NEGATIVE_INFINITY;
    const isHot = this.#cluster.isFaultFree && this.#cluster.timeMs - hintMs < 1000;
    if (members.length < 2 || (configured === 1 && !isHot)) return;
    this.#ownerReads = rank === 0 ? this.#ownerReads + 1 : 0;
    check(this.#ownerReads < OWNER_READS_MAX, 'reads of replicated keys all go to their owners');
  }
}

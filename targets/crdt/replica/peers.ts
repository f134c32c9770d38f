/**
 * The other nodes as this one sees them: their regions, what their heartbeats reported, and the items queued
 * for them. Nodes are identified by their index in `env.nodes`.
 */
import { assert, type Env } from '../../../src/index.ts';
import { Outbox } from '../../shared/outbox.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import type { Message, PeerItem } from '../messages.ts';
import { Regions } from '../regions.ts';
import { FAILURE_TIMEOUT_MS, settingsOf } from '../settings.ts';
import { isMember } from './members.ts';
import type { ReplicaState } from './state.ts';

export class Peers {
  readonly regions: Regions;
  /** All other nodes, whether or not they are members. */
  readonly all: readonly number[];
  /** How long to wait for the reply to a request, which may cross regions twice. */
  readonly timeoutMs: number;
  readonly #env: Env<Message>;
  readonly #state: ReplicaState;
  readonly #outbox: Outbox<PeerItem>;
  /** By node: the version vector in its last heartbeat, and when that arrived. */
  readonly #reported: VersionVector[];
  readonly #heartbeatMs: number[];

  constructor(env: Env<Message>, state: ReplicaState) {
    const { nodes, peers } = env;
    const { regions, wanMs } = settingsOf(env);
    this.#env = env;
    this.#state = state;
    this.regions = new Regions(nodes.length, regions);
    this.all = peers.map((peer) => nodes.indexOf(peer));
    this.timeoutMs = FAILURE_TIMEOUT_MS + 2 * wanMs;
    this.#outbox = new Outbox((to, items) => env.send(to, { kind: 'peer', items }));
    this.#reported = nodes.map(() => []);
    this.#heartbeatMs = nodes.map(() => Number.NEGATIVE_INFINITY);
  }

  /** The other current members. */
  get members(): readonly number[] {
    return this.all.filter((node) => isMember(this.#state.members, node));
  }

  onHeartbeat(from: number, seen: VersionVector): void {
    this.#heartbeatMs[from] = this.#env.monotonic();
    this.#reported[from] = seen;
  }

  /** The last sequence number of `origin` that `peer` has reported as durable. */
  reported(peer: number, origin: number): number {
    return this.#reported[peer]![origin] ?? 0;
  }

  /** The last sequence number of `origin` that all other members have; infinite if there are none. */
  reportedByAll(origin: number): number {
    return Math.min(...this.members.map((peer) => this.reported(peer, origin)));
  }

  /** The number of updates that some peer has reported and this node lacks. */
  get missingUpdates(): number {
    const missing = (seq: number, origin: number) =>
      Math.max(0, ...this.all.map((peer) => this.reported(peer, origin) - seq));
    return this.#state.seen.reduce((sum, seq, origin) => sum + missing(seq, origin), 0);
  }

  /** The relay of a region: its first node that appears to be alive. */
  relayOf(region: number): number {
    const nodes = this.regions.members[region]!;
    return nodes.find((node) => node === this.#state.me || this.#isAlive(node)) ?? nodes[0]!;
  }

  /** Whether other regions are likely to use this node as their relay. */
  get isRelay(): boolean {
    const { me } = this.#state;
    return this.relayOf(this.regions.of(me)) === me;
  }

  #isAlive(node: number): boolean {
    return this.#env.monotonic() - this.#heartbeatMs[node]! <= FAILURE_TIMEOUT_MS;
  }

  /** Sends the item at the end of the turn. It must reveal no local state. */
  send(to: number, item: PeerItem): void {
    this.#enqueue(to, item, 0);
  }

  /** Sends the item once everything journaled so far is durable. */
  sendDurable(to: number, item: PeerItem): void {
    this.#enqueue(to, item, this.#state.journaled);
  }

  #enqueue(to: number, item: PeerItem, position: number): void {
    assert(to !== this.#state.me, 'a replica must not send to itself');
    this.#outbox.add(this.#env.nodes[to]!, item, position);
  }

  flush(): void {
    this.#outbox.flush(this.#state.durable);
  }
}

/** What every component of a replica works with. */
export interface ReplicaContext {
  readonly env: Env<Message>;
  readonly state: ReplicaState;
  readonly peers: Peers;
}

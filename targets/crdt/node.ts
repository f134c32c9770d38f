/** The node program: the components of a replica, and the dispatch of messages and heartbeats to them. */

import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import type { Backlog } from '../shared/drained.ts';
import type { Heartbeat, Message, PeerItem } from './messages.ts';
import { AntiEntropy } from './replica/anti-entropy.ts';
import { Broadcast } from './replica/broadcast.ts';
import { Membership } from './replica/membership.ts';
import { Peers, type ReplicaContext } from './replica/peers.ts';
import { RequestHandler } from './replica/request-handler.ts';
import { ReplicaState } from './replica/state.ts';
import { TombstoneGc } from './replica/tombstone-gc.ts';
import { HEARTBEAT_MS } from './settings.ts';

/** The classes of the components that planted bugs replace. */
const PARTS = { ReplicaState, Broadcast, TombstoneGc, RequestHandler } as const;

/** The components that invariants read. */
export interface ReplicaParts extends ReplicaContext {
  readonly broadcast: Broadcast;
  readonly membership: Membership;
}

export class CrdtNode implements NodeProgram<Message> {
  /** For invariants. */
  readonly parts: ReplicaParts;
  readonly #env: Env<Message>;
  readonly #state: ReplicaState;
  readonly #peers: Peers;
  readonly #broadcast: Broadcast;
  readonly #antiEntropy: AntiEntropy;
  readonly #membership: Membership;
  readonly #tombstoneGc: TombstoneGc;
  readonly #requests: RequestHandler;

  constructor(env: Env<Message>, overrides: Partial<typeof PARTS> = {}) {
    const parts = { ...PARTS, ...overrides };
    this.#env = env;
    this.#state = new parts.ReplicaState(env, {
      onSealed: (batch) => this.#broadcast.onSealed(batch),
      onReplayed: (batch) => this.#broadcast.onReplayed(batch),
    });
    this.#peers = new Peers(env, this.#state);
    const context = { env, state: this.#state, peers: this.#peers };
    this.#broadcast = new parts.Broadcast(context);
    this.#antiEntropy = new AntiEntropy(context, () => this.#broadcast.onStateTransfer());
    this.#membership = new Membership(context);
    this.#tombstoneGc = new parts.TombstoneGc(context);
    this.#requests = new parts.RequestHandler(context, this.#membership);
    this.parts = { ...context, broadcast: this.#broadcast, membership: this.#membership };
  }

  onStart(): void {
    this.#state.recover(() => {
      this.#broadcast.onStateTransfer();
      this.#tick();
    });
  }

  readonly #tick = (): void => {
    if (!this.#state.isRunning) return;
    this.#tombstoneGc.tick(this.#membership.isServing);
    this.#membership.tick();
    this.#broadcast.tick();
    this.#sendHeartbeats();
    this.#antiEntropy.tick();
    this.#env.after(HEARTBEAT_MS, this.#tick);
  };

  #sendHeartbeats(): void {
    this.#state.seal();
    const { seen, members } = this.#state;
    const nowMs = Math.max(0, Math.floor(this.#env.now()));
    const heartbeat: Heartbeat = { kind: 'heartbeat', seen: seen.slice(), members, nowMs };
    for (const peer of this.#peers.all) this.#peers.sendDurable(peer, heartbeat);
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'requests') this.#requests.onRequests(from, message.items);
    else if (message.kind === 'membership-request') this.#membership.onRequest(from, message);
    else if (message.kind === 'peer' && this.#state.isRunning) {
      const peer = this.#env.nodes.indexOf(from);
      if (peer >= 0) for (const item of message.items) this.#onPeerItem(peer, item);
    }
  }

  #onPeerItem(from: number, item: PeerItem): void {
    switch (item.kind) {
      case 'batch':
        this.#broadcast.onBatch(from, item);
        return;
      case 'heartbeat':
        this.#peers.onHeartbeat(from, item.seen);
        this.#state.clock.recordPeerTime(from, item.nowMs);
        this.#membership.onHeartbeat(from, item);
        this.#broadcast.onHeartbeat(from, item.seen);
        return;
      case 'pull':
        this.#broadcast.onPull(from, item);
        return;
      case 'truncated':
        this.#antiEntropy.onTruncated(from);
        return;
      case 'compare':
        this.#antiEntropy.onCompare(from, item);
        return;
      case 'part':
        this.#antiEntropy.onPart(from, item);
        return;
      case 'more':
        this.#antiEntropy.onMore(from, item);
        return;
    }
  }

  onTurnEnd(): void {
    this.#requests.serveWaiting();
    this.#state.endTurn();
    if (!this.#state.isRunning) return;
    this.#peers.flush();
    this.#requests.flush();
  }

  /** For invariants. */
  get state(): Readonly<ReplicaState> {
    return this.#state;
  }

  /** For invariants. */
  backlog(): Backlog {
    if (!this.#state.isRunning || !this.#membership.isMember) return {};
    return {
      'unfinished membership changes': this.#membership.isServing ? 0 : 1,
      'missing updates': this.#peers.missingUpdates,
      'buffered batches': this.#broadcast.bufferedCount,
      'retained bytes': this.#broadcast.backlogBytes,
      'early removals': this.#state.early.size,
      'waiting requests': this.#requests.waitingCount,
    };
  }

  role(): string {
    if (this.#membership.isServing) return this.#peers.isRelay ? 'relay' : 'replica';
    return this.#membership.isMember ? 'joining' : 'out';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { store, seen, me, early, clock, isRunning } = this.#state;
    return {
      running: isRunning,
      serving: this.#membership.isServing,
      objects: store.size,
      entries: store.entries,
      updates: seen[me]!,
      appliedUpdates: seen.reduce((sum, count) => sum + count, 0),
      missingUpdates: this.#peers.missingUpdates,
      historyBytes: this.#broadcast.backlogBytes,
      tombstones: store.tombstones.size + early.size,
      clockTooFarAheadMs: clock.tooFarAheadMs,
    };
  }
}

/** The readiness probe, on what a node reports. */
export function isReady({ serving }: Readonly<Record<string, unknown>>): boolean {
  return serving === true;
}

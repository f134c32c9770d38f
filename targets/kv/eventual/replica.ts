/**
 * A node's replica of the eventually consistent store: its components, request routing, and the dispatch of
 * messages and events. The node calls `endTurn` at the end of each event-loop turn, which batches the
 * messages and the fsync of that turn.
 */

import { assert, type Env, type NodeId, type Reader } from '../../../src/index.ts';
import type { Backlog } from '../../shared/drained.ts';
import type { Message } from '../messages.ts';
import type { Request } from '../requests.ts';
import { HEARTBEAT_MS } from '../settings.ts';
import { AntiEntropy } from './anti-entropy.ts';
import { BoundedStaleness } from './bounded-staleness.ts';
import { ReplicaCore, type Requester } from './core.ts';
import { RECORD } from './durable.ts';
import { Handoff } from './handoff.ts';
import type { Heartbeat, PeerItem } from './messages.ts';
import { Reads } from './reads.ts';
import type { Ring, RingState } from './ring.ts';
import type { RingStep } from './ring-machine.ts';
import { Sessions } from './sessions.ts';
import { Streams } from './streams.ts';
import { TombstoneGc } from './tombstone-gc.ts';
import { Writes } from './writes.ts';

/** Messages that are accepted whatever the sender's ring epoch. */
const EPOCH_INDEPENDENT: readonly PeerItem['kind'][] = ['ring-update', 'forward', 'forward-reply'];

/** The components that planted bugs replace. */
const COMPONENTS = { ReplicaCore, Streams, Writes, Reads, BoundedStaleness, AntiEntropy, Handoff } as const;
export type Components = typeof COMPONENTS;

/** The components that invariants read. */
export interface ReplicaParts {
  readonly core: ReplicaCore;
  readonly streams: Streams;
  readonly reads: Reads;
  readonly staleness: BoundedStaleness;
}

export class Replica {
  protected readonly core: ReplicaCore;
  protected readonly tombstoneGc: TombstoneGc;
  readonly #streams: Streams;
  readonly #writes: Writes;
  readonly #reads: Reads;
  readonly #staleness: BoundedStaleness;
  readonly #sessions: Sessions;
  readonly #antiEntropy: AntiEntropy;
  readonly #handoff: Handoff;
  readonly #parts: ReplicaParts;

  constructor(env: Env<Message>, overrides: Partial<Components> = {}) {
    const parts = { ...COMPONENTS, ...overrides };
    const core = new parts.ReplicaCore(env, {
      onRingChanged: (before, position) => this.#onRingChanged(before, position),
      onMerged: (record) => this.tombstoneGc.onMerged(record),
      recoverRecord: (kind, from, position) => this.#recoverRecord(kind, from, position),
      writeHeader: (to) => this.#streams.writeHeader(to),
      readHeader: (from) => this.#streams.readHeader(from),
    });
    const streams = new parts.Streams(core, () => this.tombstoneGc.accepted());
    this.core = core;
    this.tombstoneGc = new TombstoneGc(core, streams);
    this.#streams = streams;
    this.#writes = new parts.Writes(core, streams);
    this.#staleness = new parts.BoundedStaleness(core, streams);
    this.#reads = new parts.Reads(core, (read) => this.#staleness.onQuorumRead(read));
    this.#sessions = new Sessions(core, streams, (requester, request) =>
      this.#reads.onRead(requester, this.#staleness.withinBound(request)),
    );
    this.#antiEntropy = new parts.AntiEntropy(core, streams);
    this.#handoff = new parts.Handoff(core, streams, this.#antiEntropy);
    this.#parts = { core, streams, reads: this.#reads, staleness: this.#staleness };
  }

  // ---- events -----------------------------------------------------------------------------------

  start(): void {
    this.core.storage.recover(() => {
      this.#streams.onRecovered();
      this.#tick();
    });
  }

  #recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind === RECORD.batch) this.#streams.recoverBatch(from, position);
    else if (kind === RECORD.inSync) this.#streams.recoverInSync(from);
    else if (kind === RECORD.dropped) this.#handoff.recoverDrop(from, position);
    else {
      assert(kind === RECORD.purged, 'unknown kind of journal record');
      this.tombstoneGc.recoverPurge(from, position);
    }
  }

  readonly #tick = (): void => {
    if (!this.core.isRunning) return;
    this.onTick();
    this.core.env.after(HEARTBEAT_MS, this.#tick);
  };

  protected onTick(): void {
    this.tombstoneGc.onTick();
    this.#streams.onTick();
    this.#writes.onTick();
    this.#reads.onTick();
    this.#antiEntropy.onTick();
    this.#handoff.onTick();
  }

  #onRingChanged(before: Ring, position: number): void {
    this.#streams.onRingChanged(before);
    this.#writes.onRingChanged();
    this.#reads.onRingChanged();
    this.#staleness.onRingChanged();
    this.#sessions.onRingChanged();
    this.#antiEntropy.onRingChanged();
    this.tombstoneGc.onRingChanged();
    this.#handoff.onRingChanged(before, position);
  }

  endTurn(): void {
    this.#sessions.flush();
    this.#writes.flush();
    this.#streams.flush();
    this.core.flush();
  }

  // ---- requests and messages --------------------------------------------------------------------

  onRequests(client: NodeId, requests: readonly Request[]): void {
    if (!this.core.isRunning) return;
    const requester = { client, via: this.core.self };
    for (let i = 0, prefetchedTo = 0; i < requests.length; i++) {
      if (i >= prefetchedTo) prefetchedTo = this.core.readAhead.requests(requests, i);
      this.#onRequest(requester, requests[i]!);
    }
  }

  /** Only an owner of the key can coordinate a request. */
  #onRequest(requester: Requester, request: Request): void {
    const coordinators = this.core.ring.coordinatorsOf(this.core.store.partitionOf(request.key));
    if (!coordinators.includes(this.core.self)) this.#forward(requester, request, coordinators);
    else if (request.f === 'get') this.#sessions.onRead(requester, request);
    else this.#writes.onWrite(requester, request);
  }

  #forward(requester: Requester, request: Request, coordinators: readonly number[]): void {
    const coordinator = coordinators.find((each) => this.core.isAlive(each));
    if (coordinator === undefined || requester.via !== this.core.self) {
      this.core.fail(requester, request, 'unavailable');
    } else this.core.send(coordinator, { kind: 'forward', client: requester.client, request });
  }

  /** Only nodes with the same ring epoch count towards each other's quorums. */
  onPeerItems(from: NodeId, epoch: number, items: readonly PeerItem[]): void {
    const peer = this.core.env.nodes.indexOf(from);
    if (!this.core.isRunning || peer < 0) return;
    if (epoch === this.core.ring.epoch) this.core.recordContact(peer);
    else if (epoch < this.core.ring.epoch)
      this.core.send(peer, { kind: 'ring-update', ring: this.core.ring.state });
    for (const item of items)
      if (epoch === this.core.ring.epoch || EPOCH_INDEPENDENT.includes(item.kind)) this.#onItem(peer, item);
  }

  #onItem(from: number, item: PeerItem): void {
    switch (item.kind) {
      case 'batch':
        this.#streams.onBatch(from, item);
        return;
      case 'batch-ack':
        this.#streams.onBatchAck(from, item);
        return;
      case 'heartbeat':
        this.#onHeartbeat(from, item);
        return;
      case 'heartbeat-request':
        this.#streams.sendHeartbeat(from);
        return;
      case 'read':
        this.#reads.onReplicaRead(from, item);
        return;
      case 'read-reply':
        this.#reads.onReplicaReadReply(from, item);
        return;
      case 'read-repair':
        this.#reads.onReadRepair(from, item);
        return;
      case 'read-repair-ack':
        this.#reads.onReadRepairAck(from, item);
        return;
      case 'roots':
        this.#antiEntropy.onRoots(from, item);
        return;
      case 'leaves':
        this.#antiEntropy.onLeaves(from, item);
        return;
      case 'keys':
        this.#antiEntropy.onKeys(from, item);
        return;
      case 'fetch-keys':
        this.#antiEntropy.onFetchKeys(from, item);
        return;
      case 'repair-data':
        this.#antiEntropy.onRepairData(from, item);
        return;
      case 'repair-ack':
        this.#antiEntropy.onRepairAck(from, item);
        return;
      case 'gc-proposal':
        this.tombstoneGc.onGcProposal(from, item);
        return;
      case 'gc-vote':
        this.tombstoneGc.onGcVote(from, item);
        return;
      case 'ring-update':
        this.#onRingUpdate(item.ring);
        return;
      case 'forward':
        this.#onRequest({ client: item.client, via: from }, item.request);
        return;
      case 'forward-reply':
        this.core.reply({ client: item.client, via: this.core.self }, item.reply);
    }
  }

  /** A node's first ring must be the latest, which a peer cannot guarantee; see `ring-manager.ts`. */
  #onRingUpdate(state: RingState): void {
    if (this.core.ring.epoch > 0) this.adopt(state);
  }

  #onHeartbeat(from: number, heartbeat: Heartbeat): void {
    this.#sessions.onHeartbeat(from);
    this.#streams.onHeartbeat(from, heartbeat);
    this.#staleness.onHeartbeat(from, heartbeat);
    this.tombstoneGc.onHeartbeat(from, heartbeat);
  }

  // ---- membership -------------------------------------------------------------------------------

  /** Persists and applies a newer ring. */
  adopt(state: RingState): void {
    this.core.adopt(state);
  }

  /** The membership step that this node is ready to propose, if any. */
  nextStep(): RingStep | null {
    return this.#handoff.nextStep();
  }

  /** For invariants. Null while the replica is not running. */
  get parts(): ReplicaParts | null {
    return this.core.isRunning ? this.#parts : null;
  }

  /** For invariants. */
  backlog(): Backlog {
    if (!this.core.isRunning) return {};
    return {
      tombstones: this.core.store.tombstones.size,
      'unacknowledged bytes': this.#streams.outbound.reduce((sum, { unackedBytes }) => sum + unackedBytes, 0),
      'pending reads': this.#reads.pendingCount + this.#sessions.waitingCount,
      'pending writes': this.#writes.waitingCount,
    };
  }

  get ringState(): RingState {
    return this.core.ring.state;
  }

  // ---- status -----------------------------------------------------------------------------------

  role(): string {
    return this.core.isRunning ? 'replica' : 'starting';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { size: keys, bytes, tombstones } = this.core.store;
    return {
      keys,
      bytes,
      deleted: tombstones.size,
      latest: this.core.latestSeq,
      epoch: this.core.ring.epoch,
      laggingPeers: this.#streams.laggingPeers,
    };
  }
}

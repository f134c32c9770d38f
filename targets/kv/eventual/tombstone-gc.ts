/**
 * Tombstone garbage collection. A tombstone must be retained while an older value may still exist, on an
 * unreachable owner or in a delayed message. A grace period cannot rule that out, so nodes agree explicitly:
 *
 * 1. A node proposes a set of tombstones to all members. A member that has no state beyond them accepts, and
 *    reports that in its heartbeats. It vetoes if a value for one of the keys arrives later.
 * 2. Links are FIFO, so a member that has seen the acceptance of all others has received everything they sent
 *    before it. It then votes yes. When all members have voted yes, the proposer purges the tombstones.
 *
 * Each node purges independently. If a peer sends it a purged tombstone again, it collects it again.
 */
import { assert, Reader, Writer } from '../../../src/index.ts';
import { covers, type VersionVector } from '../../shared/version-vector.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ReplicaCore } from './core.ts';
import { RECORD } from './durable.ts';
import type { KeyState } from './key-state.ts';
import type { GcProposal, GcVote, Heartbeat } from './messages.ts';
import { eachRecord, type RecordView, writeRecord } from './records.ts';
import type { Streams } from './streams.ts';

/** Maximum tombstones per proposal. */
const KEYS_MAX = 256;

type Tombstone = readonly [key: string, state: KeyState];

/** A proposal made by this node. */
interface OwnProposal {
  readonly id: number;
  readonly startedMs: number;
  readonly tombstones: readonly Tombstone[];
  /** The members that have voted yes. */
  readonly agreed: Set<number>;
}

/** A proposal that this node has accepted. */
interface PeerProposal {
  readonly id: number;
  readonly keys: ReadonlySet<string>;
  hasVoted: boolean;
}

export class TombstoneGc {
  readonly #core: ReplicaCore;
  readonly #streams: Streams;
  /** For each node, its latest proposal that this node accepted. */
  readonly #accepted: number[];
  #own: OwnProposal | null = null;
  /** Keyed by proposer. */
  readonly #peerProposals = new Map<number, PeerProposal>();
  /** For each peer, the accepted proposals that its last heartbeat reported. */
  readonly #peerAcceptances = new Map<number, readonly number[]>();

  constructor(core: ReplicaCore, streams: Streams) {
    this.#core = core;
    this.#streams = streams;
    this.#accepted = core.env.nodes.map(() => 0);
  }

  // ---- own proposals ----------------------------------------------------------------------------

  onTick(): void {
    const nowMs = this.#core.env.monotonic();
    if (this.#own === null || nowMs - this.#own.startedMs > REQUEST_TIMEOUT_MS) this.#propose(nowMs);
  }

  #propose(startedMs: number): void {
    this.#own = null;
    const { members } = this.#core.ring.state;
    if (this.#core.store.tombstones.size === 0 || members.some(({ phase }) => phase !== 'member')) return;
    const tombstones = this.#collectable();
    if (tombstones.length === 0) return;
    const id = this.#core.nextId();
    this.#own = { id, startedMs, tombstones, agreed: new Set() };
    const writer = new Writer();
    for (const [key, state] of tombstones) writeRecord(key, state, writer);
    const records = writer.bytesCopy();
    for (const { node } of members)
      if (node !== this.#core.self) this.#core.sendWhenDurable(node, { kind: 'gc-proposal', id, records });
    if (members.length === 1) this.#complete(this.#own);
  }

  /** Tombstones for which none of this node's streams can still deliver an older write. */
  #collectable(): Tombstone[] {
    const tombstones: Tombstone[] = [];
    for (const [key, state] of this.#core.store.tombstones) {
      if (this.#isDelivered(state)) tombstones.push([key, state]);
      if (tombstones.length === KEYS_MAX) break;
    }
    return tombstones;
  }

  /** True if all of this node's writes to the key are acknowledged and will not be retransmitted. */
  #isDelivered({ seen }: KeyState): boolean {
    const last = seen[this.#core.replicaId] ?? 0;
    return this.#core.others.every((peer) => !this.#streams.outbound[peer]!.mayDeliver(last));
  }

  onGcVote(from: number, { id, isAgreed }: GcVote): void {
    const own = this.#own;
    if (own?.id !== id) return;
    if (!isAgreed) this.#own = null;
    else if (own.agreed.add(from).size === this.#core.ring.state.members.length - 1) this.#complete(own);
  }

  /** Purges the tombstones that have not changed since the proposal. */
  #complete({ tombstones }: OwnProposal): void {
    this.#own = null;
    this.purge(
      tombstones.flatMap(([key, state]) => (this.#core.store.tombstones.get(key) === state ? key : [])),
    );
  }

  purge(keys: readonly string[]): void {
    const record = this.#core.journal.record().u8(RECORD.purged);
    for (const key of keys) {
      assert(this.#core.store.tombstones.has(key), 'only a tombstone can be purged');
      record.string(key);
      this.#core.store.remove(key, this.#core.journal.position);
    }
  }

  recoverPurge(from: Reader, position: number): void {
    while (from.remaining > 0) this.#core.store.remove(from.string(), position);
  }

  // ---- peers' proposals -------------------------------------------------------------------------

  /** A copy of the accepted proposal ids, for a heartbeat. */
  accepted(): number[] {
    return this.#accepted.slice();
  }

  onGcProposal(from: number, { id, records }: GcProposal): void {
    const keys = new Set<string>();
    let isCovered = true;
    eachRecord(new Reader(records), (key, { seen }) => {
      keys.add(key);
      if (!this.#isCovered(key, seen)) isCovered = false;
    });
    if (!isCovered) this.#veto(from, id);
    else {
      this.#peerProposals.set(from, { id, keys, hasVoted: false });
      this.#accepted[from] = id;
    }
  }

  /** True if the proposed tombstone's version vector covers all local state for the key. */
  #isCovered(key: string, seen: VersionVector): boolean {
    const own = this.#core.store.stateOf(key);
    return own.siblings.length === 0 && covers(seen, own.seen) && this.#isDelivered(own);
  }

  #veto(to: number, id: number): void {
    this.#peerProposals.delete(to);
    this.#core.sendWhenDurable(to, { kind: 'gc-vote', id, isAgreed: false });
  }

  /** A value that arrives for a proposed key invalidates the proposal. */
  onMerged(record: RecordView): void {
    if (record.isDeleted || this.#peerProposals.size === 0) return;
    const key = record.key();
    for (const [proposer, { id, keys }] of this.#peerProposals) if (keys.has(key)) this.#veto(proposer, id);
  }

  onHeartbeat(from: number, heartbeat: Heartbeat): void {
    this.#peerAcceptances.set(from, heartbeat.acceptedGc);
    for (const [proposer, proposal] of this.#peerProposals) {
      if (proposal.hasVoted || !this.#allPeersAccepted(proposer, proposal.id)) continue;
      proposal.hasVoted = true;
      this.#core.sendWhenDurable(proposer, { kind: 'gc-vote', id: proposal.id, isAgreed: true });
    }
  }

  #allPeersAccepted(proposer: number, id: number): boolean {
    const others = this.#core.ring.state.members.filter(
      ({ node }) => node !== this.#core.self && node !== proposer,
    );
    return others.every(({ node }) => this.#peerAcceptances.get(node)?.[proposer] === id);
  }

  onRingChanged(): void {
    this.#own = null;
    this.#peerProposals.clear();
    this.#peerAcceptances.clear();
  }
}

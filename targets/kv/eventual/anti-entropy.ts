/**
 * Anti-entropy. A node makes sure that a peer has all of its data for the partitions that the peer owns. They
 * compare Merkle trees from the roots down to individual keys, and only differing keys are sent. Each message
 * responds to the previous one. If one is lost, the exchange times out and starts over.
 *
 * It repairs what replication streams cannot: gaps after a restart or a long outage, corrupted data, and
 * writes coordinated by a node that has left.
 */
import { assert, Writer } from '../../../src/index.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ReplicaCore } from './core.ts';
import { UNWRITTEN } from './key-state.ts';
import { LEAVES, PARTITIONS } from './merkle-tree.ts';
import type { FetchKeys, Keys, Leaves, RepairAck, RepairData, Roots, SumAt } from './messages.ts';
import { writeRecord } from './records.ts';
import type { Streams } from './streams.ts';

/** One pass over all leaves, which may take several rounds. */
interface Sweep {
  /** The start of the stream that is in sync once this sweep ends. */
  readonly start: number;
  /** The journal position when the sweep started. */
  readonly position: number;
  /** Earlier leaves are done. They can still differ, because the peer may have more data. */
  readonly firstLeaf: number;
}

/** A round in progress with one peer. */
interface Exchange {
  readonly sweep: Sweep;
  readonly round: number;
  readonly startedMs: number;
  /** The keys whose digests were sent; null until then. */
  offered: readonly string[] | null;
  /** Where the next round resumes, if more leaves differ than fit in this one. */
  nextLeaf: number | null;
  /** Repair packets that the peer has not acknowledged. */
  readonly unacknowledged: Set<number>;
}

const PACKET_BYTES = 64 << 10;

export class AntiEntropy {
  readonly #core: ReplicaCore;
  protected readonly streams: Streams;
  /** Keyed by the peer's index. */
  readonly #exchanges = new Map<number, Exchange>();
  readonly #lastCompletedMs = new Map<number, number>();
  readonly #packet = new Writer();

  constructor(core: ReplicaCore, streams: Streams) {
    this.#core = core;
    this.streams = streams;
  }

  onTick(): void {
    const dueMs = this.#core.env.monotonic() - this.#core.settings.antiEntropyMs;
    for (const peer of this.#core.others) {
      const { isInSync, isBroken } = this.streams.outbound[peer]!;
      const isDue = !isInSync || (this.#lastCompletedMs.get(peer) ?? 0) <= dueMs;
      if (isDue && !isBroken && this.#core.isAlive(peer)) this.start(peer);
    }
  }

  onRingChanged(): void {
    this.#exchanges.clear();
  }

  /** Starts an exchange, unless one is in progress. */
  start(peer: number): void {
    const known = this.#exchanges.get(peer);
    if (known !== undefined && this.#core.env.monotonic() - known.startedMs < REQUEST_TIMEOUT_MS) return;
    const { start } = this.streams.outbound[peer]!;
    const { position } = this.#core.journal;
    this.#startRound(peer, known?.sweep.start === start ? known.sweep : { start, position, firstLeaf: 0 });
  }

  #startRound(peer: number, sweep: Sweep): void {
    assert(peer !== this.#core.self, 'anti-entropy needs another node');
    const round = this.#core.nextId();
    const startedMs = this.#core.env.monotonic();
    this.#exchanges.set(peer, {
      sweep,
      round,
      startedMs,
      offered: null,
      nextLeaf: null,
      unacknowledged: new Set(),
    });
    const sums: SumAt[] = [];
    for (let partition = Math.floor(sweep.firstLeaf / LEAVES); partition < PARTITIONS; partition++) {
      if (this.#core.ring.owns(peer, partition))
        sums.push({ at: partition, ...this.#core.store.sumOf(partition) });
    }
    this.#core.send(peer, { kind: 'roots', round, sums });
  }

  onRoots(from: number, { round, sums }: Roots): void {
    const differs = ({ at, low, high }: SumAt) => {
      const own = this.#core.store.sumOf(at);
      return own.low !== low || own.high !== high;
    };
    const partitions = sums.filter(differs).map(({ at }) => at);
    const leaves: SumAt[] = [];
    for (const partition of partitions) {
      for (let at = partition * LEAVES; at < (partition + 1) * LEAVES; at++) {
        const leaf = this.#core.store.leafAt(at);
        if (leaf !== undefined) leaves.push({ at, low: leaf.low, high: leaf.high });
      }
    }
    // The peer relies on matching data being durable here, so reply only after an fsync.
    this.#core.sendWhenDurable(from, { kind: 'leaves', round, partitions, sums: leaves });
  }

  onLeaves(from: number, { round, partitions, sums }: Leaves): void {
    const exchange = this.#exchanges.get(from);
    if (exchange?.round !== round || exchange.offered !== null) return;
    const others = new Map(sums.map((sum) => [sum.at, sum]));
    const leaves: number[] = [];
    const offered: string[] = [];
    for (const partition of partitions) {
      const first = Math.max(partition * LEAVES, exchange.sweep.firstLeaf);
      for (let at = first; at < (partition + 1) * LEAVES; at++) {
        const leaf = this.#core.store.leafAt(at);
        const other = others.get(at);
        if (leaf === undefined || (leaf.low === (other?.low ?? 0) && leaf.high === (other?.high ?? 0)))
          continue;
        if (offered.length >= this.#core.settings.antiEntropyKeys) exchange.nextLeaf ??= at;
        else {
          leaves.push(at);
          offered.push(...this.#core.store.keysAt(at));
        }
      }
    }
    exchange.offered = offered;
    if (offered.length === 0) this.#endIfDone(from, exchange);
    else
      this.#core.send(from, {
        kind: 'keys',
        round,
        leaves,
        digests: leaves.flatMap((at) => this.#core.store.digestsAt(at)),
      });
  }

  onKeys(from: number, { round, leaves, digests }: Keys): void {
    // Keys with the same hash can have digests that differ in only one half.
    const own = new Set<string>();
    for (const at of leaves) {
      for (const { low, high } of this.#core.store.digestsAt(at)) own.add(`${low} ${high}`);
    }
    const keys = digests.flatMap(({ low, high }, i) => (own.has(`${low} ${high}`) ? [] : i));
    this.#core.sendWhenDurable(from, { kind: 'fetch-keys', round, keys });
  }

  onFetchKeys(from: number, { round, keys }: FetchKeys): void {
    const exchange = this.#exchanges.get(from);
    // Ignore a duplicate reply.
    if (exchange?.round !== round || !exchange.offered?.length) return;
    for (const each of keys) {
      const key = exchange.offered[each]!;
      const state = this.#core.store.stateOf(key);
      // Do not resurrect a key that was purged in the meantime.
      if (state === UNWRITTEN) continue;
      writeRecord(key, state, this.#packet);
      if (this.#packet.length >= PACKET_BYTES) this.#sendPacket(from, exchange);
    }
    this.#sendPacket(from, exchange);
    exchange.offered = [];
    this.#endIfDone(from, exchange);
  }

  #sendPacket(to: number, { round, unacknowledged }: Exchange): void {
    if (this.#packet.length === 0) return;
    const packet = this.#core.nextId();
    unacknowledged.add(packet);
    this.#core.sendWhenDurable(to, { kind: 'repair-data', round, packet, records: this.#packet.bytesCopy() });
    this.#packet.clear();
  }

  onRepairData(from: number, { round, packet, records }: RepairData): void {
    this.#core.logAndMerge(records);
    this.#core.sendWhenDurable(from, { kind: 'repair-ack', round, packet });
  }

  onRepairAck(from: number, { round, packet }: RepairAck): void {
    const exchange = this.#exchanges.get(from);
    if (exchange?.round !== round) return;
    exchange.unacknowledged.delete(packet);
    this.#endIfDone(from, exchange);
  }

  #endIfDone(peer: number, { sweep, unacknowledged, nextLeaf }: Exchange): void {
    if (unacknowledged.size > 0) return;
    this.#exchanges.delete(peer);
    if (nextLeaf !== null) {
      this.#startRound(peer, { ...sweep, firstLeaf: nextLeaf });
      return;
    }
    this.#lastCompletedMs.set(peer, this.#core.env.monotonic());
    const stream = this.streams.outbound[peer]!;
    if (stream.start !== sweep.start) return;
    stream.isInSync = true;
    stream.comparedAt = sweep.position;
  }
}

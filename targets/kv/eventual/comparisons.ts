/**
 * Anti-entropy: a node makes sure that another one has all that it has itself of the partitions which the
 * other one keeps. They compare their Merkle trees from the roots down to single keys, and only states that
 * differ travel. Each step answers the one before it; where one gets lost, a new comparison begins, and
 * finds less.
 *
 * This is for where streams do not help: after a restart or a long absence, and for what was damaged or
 * came from a node that is gone.
 */
import { Writer } from '../../../src/index.ts';
import { PATIENCE_MS } from '../settings.ts';
import { UNWRITTEN } from './key-state.ts';
import type { Copied, Copies, Keys, Leaves, Roots, SumAt, Wanted } from './messages.ts';
import { writeRecord } from './records.ts';
import type { RingState } from './ring.ts';
import { Sessions } from './sessions.ts';
import { LEAVES, PARTITIONS } from './tree.ts';

/** A walk along all leaves, in as many comparisons as it takes. */
interface Walk {
  /** The stream that is whole when it ends. */
  readonly start: number;
  /** Of the journal, when it began. */
  readonly position: number;
  /** Those before it are done with, though they may differ still: the other one may have more. */
  readonly firstLeaf: number;
}

/** One that is under way, with one other node. */
interface Comparison {
  readonly walk: Walk;
  readonly round: number;
  readonly sinceMs: number;
  /** Keys whose digests were sent; null before. */
  offered: readonly string[] | null;
  /** Where more leaves differ than were looked at: the one with which the next comparison goes on. */
  nextLeaf: number | null;
  /** Packets of states that the other one has not confirmed. */
  readonly open: Set<number>;
}

const PACKET_BYTES = 64 << 10;

export abstract class Comparisons extends Sessions {
  /** By the number of the other node. */
  readonly #comparisons = new Map<number, Comparison>();
  readonly #comparedMs = new Map<number, number>();
  readonly #packet = new Writer();

  protected override onBeat(): void {
    super.onBeat();
    const dueMs = this.env.monotonic() - this.settings.compareMs;
    for (const peer of this.others) {
      const { isWhole, isBroken } = this.streams[peer]!;
      const isDue = !isWhole || (this.#comparedMs.get(peer) ?? 0) <= dueMs;
      if (isDue && !isBroken && this.isHeard(peer)) this.compareWith(peer);
    }
  }

  protected override changeRing(state: RingState, position: number): void {
    super.changeRing(state, position);
    this.#comparisons.clear();
  }

  /** Begins a comparison, unless one is under way. */
  protected compareWith(peer: number): void {
    const known = this.#comparisons.get(peer);
    if (known !== undefined && this.env.monotonic() - known.sinceMs < PATIENCE_MS) return;
    const { start } = this.streams[peer]!;
    const { position } = this.journal;
    this.#begin(peer, known?.walk.start === start ? known.walk : { start, position, firstLeaf: 0 });
  }

  #begin(peer: number, walk: Walk): void {
    const round = this.nextId();
    const sinceMs = this.env.monotonic();
    this.#comparisons.set(peer, { walk, round, sinceMs, offered: null, nextLeaf: null, open: new Set() });
    const sums: SumAt[] = [];
    for (let partition = Math.floor(walk.firstLeaf / LEAVES); partition < PARTITIONS; partition++) {
      if (this.ring.owns(peer, partition)) sums.push({ at: partition, ...this.store.sumOf(partition) });
    }
    this.say(peer, { kind: 'roots', round, sums });
  }

  protected onRoots(from: number, { round, sums }: Roots): void {
    const isOther = ({ at, low, high }: SumAt) => {
      const own = this.store.sumOf(at);
      return own.low !== low || own.high !== high;
    };
    const partitions = sums.filter(isOther).map(({ at }) => at);
    const leaves: SumAt[] = [];
    for (const partition of partitions) {
      for (let at = partition * LEAVES; at < (partition + 1) * LEAVES; at++) {
        const leaf = this.store.leafAt(at);
        if (leaf !== undefined) leaves.push({ at, low: leaf.low, high: leaf.high });
      }
    }
    // The other one counts on whatever is the same here.
    this.sayDurable(from, { kind: 'leaves', round, partitions, sums: leaves });
  }

  protected onLeaves(from: number, { round, partitions, sums }: Leaves): void {
    const comparison = this.#comparisons.get(from);
    if (comparison?.round !== round || comparison.offered !== null) return;
    const others = new Map(sums.map((sum) => [sum.at, sum]));
    const leaves: number[] = [];
    const offered: string[] = [];
    for (const partition of partitions) {
      const first = Math.max(partition * LEAVES, comparison.walk.firstLeaf);
      for (let at = first; at < (partition + 1) * LEAVES; at++) {
        const leaf = this.store.leafAt(at);
        const other = others.get(at);
        if (leaf === undefined || (leaf.low === (other?.low ?? 0) && leaf.high === (other?.high ?? 0)))
          continue;
        if (offered.length >= this.settings.compareKeys) comparison.nextLeaf ??= at;
        else {
          leaves.push(at);
          offered.push(...this.store.keysAt(at));
        }
      }
    }
    comparison.offered = offered;
    if (offered.length === 0) this.#endIfDone(from, comparison);
    else
      this.say(from, {
        kind: 'keys',
        round,
        leaves,
        digests: leaves.flatMap((at) => this.store.digestsAt(at)),
      });
  }

  protected onKeys(from: number, { round, leaves, digests }: Keys): void {
    const own = new Map<number, number>();
    for (const at of leaves) {
      for (const { low, high } of this.store.digestsAt(at)) own.set(low, high);
    }
    const keys = digests.flatMap(({ low, high }, i) => (own.get(low) === high ? [] : i));
    this.sayDurable(from, { kind: 'wanted', round, keys });
  }

  protected onWanted(from: number, { round, keys }: Wanted): void {
    const comparison = this.#comparisons.get(from);
    // The answer may come twice.
    if (comparison?.round !== round || !comparison.offered?.length) return;
    for (const each of keys) {
      const key = comparison.offered[each]!;
      const state = this.store.stateOf(key);
      // What was forgotten meanwhile must not come back.
      if (state === UNWRITTEN) continue;
      writeRecord(key, state, this.#packet);
      if (this.#packet.length >= PACKET_BYTES) this.#sendPacket(from, comparison);
    }
    this.#sendPacket(from, comparison);
    comparison.offered = [];
    this.#endIfDone(from, comparison);
  }

  #sendPacket(to: number, { round, open }: Comparison): void {
    if (this.#packet.length === 0) return;
    const packet = this.nextId();
    open.add(packet);
    this.sayDurable(to, { kind: 'copies', round, packet, records: this.#packet.bytesCopy() });
    this.#packet.clear();
  }

  protected onCopies(from: number, { round, packet, records }: Copies): void {
    this.takeRecords(records);
    this.sayDurable(from, { kind: 'copied', round, packet });
  }

  protected onCopied(from: number, { round, packet }: Copied): void {
    const comparison = this.#comparisons.get(from);
    if (comparison?.round !== round) return;
    comparison.open.delete(packet);
    this.#endIfDone(from, comparison);
  }

  #endIfDone(peer: number, { walk, open, nextLeaf }: Comparison): void {
    if (open.size > 0) return;
    this.#comparisons.delete(peer);
    if (nextLeaf !== null) {
      this.#begin(peer, { ...walk, firstLeaf: nextLeaf });
      return;
    }
    this.#comparedMs.set(peer, this.env.monotonic());
    const stream = this.streams[peer]!;
    if (stream.start !== walk.start) return;
    stream.isWhole = true;
    stream.comparedAt = walk.position;
  }
}

/** A reference model of the partitions: every batch that a leader has appended, by leader epoch. */
import type { ObservedCluster } from '../../../src/index.ts';
import { type BatchHead, headsOf, type OffsetRecord, recordsOf } from '../batch.ts';
import type { Leader } from '../replication/leader.ts';
import type { Replica } from '../replication/replica.ts';

export interface Batch {
  readonly head: BatchHead;
  readonly checksum: number;
  /** Decoded only in compacted partitions. */
  readonly records: readonly OffsetRecord[];
  /** `open` until a leader appends the marker of its transaction. */
  outcome: 'open' | 'commit' | 'abort';
}

/** The log of the leader of one epoch, including what it had when it was elected. */
interface EpochLog {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly batches: Batch[];
  /** The batches of each producer's open transaction. */
  readonly open: Map<number, Batch[]>;
}

const KEY_TEXT = new TextDecoder('latin1');

export class PartitionHistory {
  readonly #epochs = new Map<number, EpochLog>();
  readonly committed: Batch[] = [];
  /** The highest high watermark of any leader. */
  highWatermark = 0;
  /** The latest timestamp of any batch. */
  latestMs = 0;
  /** In a compacted partition, the committed batches that write each key. */
  readonly writers = new Map<string, Batch[]>();
  /** A replica has lost writes that it was flushing in the background. The model cannot follow that. */
  hasLostWrites = false;

  /** Returns false if the epoch has had a leader, or if no leader ever had this log. */
  onElected(replica: Replica, leader: Leader): boolean {
    const { start, end, lastEpoch } = replica.log;
    // A request that waited for the election is appended in the same turn.
    const before =
      lastEpoch === leader.epoch ? replica.log.endOfEpoch(lastEpoch - 1) : { epoch: lastEpoch, end };
    const inherited = this.logOf({ log: { start, end: before.end, lastEpoch: before.epoch } });
    if (inherited === undefined || this.#epochs.has(leader.epoch)) return false;
    const batches = inherited.slice(0, indexAt(inherited, before.end));
    const log: EpochLog = { replica, leader, batches, open: new Map() };
    for (const batch of batches) trackTransaction(log.open, batch);
    this.#epochs.set(leader.epoch, log);
    return true;
  }

  /** The log of the epoch's leader. */
  ofEpoch(epoch: number): readonly Batch[] | undefined {
    const log = this.#epochs.get(epoch);
    if (log === undefined) return epoch === 0 ? [] : undefined;
    if (log.replica.leader === log.leader) this.#copyAppended(log);
    return log.batches;
  }

  /** The log of which the replica's is a prefix, or undefined if there is none. */
  logOf({
    log,
  }: {
    readonly log: Pick<Replica['log'], 'start' | 'end' | 'lastEpoch'>;
  }): readonly Batch[] | undefined {
    // An empty log starts at a committed offset, and may not know the epoch before it.
    if (log.end > 0 && log.end === log.start)
      return log.end <= this.highWatermark ? this.committed : undefined;
    const batches = this.ofEpoch(log.lastEpoch);
    if (batches === undefined || log.end === 0) return batches;
    const last = batches[indexAt(batches, log.end - 1)];
    return endOf(last) === log.end && last?.head.epoch === log.lastEpoch ? batches : undefined;
  }

  /** Unwritten batches are in the tail cache, even that of a leader that crashed in the middle of a turn. */
  #copyAppended({ replica, batches, open }: EpochLog): void {
    const { log, isCompacted } = replica;
    for (let end = endOf(batches.at(-1)); end < log.end; end = endOf(batches.at(-1))) {
      const cached = log.tail.read(end, { bytesMax: 0, below: log.end });
      if (cached === null || cached.length === 0) return;
      for (const { at, head } of headsOf(cached)) {
        if (head.baseOffset !== endOf(batches.at(-1))) return;
        const records = isCompacted ? recordsOf(cached.slice(at, at + head.size)) : [];
        const outcome = head.kind === 'transactional' ? 'open' : 'commit';
        const batch: Batch = { head, checksum: checksumAt(cached, at), records, outcome };
        batches.push(batch);
        trackTransaction(open, batch);
        this.latestMs = Math.max(this.latestMs, head.timeMs);
      }
    }
  }

  commit(batch: Batch): void {
    this.committed.push(batch);
    this.highWatermark = endOf(batch);
    for (const { key } of batch.records) {
      if (key === null) continue;
      const name = keyText(key);
      const writers = this.writers.get(name);
      if (writers === undefined) this.writers.set(name, [batch]);
      else writers.push(batch);
    }
  }
}

export class History {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #partitions: PartitionHistory[] = [];
  /** Set by a violation that the model cannot follow. Nothing is checked against it afterwards. */
  hasDiverged = false;
  /** Called for each batch once it is committed. */
  onCommitted: (partition: number, batch: Batch) => void = () => {};

  constructor(cluster: ObservedCluster<unknown>) {
    this.#cluster = cluster;
  }

  of(partition: number): PartitionHistory {
    this.#partitions[partition] ??= new PartitionHistory();
    return this.#partitions[partition];
  }

  /** True if the partition can be checked against its history. */
  follows(partition: number): boolean {
    return !this.hasDiverged && !this.of(partition).hasLostWrites;
  }

  /** Records what the leader has appended, and commits it up to its high watermark. */
  commitUpTo({ state, committed }: Replica): void {
    const history = this.of(state.partition);
    if (history.hasLostWrites) return;
    const batches = history.ofEpoch(state.epoch);
    // A leader that was elected in this turn has not been recorded yet.
    if (batches === undefined || committed <= history.highWatermark) return;
    if (batches[history.committed.length - 1] === history.committed.at(-1))
      for (const batch of batches.slice(history.committed.length, indexAt(batches, committed))) {
        history.commit(batch);
        this.onCommitted(state.partition, batch);
      }
    if (history.highWatermark !== committed)
      this.diverge(
        state.partition,
        `has a leader in epoch ${state.epoch} that committed up to offset ` +
          `${committed} in a log that conflicts with the records committed before`,
      );
  }

  diverge(partition: number, problem: string): void {
    this.hasDiverged = true;
    this.#cluster.fail({ invariant: 'partition-history', message: `partition ${partition} ${problem}` });
  }
}

function trackTransaction(open: Map<number, Batch[]>, batch: Batch): void {
  const { kind, producer } = batch.head;
  if (kind === 'data') return;
  if (kind === 'transactional') open.set(producer.id, [...(open.get(producer.id) ?? []), batch]);
  else {
    for (const each of open.get(producer.id) ?? []) each.outcome = kind;
    open.delete(producer.id);
  }
}

export function endOf(batch: Pick<Batch, 'head'> | undefined): number {
  return batch === undefined ? 0 : batch.head.baseOffset + batch.head.span;
}

/** The index of the batch that contains `offset`, or the number of batches if it is beyond them. */
export function indexAt(batches: readonly Batch[], offset: number): number {
  let low = 0;
  let high = batches.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (endOf(batches[middle]) <= offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The checksum field of the batch at `at`, which identifies its contents. */
export function checksumAt(bytes: Uint8Array, at: number): number {
  return bytes[at + 4]! | (bytes[at + 5]! << 8) | (bytes[at + 6]! << 16) | (bytes[at + 7]! << 24);
}

export function keyText(key: Uint8Array): string {
  return KEY_TEXT.decode(key);
}

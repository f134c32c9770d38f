/**
 * The consumer. It reads committed records and, by default, skips open and aborted transactions. The caller
 * tracks the positions, so records that it fails to process are fetched again.
 */
import { headsOf, type OffsetRecord, recordsOf } from '../batch.ts';
import type { Fetched, Position, Reply } from '../requests.ts';
import type { BrokerClient } from './broker-client.ts';

const FETCH_BYTES = 1 << 20;
/**
 * After this many responses without a record, a poll ignores its `bytesMax`. One batch at a time, a long
 * series of aborted batches would outlast the caller's timeout on every attempt.
 */
const SMALL_FETCHES_MAX = 16;

export type Isolation = 'committed' | 'uncommitted';

export interface ConsumerOptions {
  /** How long a poll waits for the first record. */
  readonly waitMs: number;
  readonly bytesMax?: number;
  /** `uncommitted` also returns the records of open and aborted transactions. */
  readonly isolation?: Isolation;
  /**
   * For materializing one compacted partition. Called if tombstones were purged before they were read: the
   * caller must discard its state, and the consumer restarts from the beginning.
   */
  readonly onReset?: () => void;
  /**
   * Remembers offsets that held only markers or aborted records. An empty poll gives the caller no next
   * offset, so each later one would fetch them again, one segment at a time.
   */
  readonly skipsScanned?: boolean;
}

/** The records polled from one partition, and the next offset. */
export interface Polled {
  readonly partition: number;
  readonly records: readonly OffsetRecord[];
  readonly next: number;
}

export class Consumer {
  readonly #link: BrokerClient;
  readonly #options: ConsumerOptions;
  #seen = 0;
  /** By partition, the latest range of offsets that was found to have no records. */
  readonly #scanned = new Map<number, { readonly from: number; readonly to: number }>();

  constructor(link: BrokerClient, options: ConsumerOptions) {
    this.#link = link;
    this.#options = options;
  }

  /**
   * Fetches the next records. An empty result guarantees that no further record was acknowledged before the
   * call.
   */
  poll(positions: readonly Position[], done: (polled: readonly Polled[]) => void): void {
    const byLeader = new Map<number, Position[]>();
    for (const position of positions) {
      const leader = this.#link.leaderOf(position.partition)();
      byLeader.set(leader, [...(byLeader.get(leader) ?? []), this.#afterScanned(position)]);
    }
    const parts = [...byLeader.values()];
    const polled: Polled[] = [];
    let left = parts.length;
    if (left === 0) {
      done([]);
      return;
    }
    for (const part of parts)
      this.#fetch(part, (found) => {
        polled.push(...found);
        if (--left === 0) done(polled);
      });
  }

  #afterScanned(position: Position): Position {
    const { partition, offset } = position;
    const range = this.#scanned.get(partition);
    const isInside = range !== undefined && range.from <= offset && offset < range.to;
    return isInside ? { partition, offset: range.to } : position;
  }

  #rememberScanned({ partition, records, next }: Polled, offset: number): void {
    if (this.#options.skipsScanned !== true || records.length > 0) return;
    const range = this.#scanned.get(partition);
    this.#scanned.set(partition, { from: range?.to === offset ? range.from : offset, to: next });
  }

  /** Fetches from one leader. If it no longer leads all the partitions, fetches each separately. */
  #fetch(positions: readonly Position[], done: (polled: readonly Polled[]) => void, emptyCount = 0): void {
    const { isolation, onReset, waitMs } = this.#options;
    const bytesMax = emptyCount < SMALL_FETCHES_MAX ? (this.#options.bytesMax ?? FETCH_BYTES) : FETCH_BYTES;
    const isStable = isolation !== 'uncommitted';
    const seen = onReset === undefined ? null : this.#seen;
    const request = { kind: 'fetch', positions, isStable, seen, bytesMax, waitMs } as const;
    const destination = this.#link.leaderOf(positions[0]!.partition);
    const onReply = (reply: Reply) => {
      if (reply.kind === 'refused' && reply.why === 'not-leader') this.#fetchEach(positions, done);
      else this.#onFetched(positions, reply, done, emptyCount);
    };
    this.#link.request(destination, request, onReply, positions.length > 1 ? ['not-leader'] : []);
  }

  #fetchEach(positions: readonly Position[], done: (polled: readonly Polled[]) => void): void {
    const polled: Polled[] = [];
    let left = positions.length;
    for (const position of positions)
      this.#fetch([position], (found) => {
        polled.push(...found);
        if (--left === 0) done(polled);
      });
  }

  #onFetched(
    positions: readonly Position[],
    reply: Reply,
    done: (polled: readonly Polled[]) => void,
    emptyCount: number,
  ): void {
    if (reply.kind === 'fetched') {
      this.#seen = reply.partitions[0]?.seen ?? this.#seen;
      const polled = reply.partitions.map((fetched) => {
        const { offset } = positions.find(({ partition }) => partition === fetched.partition)!;
        const read = readFrom(fetched, offset);
        this.#rememberScanned(read, offset);
        return read;
      });
      // The response held only markers or aborted records, so continue after them.
      if (polled.length === 0 || polled.some(({ records }) => records.length > 0)) done(polled);
      else
        this.#fetch(
          positions.map((position) => movedBy(position, polled)),
          done,
          emptyCount + 1,
        );
      return;
    }
    // The offset is out of range. Resume from the earliest available one.
    const { onReset } = this.#options;
    const restart =
      onReset === undefined ? positions : positions.map((position) => ({ ...position, offset: 0 }));
    this.#clampToStart(restart, (clamped) => {
      onReset?.();
      this.poll(clamped, done);
    });
  }

  #clampToStart(positions: readonly Position[], done: (positions: readonly Position[]) => void): void {
    const clamped: Position[] = [];
    for (const { offset, partition } of positions)
      this.#link.request(
        this.#link.leaderOf(partition),
        { kind: 'offsets', partition, timeMs: 0 },
        (reply) => {
          const start = reply.kind === 'offsets' ? reply.start : 0;
          clamped.push({ partition, offset: Math.max(offset, start) });
          if (clamped.length === positions.length) done(clamped);
        },
      );
  }
}

function movedBy(position: Position, polled: readonly Polled[]): Position {
  const found = polled.find(({ partition }) => partition === position.partition);
  return found === undefined ? position : { partition: position.partition, offset: found.next };
}

function readFrom({ aborted, batches, partition }: Fetched, from: number): Polled {
  const records: OffsetRecord[] = [];
  let next = from;
  for (const { at, head } of headsOf(batches)) {
    next = Math.max(next, head.baseOffset + head.span);
    if (head.kind === 'commit' || head.kind === 'abort') continue;
    const isAborted = aborted.some(
      ({ first, last, producer }) =>
        producer === head.producer.id && head.baseOffset >= first && head.baseOffset <= last,
    );
    if (isAborted) continue;
    for (const record of recordsOf(batches, at)) if (record.offset >= from) records.push(record);
  }
  return { partition, records, next };
}

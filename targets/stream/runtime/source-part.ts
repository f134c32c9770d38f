/** A worker's share of the sources: reads its partitions and generates their watermark. */
import { Reader } from '../../../src/index.ts';
import { type BrokerClient, Consumer, type Polled } from '../../log/system.ts';
import type { Source, StreamEvent } from '../api/job.ts';
import type { SourceOffset } from '../messages.ts';
import { contentOf } from './topics.ts';

const WAIT_MS = 100;

export interface SourcePartOwner {
  readonly link: BrokerClient;
  /** The size of a fetch; defaults to the consumer's. */
  readonly fetchBytes?: number | undefined;
  /** How many records of a fetch are passed on between two calls of `isFull`; defaults to all. */
  readonly stepRecords?: number | undefined;
  sourceOf(partition: number): Source;
  /** Announces the records whose events follow. */
  onPolled(polled: Polled): void;
  onEvent(event: StreamEvent): void;
  /** The watermark of this worker's partitions has advanced. */
  onWatermark(timeMs: number): void;
  /** Backpressure. The owner calls `passHeld` and `resume` when there is capacity again. */
  isFull(): boolean;
}

export class SourcePart {
  readonly #owner: SourcePartOwner;
  readonly #consumer: Consumer;
  readonly #reader = new Reader(new Uint8Array(0));
  #offsets: SourceOffset[];
  /** The steps of the last fetch that backpressure has held back, the next one last. */
  #held: Polled[] = [];
  #isPolling = false;
  #watermarkMs = Number.NEGATIVE_INFINITY;

  constructor(owner: SourcePartOwner, offsets: readonly SourceOffset[]) {
    this.#owner = owner;
    this.#offsets = [...offsets];
    const size = owner.fetchBytes === undefined ? {} : { bytesMax: owner.fetchBytes };
    this.#consumer = new Consumer(owner.link, { waitMs: WAIT_MS, ...size });
  }

  /** Exactly the records before these offsets have been passed to the first stage. */
  get offsets(): readonly SourceOffset[] {
    return this.#offsets;
  }

  start(): void {
    this.#emitWatermark();
    this.resume();
  }

  /** Passes on the rest of the last fetch, until there is backpressure. */
  passHeld(): void {
    if (this.#held.length === 0) return;
    while (this.#held.length > 0 && !this.#owner.isFull()) this.#onPolled(this.#held.pop()!);
    this.#emitWatermark();
  }

  /** Polls again, unless the last poll is unfinished or there is backpressure. */
  resume(): void {
    if (this.#isPolling || this.#held.length > 0 || this.#offsets.length === 0 || this.#owner.isFull())
      return;
    this.#isPolling = true;
    this.#consumer.poll(this.#offsets, (polled) => {
      this.#isPolling = false;
      const { stepRecords } = this.#owner;
      if (stepRecords === undefined) for (const each of polled) this.#onPolled(each);
      else this.#held = polled.flatMap((each) => stepsOf(each, stepRecords)).reverse();
      this.passHeld();
      this.#emitWatermark();
      this.resume();
    });
  }

  #onPolled(polled: Polled): void {
    const { next, partition, records } = polled;
    this.#owner.onPolled(polled);
    const source = this.#owner.sourceOf(partition);
    let latestMs = Number.NEGATIVE_INFINITY;
    for (const record of records)
      for (const event of source.read(contentOf(record, this.#reader))) {
        latestMs = Math.max(latestMs, event.timeMs);
        this.#owner.onEvent(event);
      }
    this.#offsets = this.#offsets.map((each) => {
      if (each.partition !== partition) return each;
      const watermarkMs = Math.max(each.watermarkMs, latestMs - source.latenessMs);
      return { partition, offset: next, watermarkMs };
    });
  }

  /** A worker without partitions emits an infinite watermark, so that it does not hold back the others. */
  #emitWatermark(): void {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { watermarkMs } of this.#offsets) lowest = Math.min(lowest, watermarkMs);
    if (lowest <= this.#watermarkMs) return;
    this.#watermarkMs = lowest;
    this.#owner.onWatermark(lowest);
  }
}

/** At least one step, since a fetch without records can still advance the offset. */
function stepsOf({ partition, records, next }: Polled, size: number): Polled[] {
  return Array.from({ length: Math.max(1, Math.ceil(records.length / size)) }, (_, i) => ({
    partition,
    records: records.slice(i * size, (i + 1) * size),
    next: records[(i + 1) * size]?.offset ?? next,
  }));
}

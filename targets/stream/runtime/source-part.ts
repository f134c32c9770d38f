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
  sourceOf(partition: number): Source;
  /** Announces the records whose events follow. */
  onPolled(polled: Polled): void;
  onEvent(event: StreamEvent): void;
  /** The watermark of this worker's partitions has advanced. */
  onWatermark(timeMs: number): void;
  /** Backpressure. The owner calls `resume` when there is capacity again. */
  isFull(): boolean;
}

export class SourcePart {
  readonly #owner: SourcePartOwner;
  readonly #consumer: Consumer;
  readonly #reader = new Reader(new Uint8Array(0));
  #offsets: SourceOffset[];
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

  /** Polls again, unless a poll is in flight or there is backpressure. */
  resume(): void {
    if (this.#isPolling || this.#offsets.length === 0 || this.#owner.isFull()) return;
    this.#isPolling = true;
    this.#consumer.poll(this.#offsets, (polled) => {
      this.#isPolling = false;
      for (const each of polled) this.#onPolled(each);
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

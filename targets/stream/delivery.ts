/**
 * Delivers a job's output to an external system exactly once. This needs no two-phase commit: visible output
 * is already durable in the log, so the sink only has to store its offset atomically with the data.
 * Deliveries may run concurrently and may crash at any time.
 */
import { type BrokerClient, Consumer } from '../log/system.ts';
import type { Job } from './api/job.ts';
import { openTopics, type TopicsOptions } from './job-topics.ts';
import { type OutputEvent, readOutput } from './runtime/topics.ts';

/** The events in the offset range [from, to) of an output partition. */
export interface OutputBatch {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  readonly events: readonly OutputEvent[];
}

export interface ExternalSink {
  /** The offset after the last batch accepted from this partition; initially 0. */
  position(partition: number, done: (offset: number) => void): void;
  /**
   * Atomically stores the events and the offset `to`. Stores nothing and returns false unless the offset is
   * `from`.
   */
  take(batch: OutputBatch, done: (isTaken: boolean) => void): void;
}

export interface DeliveryOptions extends TopicsOptions {
  readonly link: BrokerClient;
  readonly job: Job;
  readonly system: ExternalSink;
}

const WAIT_MS = 100;

export class Delivery {
  readonly #options: DeliveryOptions;
  readonly #consumer: Consumer;
  #isStopped = false;

  constructor(options: DeliveryOptions) {
    this.#options = options;
    this.#consumer = new Consumer(options.link, { waitMs: WAIT_MS });
    openTopics(options.link, options.job, options, ({ output }) => {
      for (const partition of output) this.#loadOffset(partition);
    });
  }

  close(): void {
    this.#isStopped = true;
  }

  #loadOffset(partition: number): void {
    this.#options.system.position(partition, (offset) => this.#deliver(partition, offset));
  }

  #deliver(partition: number, from: number): void {
    if (this.#isStopped) return;
    this.#consumer.poll([{ partition, offset: from }], ([polled]) => {
      if (this.#isStopped) return;
      if (polled === undefined) {
        this.#deliver(partition, from);
        return;
      }
      const { next: to, records } = polled;
      this.#options.system.take({ partition, from, to, events: records.map(readOutput) }, (isTaken) => {
        if (isTaken) this.#deliver(partition, to);
        else this.#loadOffset(partition);
      });
    });
  }
}

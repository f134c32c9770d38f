/**
 * A reliable channel from one stage to the next stage on another worker. Messages are numbered and
 * retransmitted until acknowledged. A full window pauses the source, which gives backpressure.
 */
import type { StreamMessage } from '../messages.ts';
import type { Item } from './item.ts';

const WINDOW = 8;
const TIMEOUT_MS = 300;

type Items = Extract<StreamMessage, { kind: 'items' }>;

export interface OutputChannelOptions {
  readonly attempt: number;
  /** The destination stage. */
  readonly stage: number;
  send(message: Items): void;
  nowMs(): number;
}

export class OutputChannel {
  readonly #options: OutputChannelOptions;
  #items: Item[] = [];
  readonly #inFlight: Items[] = [];
  #last = 0;
  #sentMs = 0;

  constructor(options: OutputChannelOptions) {
    this.#options = options;
  }

  /** The window is full. */
  get isFull(): boolean {
    return this.#inFlight.length >= WINDOW;
  }

  put(item: Item): void {
    this.#items.push(item);
  }

  /** Call at the end of a turn. Sends the buffered items as one message. */
  flush(): void {
    if (this.#items.length === 0 || this.isFull) return;
    const { attempt, nowMs, send, stage } = this.#options;
    const message: Items = { kind: 'items', attempt, stage, number: ++this.#last, items: this.#items };
    this.#items = [];
    if (this.#inFlight.length === 0) this.#sentMs = nowMs();
    this.#inFlight.push(message);
    send(message);
  }

  onAck(number: number): void {
    while (this.#inFlight.length > 0 && this.#inFlight[0]!.number <= number) this.#inFlight.shift();
    this.#sentMs = this.#options.nowMs();
  }

  /** Retransmits after a timeout. */
  tick(): void {
    const { nowMs, send } = this.#options;
    if (this.#inFlight.length === 0 || nowMs() - this.#sentMs < TIMEOUT_MS) return;
    this.#sentMs = nowMs();
    for (const message of this.#inFlight) send(message);
  }
}

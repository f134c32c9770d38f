/**
 * Node's loop polls for I/O before it runs immediates. Work that a timer, an immediate or the main script
 * gives to the thread pool may therefore complete before an immediate that was set at the same time. Work
 * that an I/O callback starts never does.
 */
import type { SimEvent } from '../../sim/event-queue.ts';
import type { NodeHost } from './host.ts';

/** Sooner than any immediate. */
const EARLY_NS = 50;
const EARLY_RATIO = 0.5;

export class PollRace {
  readonly #host: NodeHost;
  readonly #completions: (readonly [SimEvent, () => void])[] = [];
  #isBeforePoll = false;
  #hasImmediate = false;

  constructor(host: NodeHost) {
    this.#host = host;
  }

  /** The current turn is not an I/O callback. */
  beforePoll(): void {
    this.#isBeforePoll = true;
  }

  onImmediate(): void {
    this.#hasImmediate = true;
  }

  /** `event` is to run `complete`. */
  onWork(event: SimEvent, complete: () => void): void {
    if (this.#isBeforePoll) this.#completions.push([event, this.#host.inContext(complete)]);
  }

  afterTurn(): void {
    const host = this.#host;
    if (this.#hasImmediate)
      for (const [event, complete] of this.#completions) {
        if (!host.process.machine.random.chance(EARLY_RATIO)) continue;
        event.cancel();
        host.later(EARLY_NS, complete, 'disk');
      }
    if (this.#completions.length > 0) this.#completions.length = 0;
    this.#isBeforePoll = false;
    this.#hasImmediate = false;
  }
}

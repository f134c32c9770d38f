/**
 * Lets a worker that is out of memory pause the sources of all workers. It cannot close its channels instead:
 * the barrier that would free its memory has to come through them.
 */
import type { Assignment } from '../runtime/assignment.ts';

/** A pause is renewed at each tick, so a lost message cannot make it permanent. */
const PAUSE_MS = 300;

export class Backpressure {
  readonly #assignment: Assignment;
  readonly #send: (to: number, isOn: boolean) => void;
  /** The workers that have requested a pause, and when it expires. */
  readonly #untilMs = new Map<number, number>();
  #isAnnounced = false;

  constructor(assignment: Assignment, send: (to: number, isOn: boolean) => void) {
    this.#assignment = assignment;
    this.#send = send;
  }

  /** Another worker is full. */
  get isOn(): boolean {
    return this.#untilMs.size > 0;
  }

  onMessage(from: number, isOn: boolean): void {
    if (isOn) this.#untilMs.set(from, this.#assignment.link.env.monotonic() + PAUSE_MS);
    else this.#untilMs.delete(from);
  }

  update(isFull: boolean): void {
    if (isFull === this.#isAnnounced) return;
    this.#isAnnounced = isFull;
    this.#announce();
  }

  tick(): void {
    if (this.#isAnnounced) this.#announce();
    const nowMs = this.#assignment.link.env.monotonic();
    for (const [worker, untilMs] of this.#untilMs) if (untilMs < nowMs) this.#untilMs.delete(worker);
  }

  #announce(): void {
    const { placement, self } = this.#assignment;
    for (const worker of placement.workers) if (worker !== self) this.#send(worker, this.#isAnnounced);
  }
}

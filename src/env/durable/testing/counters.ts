/**
 * A small program that uses `DurableState`: counters whose callers get a reply once their change is durable.
 * It is the example in docs/reference/durable-state.md.
 */
import { type Capture, type DurableEnv, DurableState, type Reader, wholeCapture } from '../../../index.ts';

export class Counters {
  readonly #state: DurableState;
  readonly #counts = new Map<string, number>();
  /** Callers that wait for the disk, in order. */
  readonly #waiting: { readonly position: number; readonly answer: () => void }[] = [];

  constructor(env: DurableEnv, segmentBytes: number) {
    this.#state = new DurableState(env, { name: 'counters', segmentBytes, owner: this });
  }

  onStart(ready: () => void): void {
    this.#state.recover(ready);
  }

  /** Logs a change and applies it. */
  add(name: string, amount: number, answer: () => void): void {
    this.#state.record().string(name).varint(amount);
    this.#add(name, amount);
    this.#waiting.push({ position: this.#state.position, answer });
  }

  onTurnEnd(): void {
    this.#state.flush();
  }

  onDurable(): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.position <= this.#state.durable)
      this.#waiting.shift()!.answer();
  }

  /** Applies a change again during recovery. */
  readRecord(from: Reader): void {
    this.#add(from.string(), from.varint());
  }

  /** One part, because the state is small. */
  capture(): Capture {
    return wholeCapture(new TextEncoder().encode(JSON.stringify([...this.#counts])));
  }

  restore(part: Uint8Array): void {
    for (const [name, count] of JSON.parse(new TextDecoder().decode(part))) this.#counts.set(name, count);
  }

  onDiskError(operation: string, error: string): void {
    throw new Error(`the disk failed: ${operation}, ${error}`);
  }

  #add(name: string, amount: number): void {
    this.#counts.set(name, this.count(name) + amount);
  }

  count(name: string): number {
    return this.#counts.get(name) ?? 0;
  }
}

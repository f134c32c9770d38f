/** Buffers the output of a worker's last stage until the next checkpoint. */
import type { Job, StreamEvent } from '../api/job.ts';

/**
 * Remembers where the last output of a key's operator went. Most operators emit under the same key each time,
 * so this saves a second hash lookup per event. It may be stale.
 */
export interface OutputHint {
  outputAt: number;
}

export class OutputBuffer {
  readonly #keepsAll: boolean;
  #events: StreamEvent[] = [];
  /** If only the latest event of a key is kept: the keys of `#events`, and their positions. */
  #keys: string[] = [];
  readonly #positions = new Map<string, number>();

  constructor({ output }: Pick<Job, 'output'>) {
    this.#keepsAll = output !== 'latest';
  }

  get size(): number {
    return this.#events.length;
  }

  add(event: StreamEvent, hint?: OutputHint): void {
    if (this.#keepsAll) this.#events.push(event);
    else this.#events[this.#positionOf(event.key, hint)] = event;
  }

  #positionOf(key: string, hint: OutputHint | undefined): number {
    const keys = this.#keys;
    if (hint !== undefined && hint.outputAt < keys.length && keys[hint.outputAt] === key)
      return hint.outputAt;
    let at = this.#positions.get(key);
    if (at === undefined) {
      at = keys.push(key) - 1;
      this.#positions.set(key, at);
    }
    if (hint !== undefined) hint.outputAt = at;
    return at;
  }

  take(): StreamEvent[] {
    const events = this.#events;
    this.#events = [];
    this.#keys = [];
    this.#positions.clear();
    return events;
  }
}

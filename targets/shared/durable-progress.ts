/**
 * For invariants: tells whether an acknowledgement was sent before its journal record was synced, without
 * waiting for a power failure to prove it.
 */

/** The positions of a journal's last record, and of its last durable one. */
export interface JournalPositions {
  readonly position: number;
  readonly durable: number;
}

/** Follows one journaled counter, such as a version or a sequence number, during one start of a node. */
export class DurableProgress {
  /** The counter's highest value at each journal position that was observed, oldest first. */
  readonly #marks: { readonly position: number; progress: number }[] = [];

  /** Called after every turn. */
  observe(progress: number, { position, durable }: JournalPositions): void {
    const marks = this.#marks;
    const last = marks.at(-1);
    if (last?.position === position) last.progress = Math.max(last.progress, progress);
    else marks.push({ position, progress: Math.max(last?.progress ?? 0, progress) });
    while (marks[0]!.position < durable) marks.shift();
  }

  /** True only if the counter had certainly not reached `progress` at the last durable record. */
  isUnsynced(progress: number, { durable }: JournalPositions): boolean {
    const mark = this.#marks.find(({ position }) => position >= durable);
    return mark !== undefined && progress > mark.progress;
  }
}

/**
 * For invariants: the messages that a node owes. Retries hide a reply that is never sent, and timeouts cannot
 * tell it from a slow one. But a node that holds messages only for its journal (`outbox.ts`) must have sent
 * all that a turn caused once the records of that turn are durable, under any fault.
 */
import type { NodeId } from '../../src/index.ts';
import type { JournalPositions } from './durable-progress.ts';

interface DueMessage<T> {
  readonly to: NodeId;
  /** Such as `a reply to the read 7`. */
  readonly what: string;
  readonly matches: (item: T) => boolean;
  /** The journal position at the end of the turn that caused it; infinite during that turn. */
  position: number;
}

export class DueMessages<T> {
  readonly #due: DueMessage<T>[] = [];

  expect(to: NodeId, what: string, matches: (item: T) => boolean): void {
    this.#due.push({ to, what, matches, position: Number.POSITIVE_INFINITY });
  }

  /** True if the item was expected. */
  onSend(to: NodeId, item: T): boolean {
    const index = this.#due.findIndex((each) => each.to === to && each.matches(item));
    if (index >= 0) this.#due.splice(index, 1);
    return index >= 0;
  }

  /** Call at the end of every turn. Describes a message that is overdue, if there is one. */
  overdue({ position, durable }: JournalPositions): string | null {
    const due = this.#due;
    for (let i = due.length - 1; i >= 0 && due[i]!.position > position; i--) due[i]!.position = position;
    if (due.length === 0 || due[0]!.position > durable) return null;
    const { to, what } = due.shift()!;
    return `did not send ${to} ${what}`;
  }
}

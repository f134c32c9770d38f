/**
 * Checks revisions against real-time order: once a revision has been observed, later changes must get a
 * higher revision and later reads must include it.
 */
import { outOfRange } from '../mismatch.ts';
import type { KnownChanges } from './known-changes.ts';
import type { Completed, Operations } from './operations.ts';

/** A revision that existed when the operation completed. */
interface Seen {
  readonly revision: number;
  readonly by: Completed;
}

/** Finds `revision-order` and `stale-state`. */
export function checkRealTime(operations: Operations, changes: KnownChanges): void {
  const seen = new SeenBefore(seenBy(operations));
  const { findings, explain } = changes;
  for (const { change, update, by } of changes.ofUpdates) {
    const before = seen.at(update.index);
    if (before === undefined || change[0] > before.revision) continue;
    findings.add('revision-order', () => {
      const text = `has revision ${change[0]}, though ${seenText(before)}`;
      const mismatch = outOfRange(
        `the revision of operation ${update.index}`,
        { min: before.revision + 1 },
        change[0],
      );
      return explain.evidence(update, text, mismatch, by.index, before.by.index);
    });
  }
  for (const state of operations.states) {
    const before = seen.at(state.index);
    if (before === undefined || state.revision >= before.revision) continue;
    findings.add('stale-state', () => {
      const text = `shows the state at revision ${state.revision}, though ${seenText(before)}`;
      const mismatch = outOfRange(
        `the revision of the state that operation ${state.index} returned`,
        { min: before.revision },
        state.revision,
      );
      return explain.evidence(state, text, mismatch, before.by.index);
    });
  }
}

function seenText({ by, revision }: Seen): string {
  return `operation ${by.index} had seen revision ${revision} before it began`;
}

function seenBy({ updates, states, watches, rejected }: Operations): Seen[] {
  return [
    ...updates.flatMap((by) => (by.revision === undefined ? [] : { revision: by.revision, by })),
    ...states.map((by) => ({ revision: by.revision, by })),
    // A watch that is only waiting for future changes has observed nothing.
    ...watches.flatMap((by) => (by.next > by.from ? { revision: by.next - 1, by } : [])),
    ...rejected.map((by) => ({ revision: by.compacted - 1, by })),
  ];
}

/** The highest revision observed before an event. */
class SeenBefore {
  /** In completion order, with strictly increasing revisions. */
  readonly #highest: Seen[] = [];

  constructor(seen: Seen[]) {
    for (const each of seen.sort((a, b) => a.by.completion - b.by.completion))
      if (each.revision > (this.#highest.at(-1)?.revision ?? -1)) this.#highest.push(each);
  }

  at(index: number): Seen | undefined {
    let [low, high] = [0, this.#highest.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#highest[middle]!.by.completion < index) low = middle + 1;
      else high = middle;
    }
    return this.#highest[low - 1];
  }
}

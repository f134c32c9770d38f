/** Formats numbers, times and lists consistently for all checkers. */
import { counted, listed, NS_PER_S } from '../../src/index.ts';

export { counted, listed };

const NAMED_MAX = 4;

/** `a, b, c and 17 more`. */
export function abridged(items: readonly string[]): string {
  if (items.length <= NAMED_MAX) return listed(items);
  return listed([...items.slice(0, NAMED_MAX - 1), `${items.length - NAMED_MAX + 1} more`]);
}

/** `once`, `twice`, `3 times`. */
export function howOften(count: number): string {
  return count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;
}

/** With a key before it, a message of this length still fits a line of the console. */
const MESSAGE_CHARS_MAX = 172;

/** The first version of a message that is short enough, or else the last one. */
export function fitting(...versions: readonly string[]): string {
  return versions.find(({ length }) => length <= MESSAGE_CHARS_MAX) ?? versions.at(-1)!;
}

/** The dependencies of a cycle as one sentence. A long one loses its asides, or is cut to its last clause. */
export function cycleMessage(clauses: readonly string[]): string {
  const last = clauses.at(-1)!;
  if (clauses.length === 1) return last;
  const full = `${clauses.slice(0, -1).join('; ')}; but ${last}`;
  const closing = `${last}, which closes a cycle of ${clauses.length} dependencies that no order satisfies`;
  return fitting(full, ...[full, closing].map((text) => text.replaceAll(/ \([^()]*\)/g, '')));
}

/** Milliseconds from nanoseconds, to the microsecond. */
export function msOf(ns: number): number {
  return Math.round(ns / 1e3) / 1e3;
}

/** Formats the times of one argument in seconds, with enough digits to distinguish them. */
export function clockFor(timesNs: readonly number[]): (timeNs: number) => string {
  const distinct = new Set(timesNs).size;
  for (const digits of [2, 3, 6]) {
    const texts = new Set(timesNs.map((timeNs) => (timeNs / NS_PER_S).toFixed(digits)));
    if (texts.size === distinct) return (timeNs) => `${(timeNs / NS_PER_S).toFixed(digits)} s`;
  }
  return (timeNs) => `${(timeNs / NS_PER_S).toFixed(9)} s`;
}

/** The predicate for a fault without a heal. A run that is cut short does not get to record the heal. */
export function unhealed(isCutShort = false): string {
  return isCutShort ? 'was still active when the run was cut short' : 'was never healed';
}

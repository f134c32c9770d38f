/** Formats numbers, times and lists consistently for all checkers. */

const NS_PER_S = 1e9;

/** `1 key`, `41 keys`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** `a, b and c`. */
export function listed(items: readonly string[]): string {
  if (items.length < 2) return items.join('');
  return `${items.slice(0, -1).join(', ')} and ${items[items.length - 1]}`;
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

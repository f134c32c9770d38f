/**
 * Chooses which of too many log lines to show. A node logs in bursts. The first lines of a burst say what
 * has happened, such as a demotion, and the later ones describe the work that follows from it.
 */

interface LoggedAt {
  readonly node: string | undefined;
  readonly atMs: number;
}

/** A line begins a burst if its node has been silent for this long. */
const SILENCE_MS = 1000;

/** The bursts take turns, the latest first. `lines` and the result are in time order. */
export function startsOfBursts<T>(lines: readonly T[], countMax: number, locate: (line: T) => LoggedAt): T[] {
  const previous = new Map<string | undefined, { atMs: number; position: number }>();
  const positions = lines.map((line) => {
    const { node, atMs } = locate(line);
    const before = previous.get(node);
    const position = before !== undefined && atMs - before.atMs < SILENCE_MS ? before.position + 1 : 0;
    previous.set(node, { atMs, position });
    return position;
  });
  const ranked = [...positions.keys()].sort((a, b) => positions[a]! - positions[b]! || b - a);
  const kept = new Set(ranked.slice(0, Math.max(0, countMax)));
  return lines.filter((_, index) => kept.has(index));
}

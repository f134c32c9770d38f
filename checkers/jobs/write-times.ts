/**
 * A real node's log line is dated by its arrival, and a stalled control process receives the lines of several
 * nodes at once, in any order. The line also has the node's own clock, whose offset is unknown. Among the
 * lines of that node around the same time, the fastest one shows the offset, and so the delays of the others.
 */
import { type LogLine, NS_PER_MS, NS_PER_S } from '../../src/index.ts';

const WALL_CLOCK = /^\{"t":(\d+),/;
/** A longer window would more often span a jump of the clock, which looks like a delay. */
const WINDOW_NS = 10 * NS_PER_S;

/** The arrival minus the time on the node's clock. Undefined for a simulated line, whose time is exact. */
function lagMsOf({ text, timeNs }: LogLine): number | undefined {
  const wallMs = WALL_CLOCK.exec(text)?.[1];
  return wallMs === undefined ? undefined : timeNs / NS_PER_MS - Number(wallMs);
}

/** When the line was written, on the clock of the run. */
export function writeTimeNs(line: LogLine, logs: readonly LogLine[]): number {
  const lagMs = lagMsOf(line);
  if (lagMs === undefined) return line.timeNs;
  let lagMsMin = lagMs;
  for (const other of logs)
    if (other.node === line.node && Math.abs(other.timeNs - line.timeNs) <= WINDOW_NS)
      lagMsMin = Math.min(lagMsMin, lagMsOf(other) ?? Infinity);
  return line.timeNs - (lagMs - lagMsMin) * NS_PER_MS;
}

/**
 * A real node's log line is dated by its arrival, and a stalled control process receives the lines of several
 * nodes at once, in any order. The line also has the node's own clock, whose offset is unknown. Among the
 * lines of that node around the same time, the fastest one shows the offset, and so the delays of the others.
 *
 * That holds only while the offset is constant: after a jump back by 5 s, every line seems to be 5 s late.
 * The clock of a node is therefore ignored while a clock fault acts on it.
 */
import {
  type FaultRecord,
  isFaultOfKind,
  type LogLine,
  NS_PER_MS,
  NS_PER_S,
  parseLogEvent,
} from '../../src/index.ts';

/** A longer window would more often span a correction of the clock, which looks like a delay. */
const WINDOW_S = 10;
/** A line that was written during a fault may arrive after the heal. */
const HEAL_MARGIN_MS = 1000;
/** The lines that a stall has held back arrive within this time of each other. */
const BURST_NS = 250 * NS_PER_MS;

export interface WriteTime {
  /** On the clock of the run. Lines of other nodes that had arrived by then were written earlier. */
  readonly timeNs: number;
  /** The node's clock was skewed, so the order is unknown for lines that arrived after `timeNs`. */
  readonly isSkewed: boolean;
}

export class WriteTimes {
  readonly #clockFaults: readonly FaultRecord[];
  /** The smallest lag of the lines without skew, by node and second of arrival. */
  readonly #lagsMsMin = new Map<string, number>();

  constructor(logs: readonly LogLine[], faults: readonly FaultRecord[]) {
    this.#clockFaults = faults.filter((fault) => isFaultOfKind(fault, 'clock'));
    for (const line of logs) {
      const lagMs = lagMsOf(line);
      if (lagMs === undefined || this.#isSkewed(line)) continue;
      const key = secondKey(line, 0);
      this.#lagsMsMin.set(key, Math.min(lagMs, this.#lagsMsMin.get(key) ?? Infinity));
    }
  }

  of(line: LogLine): WriteTime {
    const lagMs = lagMsOf(line);
    if (lagMs === undefined) return { timeNs: line.timeNs, isSkewed: false };
    if (this.#isSkewed(line)) return { timeNs: line.timeNs - BURST_NS, isSkewed: true };
    let lagMsMin = lagMs;
    for (let offsetS = -WINDOW_S; offsetS <= WINDOW_S; offsetS++)
      lagMsMin = Math.min(lagMsMin, this.#lagsMsMin.get(secondKey(line, offsetS)) ?? Infinity);
    return { timeNs: line.timeNs - (lagMs - lagMsMin) * NS_PER_MS, isSkewed: false };
  }

  /** An injection that failed names no nodes, but it may have reached any. */
  #isSkewed({ node, timeNs }: LogLine): boolean {
    const arrivalMs = timeNs / NS_PER_MS;
    return this.#clockFaults.some(
      ({ nodes, atMs, untilMs }) =>
        (nodes.length === 0 || nodes.includes(node)) &&
        atMs <= arrivalMs &&
        arrivalMs <= (untilMs ?? Infinity) + HEAL_MARGIN_MS,
    );
  }
}

/** The arrival minus the time on the node's clock. Undefined for a simulated line, whose time is exact. */
function lagMsOf({ text, timeNs }: LogLine): number | undefined {
  const wallMs = parseLogEvent(text)?.wallMs;
  return wallMs === undefined ? undefined : timeNs / NS_PER_MS - wallMs;
}

function secondKey({ node, timeNs }: LogLine, offsetS: number): string {
  return `${node} ${Math.floor(timeNs / NS_PER_S) + offsetS}`;
}

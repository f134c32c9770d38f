/** An anomaly inside the system, such as a violated invariant, has no operations; the logs stand in. */
import { type Anomaly, type LogLine, lastMessages, NS_PER_MS } from '../../../src/index.ts';
import { briefLogText } from '../brief.ts';
import { clip, plainText } from '../format.ts';

const NODES_MAX = 3;
const LINES_MAX = 6;
const RAW_CHARS_MAX = 400;

export interface LastLines {
  /** Events are shown as fields. */
  readonly lines: string;
  /** The lines as they were written; null if `lines` has all of them. */
  readonly rawLines: string | null;
}

/** What one node did last. */
export interface NodeTrail extends LastLines {
  readonly node: string;
  /** The message that it was handling. */
  readonly received: { readonly from: string; readonly message: string } | null;
}

interface Detail {
  readonly node?: unknown;
  readonly nodes?: unknown;
  readonly atMs?: number;
  readonly timeMs?: number;
  readonly received?: { readonly node?: unknown; readonly from?: unknown; readonly message?: unknown };
}

/** For the nodes that the anomaly names, or else for those that logged last before it. */
export function trailsOf({ ops, atNs, detail }: Anomaly, logs: readonly LogLine[]): NodeTrail[] {
  const { node, nodes, atMs, timeMs, received } = (detail ?? {}) as Detail;
  const untilNs = atNs ?? (atMs ?? timeMs ?? Number.NaN) * NS_PER_MS;
  if (ops.length > 0 || Number.isNaN(untilNs)) return [];
  const before = logs.filter((line) => line.timeNs <= untilNs);
  const named = [received?.node, node, nodes].flat().filter((each) => typeof each === 'string');
  const shown = new Set(named.length > 0 ? named : before.map((line) => line.node).reverse());
  return [...shown]
    .slice(0, NODES_MAX)
    .map((id) => ({
      node: plainText(id),
      received:
        received?.node === id ? { from: String(received.from), message: String(received.message) } : null,
      ...lastLinesOf(
        before.filter((line) => line.node === id),
        LINES_MAX,
      ),
    }))
    .filter((trail) => trail.received !== null || trail.lines !== '');
}

export function lastLinesOf(logs: readonly LogLine[], linesMax: number): LastLines {
  const last = lastMessages(logs, linesMax);
  const lines = briefLogText(last);
  const isComplete = last.every(({ text }) => lines.includes(text));
  return {
    lines,
    rawLines: isComplete ? null : last.map(({ text }) => clip(text, RAW_CHARS_MAX)).join('\n'),
  };
}

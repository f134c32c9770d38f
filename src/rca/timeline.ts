/**
 * The context of an anomaly in a run that cannot be replayed: the witness, the active faults, and the last
 * log lines.
 */
import type { LogLine } from '../core/cluster.ts';
import type { FaultRecord } from '../core/faults.ts';
import { type History, NONE } from '../core/history.ts';
import type { Anomaly } from '../core/verdict.ts';
import type { DiagramRow } from '../views/report.ts';
import { invocationText } from './lamport-diagram.ts';

export interface Observed {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
}

/** How long before the witness a fault or log line may matter. */
const BEFORE_MS = 2000;
const LINES_MAX = 20;
const TEXT_LENGTH_MAX = 90;

/** In time order. */
export function timelineOf({ history, logs, faults }: Observed, anomaly: Anomaly): DiagramRow[] {
  const operations = anomaly.ops.flatMap((invocation) => operationRows(history, invocation));
  const times = anomaly.atNs === undefined ? operations.map(({ atMs }) => atMs) : [anomaly.atNs / 1e6];
  const endMs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1) / 1e6;
  const [fromMs, untilMs] =
    times.length === 0 ? [0, endMs] : [Math.min(...times) - BEFORE_MS, Math.max(...times)];
  const isNear = (atMs: number) => atMs >= fromMs && atMs <= untilMs;
  const logged = logs.filter(({ timeNs }) => isNear(timeNs / 1e6)).slice(-LINES_MAX);
  const on = faults.filter((fault) => fault.atMs <= untilMs && (fault.untilMs ?? endMs) >= fromMs);
  const rows = [
    ...operations,
    ...on.flatMap(faultRows),
    ...logged.map(({ node, timeNs, text }): DiagramRow => row('said', timeNs / 1e6, [node], logText(text))),
  ];
  return rows.toSorted((a, b) => a.atMs - b.atMs);
}

function operationRows(history: History, invocation: number): DiagramRow[] {
  const lanes = [`client ${history.processAt(invocation)}`];
  const argument = {
    f: history.fAt(invocation),
    key: history.keyAt(invocation),
    value: history.valueAt(invocation),
  };
  const begin = row('operation', history.timeNsAt(invocation) / 1e6, lanes, invocationText(argument));
  const completion = history.pairOf(invocation);
  if (completion === NONE) return [begin];
  const answer = `${history.typeAt(completion)} ${JSON.stringify(history.valueAt(completion) ?? null)}`;
  return [begin, row('result', history.timeNsAt(completion) / 1e6, lanes, answer)];
}

/** Real nodes log JSON with a timestamp, which the row has already. */
function logText(text: string): string {
  if (!text.startsWith('{')) return text;
  try {
    const { t: _, name, ...fields } = JSON.parse(text) as Readonly<Record<string, unknown>>;
    return `${String(name)} ${JSON.stringify(fields)}`;
  } catch {
    return text;
  }
}

function faultRows({ f, nodes, atMs, untilMs }: FaultRecord): DiagramRow[] {
  const end = untilMs === null ? [] : [row('fault', untilMs, nodes, `end of ${f}`)];
  return [row('fault', atMs, nodes, f), ...end];
}

function row(kind: DiagramRow['kind'], atMs: number, lanes: readonly string[], text: string): DiagramRow {
  return { kind, atMs, lanes, text: text.slice(0, TEXT_LENGTH_MAX) };
}

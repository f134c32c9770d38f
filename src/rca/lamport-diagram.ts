/**
 * A small run as a Lamport diagram: one row per event, in time order, in the lane of its client or node. Each
 * row has a `Detail` level for zooming.
 */
import { isViolation, parseAssertionLine } from '../core/assertion.ts';
import type { LogLine } from '../core/cluster.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import type { Key } from '../core/history/op.ts';
import type { Ending } from '../core/node-event.ts';
import type { DiagramRow, LamportDiagram } from '../views/report.ts';

/** Limits on the rows shown by default, and when zoomed in. */
const STEP_ROWS_MAX = 80;
const ALL_MAX = 400;

/** A diagram of as many of the rows as can be shown. They are in time order. */
export function limitedDiagram(
  all: readonly DiagramRow[],
  nodes: readonly string[],
  faults: readonly FaultRecord[],
): LamportDiagram {
  // The witness is at the end.
  const steps = all.filter(({ detail }) => detail !== 'all');
  const priorityOf = ({ detail, isWitness }: DiagramRow) => (isWitness ? 2 : detail === 'outline' ? 1 : 0);
  const kept = new Set([
    ...steps.toSorted((a, b) => priorityOf(a) - priorityOf(b)).slice(-STEP_ROWS_MAX),
    ...all.filter(({ detail }) => detail === 'all').slice(-ALL_MAX),
  ]);
  const rows = withNodeStates(all, faults, nodes).filter((_, i) => kept.has(all[i]!));
  // Clients, and services that nodes exchange messages with.
  const others = rows.flatMap(({ lanes }) => lanes).filter((lane) => !nodes.includes(lane));
  return {
    lanes: [...new Set(others), ...nodes],
    leftOut: Math.max(0, steps.length - STEP_ROWS_MAX),
    leftOutOfAll: all.length - rows.length,
    rows,
  };
}

/** Each row says which nodes are under a fault after it, and which are down. */
export function withNodeStates(
  rows: readonly DiagramRow[],
  faults: readonly FaultRecord[],
  nodes: readonly string[],
): DiagramRow[] {
  const gone = new Set<string>();
  let lastFaultMs = -1;
  return rows.map((row) => {
    const { kind, atMs, lanes } = row;
    if (kind === 'crash') gone.add(lanes[0]!);
    if (kind === 'start') gone.delete(lanes[0]!);
    if (kind === 'fault') lastFaultMs = atMs;
    // Among simultaneous rows, a fault starts and ends at its own row.
    const isPast = (ms: number | null) => ms !== null && (ms < atMs || ms === lastFaultMs);
    const on = faults.filter((fault) => isPast(fault.atMs) && !isPast(fault.untilMs));
    const hit = nodes.filter((node) =>
      on.some((each) => each.nodes.length === 0 || each.nodes.includes(node)),
    );
    return { ...row, ...(hit.length > 0 && { hit }), ...(gone.size > 0 && { down: [...gone] }) };
  });
}

const PROCESS_LANE = 'process ';

/** A client is named after its process, as in the history and in the messages of checkers. */
export function processLane(process: number | string): string {
  return `${PROCESS_LANE}${process}`;
}

export function isProcessLane(lane: string): boolean {
  return lane.startsWith(PROCESS_LANE);
}

/** Of the lines that report assertions, only violations are of interest. */
export function readableAssertions(line: LogLine): LogLine[] {
  const event = parseAssertionLine(line.text);
  if (event === undefined || 'malformed' in event) return [line];
  return isViolation(event) ? [{ ...line, text: `assertion violated: ${event.message}` }] : [];
}

export function endingText(ending: Ending | undefined): string {
  if (ending === undefined) return 'is killed';
  if (ending.how === 'stopped')
    return ending.status.startsWith('SIG') ? `is ended by ${ending.status}` : `stops with ${ending.status}`;
  return ending.how === 'power' ? 'loses power' : 'is killed after its grace period';
}

interface Invoked {
  readonly f: string;
  readonly key?: Key | undefined;
  readonly value?: unknown;
}

/** An invocation: `read key 3`, or `write 21 on key 3`. */
export function invocationText(
  { f, key, value }: Invoked,
  format: (value: unknown) => string = JSON.stringify,
): string {
  if (value === undefined || value === null) return key === undefined ? f : `${f} key ${key}`;
  return `${f} ${format(value)}${key === undefined ? '' : ` on key ${key}`}`;
}

/** An invocation of a history, in the notation of its workload if there is one. */
export function invocationTextAt(history: History, op: number, format?: (value: unknown) => string): string {
  const wording = history.wordingAt(op);
  return wording ? `${history.fAt(op)} ${wording.argument}` : invocationText(history.op(op), format);
}

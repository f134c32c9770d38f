/**
 * A small run as a Lamport diagram: one row per event, in time order, in the lane of its client or node. Each
 * row has a `Detail` level for zooming.
 */
import { isViolation, parseAssertionLine } from '../core/assertion.ts';
import type { LogLine } from '../core/cluster.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import type { Key } from '../core/history/op.ts';
import type { Ending, NodeEvent } from '../core/node-event.ts';
import { messageKind, messageText, type SentMessage } from '../core/sent-message.ts';
import type { Detail, DiagramRow, LamportDiagram } from '../views/report.ts';
import type { PassingRun } from './nearest-passing-run.ts';
import type { RecordedReplay } from './recorded-replay.ts';

export type DiagramInput = Omit<RecordedReplay, 'valid'>;

/** Limits on the rows shown by default, and when zoomed in. */
const STEP_ROWS_MAX = 80;
const ALL_MAX = 400;
const TEXT_LENGTH_MAX = 110;

export function diagramOf(
  replay: DiagramInput,
  nodes: readonly string[],
  decisive: readonly SentMessage[],
): LamportDiagram {
  const { history, messages, events, witness } = replay;
  const lines = replay.lines.flatMap(readableAssertions);
  const lifecycle = events.filter(({ kind, timeNs }) => kind !== 'synced' && timeNs > 0).map(eventRow);
  const shown = [...operationRows(history, witness), ...lifecycle];
  const numbers = new Set(decisive.map(({ number }) => number));
  const sent = messages.map((each) => messageRow(each, numbers.has(each.number) ? 'steps' : 'all'));
  const room = Math.max(0, STEP_ROWS_MAX - shown.length - decisive.length);
  const logged = lines.map((each, i) => logRow(each, i >= lines.length - room ? 'steps' : 'all'));
  const all = [...shown, ...syncRows(events), ...sent, ...logged].sort((a, b) => a.atMs - b.atMs);
  return limitedDiagram(all, nodes, replay.faults);
}

/** A diagram of as many of the rows as can be shown. They are in time order. */
export function limitedDiagram(
  all: readonly DiagramRow[],
  nodes: readonly string[],
  faults: readonly FaultRecord[],
): LamportDiagram {
  // The witness is at the end.
  const steps = all.filter(({ detail }) => detail !== 'all');
  const kept = new Set([
    ...steps.slice(-STEP_ROWS_MAX),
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

/** The rows of the nearest passing run from where it diverges, with the counterparts of decisive messages. */
export function passingRunRows(
  { divergesNs, replay, change }: PassingRun,
  nodes: readonly string[],
  decisive: readonly SentMessage[],
): DiagramRow[] {
  const after = replay.messages.filter(({ sentNs }) => sentNs >= divergesNs);
  const isChanged = ({ number }: SentMessage) => 'message' in change && change.message.number === number;
  const counterparts = new Set(decisive.map((each) => after.find((other) => isSameKind(each, other))));
  const shown = after.filter((message) => isChanged(message) || counterparts.has(message));
  const { rows } = diagramOf(replay, nodes, shown);
  return rows.filter(({ atMs }) => atMs >= divergesNs / 1e6);
}

function isSameKind(one: SentMessage, other: SentMessage): boolean {
  return (
    one.from === other.from && one.to === other.to && messageKind(one.message) === messageKind(other.message)
  );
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

/** A client operation has two rows: invocation and completion. */
function operationRows(history: History, witness: readonly number[]): DiagramRow[] {
  return Array.from({ length: history.length }, (_, i): DiagramRow | null => {
    const at = { timeNs: history.timeNsAt(i), detail: 'outline' } as const;
    const type = history.typeAt(i);
    const value = history.valueAt(i);
    const f = history.fAt(i);
    if (!history.isClient(i)) {
      const { nodes = [], ...rest } = (value ?? {}) as { nodes?: readonly string[] };
      const how = Object.keys(rest).length === 0 ? null : rest;
      // The completion of a nemesis operation adds nothing.
      return type === 'invoke' ? row('fault', at, nodes, invocationText({ f, value: how })) : null;
    }
    const lanes = [processLane(history.processAt(i))];
    const shown =
      type === 'invoke'
        ? row('operation', at, lanes, invocationText({ f, value, key: history.keyAt(i) }))
        : row('result', at, lanes, `${type} ${JSON.stringify(value ?? null)}`);
    const isWitness = witness.includes(i) || witness.includes(history.pairOf(i));
    const node = type === 'invoke' ? undefined : history.nodeOf(i);
    return { ...shown, ...(isWitness && { isWitness }), ...(node !== undefined && { node }) };
  }).filter((each) => each !== null);
}

function messageRow({ sentNs, arrivesNs, from, to, message }: SentMessage, detail: Detail): DiagramRow {
  const sent = row('message', { timeNs: sentNs, detail }, [from, to], messageText(message));
  return arrivesNs === null ? { ...sent, isStopped: true } : { ...sent, arrivesMs: arrivesNs / 1e6 };
}

/** Of the lines that report assertions, only violations are of interest. */
export function readableAssertions(line: LogLine): LogLine[] {
  const event = parseAssertionLine(line.text);
  if (event === undefined || 'malformed' in event) return [line];
  return isViolation(event) ? [{ ...line, text: `assertion violated: ${event.message}` }] : [];
}

function logRow({ timeNs, node, text }: LogLine, detail: Detail): DiagramRow {
  return row('said', { timeNs, detail }, [node], text);
}

/** The last sync before lost writes is shown: it marks what survived. */
function syncRows(events: readonly NodeEvent[]): DiagramRow[] {
  const syncs = events.filter((each) => each.kind === 'synced');
  const lasts = events
    .filter(({ kind }) => kind === 'lost-writes')
    .map((loss) => syncs.findLast(({ node, timeNs }) => node === loss.node && timeNs <= loss.timeNs));
  return syncs.map((each) => ({ ...eventRow(each), detail: lasts.includes(each) ? 'steps' : 'all' }));
}

function eventRow(event: NodeEvent): DiagramRow {
  const of = (kind: DiagramRow['kind'], text: string) =>
    row(kind, { timeNs: event.timeNs, detail: 'outline' }, [event.node], text);
  switch (event.kind) {
    case 'started':
      return of('start', 'starts');
    case 'killed':
      return of('crash', endingText(event.ending));
    case 'exited':
      return of('crash', 'exits');
    case 'lost-writes':
      return of('crash', `loses ${event.bytes} unsynced ${event.bytes === 1 ? 'byte' : 'bytes'}`);
    case 'file':
    case 'network':
      return { ...of('said', event.text), detail: 'all' };
    case 'synced':
      return of('sync', `has synced ${event.file ?? 'its directory'}`);
  }
}

export function endingText(ending: Ending | undefined): string {
  if (ending === undefined) return 'is killed';
  if (ending.how === 'stopped')
    return ending.status.startsWith('SIG') ? `is ended by ${ending.status}` : `stops with ${ending.status}`;
  return ending.how === 'power' ? 'loses power' : 'is killed after its grace period';
}

interface At {
  readonly timeNs: number;
  readonly detail: Detail;
}

function row(
  kind: DiagramRow['kind'],
  { timeNs, detail }: At,
  lanes: readonly string[],
  text: string,
): DiagramRow {
  return { kind, detail, atMs: timeNs / 1e6, lanes, text: text.slice(0, TEXT_LENGTH_MAX) };
}

interface Invoked {
  readonly f: string;
  readonly key?: Key | undefined;
  readonly value?: unknown;
}

/** An invocation: `write key 3 21`. */
export function invocationText({ f, key, value }: Invoked): string {
  const on = key === undefined ? '' : ` key ${key}`;
  return `${f}${on}${value === undefined || value === null ? '' : ` ${JSON.stringify(value)}`}`;
}

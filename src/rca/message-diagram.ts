/**
 * The messages around an anomaly of a recorded run, as a Lamport diagram. A run has far too many to draw, so
 * it shows those sent during each operation of the witness, and those that spread from its node.
 */

import type { FaultRecord } from '../core/faults/faults.ts';
import { type History, NONE } from '../core/history/history.ts';
import { recipientOf } from '../core/history/recipient.ts';
import type { MessageEvent } from '../core/message-event.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';
import { clipped } from '../core/wording.ts';
import type { DiagramRow, LamportDiagram } from '../views/report.ts';
import { invocationText, isProcessLane, processLane, withNodeStates } from './lamport-diagram.ts';
import { bodyText } from './plain-text.ts';

/** A longer witness is represented by its first and last operations. */
const OPS_MAX = 6;
/** Per operation: messages while it is in flight, and those that spread from it until `MARGIN_NS` later. */
const DURING_MAX = 16;
const SPREAD_MAX = 12;
const MARGIN_NS = 1e9;
/** Before the failure of a node. */
const BEFORE_MAX = 20;
const TEXT_CHARS_MAX = 140;

/** The recorded events that the predicate accepts, in time order. */
export type EventReader = (isWanted: (timeNs: number, id: number) => boolean) => Iterable<MessageEvent>;

export interface MessageDiagramInput {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  readonly anomaly: Anomaly;
  readonly read: EventReader;
}

type Send = MessageEvent & { readonly to: string };

/** Null if no message belongs to the anomaly. */
export function messageDiagram(input: MessageDiagramInput): LamportDiagram | null {
  const { history, faults, nodes, anomaly, read } = input;
  const all = anomaly.ops.filter((op) => op < history.length && history.isClient(op));
  const ops = all.length <= OPS_MAX ? all : [...all.slice(0, OPS_MAX / 2), ...all.slice(-OPS_MAX / 2)];
  const sends = ops.length > 0 ? aroundOperations(ops, input) : beforeFailure(input);
  if (sends.length === 0) return null;
  const ids = new Set(sends.map(({ id }) => id));
  const receipts = [...read((_, id) => ids.has(id))].filter(({ to }) => to === undefined);
  const events = [
    ...ops.flatMap((op) => operationRows(history, op)),
    ...sends.map((send) => messageRow(send, receipts)),
  ].sort((a, b) => a.atMs - b.atMs);
  const used = new Set(
    events.flatMap(({ lanes, node }) => [...lanes, ...(node === undefined ? [] : [node])]),
  );
  const clients = [...used].filter(isProcessLane);
  const usedNodes = nodes.filter((node) => used.has(node));
  const lanes = [...new Set([...clients, ...usedNodes, ...used])];
  return { lanes, leftOut: 0, rows: withFaults(events, faults, usedNodes) };
}

function aroundOperations(ops: readonly number[], { history, read }: MessageDiagramInput): Send[] {
  const spans = ops.map((op) => {
    const end = history.pairOf(op) === NONE ? history.length - 1 : history.pairOf(op);
    return { fromNs: history.timeNsAt(op), toNs: history.timeNsAt(end), node: recipientOf(history, end) };
  });
  const isNear = (timeNs: number) =>
    spans.some(({ fromNs, toNs }) => fromNs <= timeNs && timeNs <= toNs + MARGIN_NS);
  // The rows of an operation stand for its request and reply.
  const near = [...read(isNear)].filter(({ at, to = at }) => !isClient(at) && !isClient(to));
  const chosen = spans.flatMap(({ fromNs, toNs, node }) => {
    const until = (endNs: number) => near.filter(({ timeNs }) => fromNs <= timeNs && timeNs <= endNs);
    const isOwn = ({ at, to }: Send) => at === node || to === node;
    const during = until(toNs).filter(isSend);
    const ownFirst = [...during.filter(isOwn), ...during.filter((send) => !isOwn(send))];
    return [
      ...ownFirst.slice(0, DURING_MAX),
      ...spreadFrom(node, until(toNs + MARGIN_NS)).slice(0, SPREAD_MAX),
    ];
  });
  return [...new Set(chosen)].sort((a, b) => a.id - b.id);
}

/**
 * The first message on each link that can carry news of the node: from it, or from one that it has reached.
 */
function spreadFrom(node: string | undefined, events: readonly MessageEvent[]): Send[] {
  const reached = new Set([node]);
  const byLink = new Map<string, Send>();
  const ids = new Set<number>();
  for (const event of events) {
    const link = `${event.at} ${event.to}`;
    if (!isSend(event)) {
      if (ids.has(event.id)) reached.add(event.at);
    } else if (reached.has(event.at) && !byLink.has(link)) {
      byLink.set(link, event);
      ids.add(event.id);
    }
  }
  return [...byLink.values()];
}

function beforeFailure({ anomaly: { atNs, detail }, read }: MessageDiagramInput): Send[] {
  const { node } = Object(detail) as { node?: string };
  if (atNs === undefined) return [];
  const near = [...read((timeNs) => atNs - 5 * MARGIN_NS <= timeNs && timeNs <= atNs)].filter(isSend);
  return near.filter(({ at, to }) => at === node || to === node).slice(-BEFORE_MAX);
}

function isSend(event: MessageEvent): event is Send {
  return event.to !== undefined;
}

function isClient(address: string): boolean {
  return /^c\d+$/.test(address);
}

function laneOf(address: string): string {
  return isClient(address) ? processLane(address.slice(1)) : address;
}

function operationRows(history: History, op: number): DiagramRow[] {
  const lanes = [processLane(history.processAt(op))];
  const row = (kind: DiagramRow['kind'], index: number, text: string): DiagramRow => {
    return {
      kind,
      atMs: history.timeNsAt(index) / 1e6,
      lanes,
      text: clipped(text, TEXT_CHARS_MAX),
      isWitness: true,
    };
  };
  const invocation = row('operation', op, invocationText(history.op(op)));
  const end = history.pairOf(op);
  if (end === NONE) return [invocation];
  const { type, value, error } = history.op(end);
  const node = recipientOf(history, end);
  const result = row('result', end, `${type} ${error ?? JSON.stringify(value ?? null)}`);
  return [
    invocation,
    { ...result, ...(node !== undefined && { node }), ...(type === 'info' && { isIndeterminate: true }) },
  ];
}

function messageRow({ id, timeNs, at, to, body = '' }: Send, receipts: readonly MessageEvent[]): DiagramRow {
  const [first, second] = receipts.filter((receipt) => receipt.id === id);
  return {
    kind: 'message',
    atMs: timeNs / 1e6,
    lanes: [laneOf(at), laneOf(to)],
    text: clipped(bodyText(body), TEXT_CHARS_MAX) + (second === undefined ? '' : ' (delivered twice)'),
    ...(first === undefined ? { isStopped: true } : { arrivesMs: first.timeNs / 1e6 }),
  };
}

/** Adds a row for each fault that is active at one of the rows, and marks the lanes that it affects. */
function withFaults(
  rows: readonly DiagramRow[],
  faults: readonly FaultRecord[],
  lanes: readonly string[],
): DiagramRow[] {
  const isActive = ({ atMs, untilMs }: FaultRecord, ms: number) =>
    atMs <= ms && ms < (untilMs ?? Number.POSITIVE_INFINITY);
  const relevant = faults.filter((fault) => rows.some(({ atMs }) => isActive(fault, atMs)));
  const faultRows = relevant.flatMap(({ nemesis, nodes, atMs, untilMs }): DiagramRow[] => {
    const row = { kind: 'fault', lanes: nodes.filter((node) => lanes.includes(node)) } as const;
    const start = { ...row, atMs, text: `${nemesis} of ${nodes.join(' ') || 'the network'}` };
    return untilMs === null ? [start] : [start, { ...row, atMs: untilMs, text: `${nemesis} healed` }];
  });
  const all = [...faultRows, ...rows].sort((a, b) => a.atMs - b.atMs);
  return withNodeStates(all, relevant, lanes);
}

/**
 * The timeline of an anomaly in a run that cannot be replayed: the witness, the faults, and the log lines
 * that set this run apart.
 */

import type { LogLine } from '../core/cluster.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import { withoutHealWaits } from '../core/faults/heal-waits.ts';
import { isStepFault } from '../core/faults/protocol-step.ts';
import { isClientErrorLine } from '../core/harness-lines.ts';
import { type History, NONE } from '../core/history/history.ts';
import { recipientOf } from '../core/history/recipient.ts';
import { startsOfBursts } from '../core/log-bursts.ts';
import { withMessagesFolded } from '../core/log-messages.ts';
import { citedOperations } from '../core/verdict/cited-operations.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';
import { clippedToFit } from '../core/wording.ts';
import type { NodeSpan } from '../views/node-spans.ts';
import type { DiagramRow } from '../views/report.ts';
import { stepHitText } from './conclusion/wording/step-faults.ts';
import { invocationTextAt, processLane, readableAssertions, withNodeStates } from './lamport-diagram.ts';
import {
  type ComparedLogs,
  distinctiveLines,
  type LogGroup,
  linesAtStepDown,
  withoutCommonLines,
} from './log-templates.ts';
import { eventText, valueText } from './plain-text.ts';
import { notableHits, tracedHits } from './steps/step-hits.ts';

export interface RecordedEvents {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
  readonly isSimulated?: boolean | undefined;
  /** The term of a leader that acknowledged the witness's write, if it ended before the failure. */
  readonly lostTerm?: NodeSpan | undefined;
}

/** How long before the witness a fault or log line may matter. */
const BEFORE_MS = 2000;
const LINES_MAX = 24;
/** The first lines of a step-down say what the node did, and the later ones describe its cleanup. */
const KEY_LINES_MAX = 16;
const TEXT_LENGTH_MAX = 110;
const TIMESTAMP_PREFIX = /^.{0,30}?\d\d:\d\d:\d\d[.,\d]*(Z| UTC)?\]?\s+/;

/** From the first invocation of the witness to its last completion; the whole run if it has no time. */
export function periodOf(history: History, { ops, atNs }: Anomaly): { fromMs: number; untilMs: number } {
  const indices = ops.flatMap((index) => [index, history.pairOf(index)]).filter((index) => index !== NONE);
  const timesNs = atNs === undefined ? indices.map((index) => history.timeNsAt(index)) : [atNs];
  if (timesNs.length === 0) timesNs.push(0, history.length === 0 ? 0 : history.timeNsAt(history.length - 1));
  return { fromMs: Math.min(...timesNs) / 1e6, untilMs: Math.max(...timesNs) / 1e6 };
}

/** In time order. */
export function timelineOf(run: RecordedEvents, anomaly: Anomaly, others: ComparedLogs): DiagramRow[] {
  const { history } = run;
  const { fromMs, untilMs } = periodOf(history, anomaly);
  const ops = citedOperations(anomaly);
  // A step fault is shown where it took effect. That is known only if it was healed.
  const faults = run.faults.filter((each) => !isStepFault(each) || each.untilMs === null);
  const hits = notableHits(tracedHits(history, run.faults), history, ops, untilMs);
  const near = faults.filter(
    (each) => each.atMs <= untilMs && (each.untilMs ?? untilMs) >= fromMs - BEFORE_MS,
  );
  const shown = others.passing.length > 0 ? faults.filter(({ atMs }) => atMs <= untilMs) : near;
  const dated = (records: readonly FaultRecord[]): readonly FaultRecord[] =>
    withoutHealWaits(records, history, run.isSimulated === true);
  // Lines at time 0 are from startup.
  const isInPeriod = ({ timeNs }: LogLine) =>
    timeNs > 0 &&
    timeNs / 1e6 <= untilMs &&
    (others.passing.length > 0 || timeNs / 1e6 >= fromMs - BEFORE_MS);
  const rows = [
    ...ops.flatMap((invocation) => operationRows(history, invocation)),
    ...[...hits].map((each) => row('fault', each.hit.atMs, [each.hit.node], stepHitText(each))),
    ...dated(shown).flatMap(faultRows),
    ...logRows(run, others, isInPeriod),
  ];
  const nodes = [...new Set(faults.flatMap((fault) => fault.nodes))];
  return withNodeStates(
    rows.toSorted((a, b) => a.atMs - b.atMs),
    dated(faults),
    nodes,
  );
}

function operationRows(history: History, invocation: number): DiagramRow[] {
  const lanes = [processLane(history.processAt(invocation))];
  const node = recipientOf(history, invocation);
  const text = invocationTextAt(history, invocation, valueText) + (node === undefined ? '' : ` at ${node}`);
  const rows = [row('operation', history.timeNsAt(invocation) / 1e6, lanes, text)];
  const completion = history.pairOf(invocation);
  if (completion !== NONE) {
    const result = history.wordingAt(invocation)?.result ?? valueText(history.valueAt(completion));
    const response = `${history.typeAt(completion)} ${result}`.trimEnd();
    rows.push(row('result', history.timeNsAt(completion) / 1e6, lanes, response));
  }
  return rows.map((each) => ({ ...each, isWitness: true }));
}

/** The lines of a step-down have priority. If there are any, the lines that all nodes share give way. */
function logRows(
  { logs, lostTerm }: RecordedEvents,
  others: ComparedLogs,
  isInPeriod: (line: LogLine) => boolean,
): DiagramRow[] {
  const lines = withMessagesFolded(logs.filter(({ text }) => !isClientErrorLine(text))).flatMap(
    readableAssertions,
  );
  const stepDown = lostTerm === undefined ? [] : linesAtStepDown(lines, lostTerm).filter(isInPeriod);
  const key = stepDown.slice(0, KEY_LINES_MAX);
  const distinctive = distinctiveLines(lines, others).filter(isInPeriod);
  const nodeCount = key.length === 0 ? Infinity : new Set(lines.map(({ node }) => node)).size;
  const rest = withoutCommonLines(distinctive, nodeCount).filter(
    (line) => !stepDown.some(({ node, template }) => node === line.node && template === line.template),
  );
  const locate = ({ node, timeNs }: LogLine) => ({ node, atMs: timeNs / 1e6 });
  return [
    ...key.map((line): DiagramRow => ({ ...logRow(line), isKey: true })),
    ...startsOfBursts(rest, LINES_MAX - key.length, locate).map(logRow),
  ];
}

function logRow({ node, timeNs, text, count }: LogGroup): DiagramRow {
  return row('said', timeNs / 1e6, [node], (count === 1 ? '' : `(${count} times) `) + logText(text));
}

/** Without the time, which the row has already, and fields that say little. */
function logText(text: string): string {
  return eventText(text.startsWith('{') ? text : text.replace(TIMESTAMP_PREFIX, ''));
}

function faultRows(fault: FaultRecord): DiagramRow[] {
  const { nemesis, f, healedBy, atMs, untilMs } = fault;
  const nodes = affectedNodes(fault);
  const end =
    untilMs === null ? [] : [row('fault', untilMs, nodes, healedBy ?? `end of the ${nemesis} fault`)];
  return [row('fault', atMs, nodes, f), ...end];
}

/** The `nodes` of a bridge partition are those that keep all their links, so its links are used instead. */
function affectedNodes({ nodes, links = [] }: FaultRecord): readonly string[] {
  const ends = [...new Set(links.flat())];
  return ends.length === 0 || nodes.some((node) => ends.includes(node)) ? nodes : ends.sort();
}

function row(kind: DiagramRow['kind'], atMs: number, lanes: readonly string[], text: string): DiagramRow {
  const clipped = clippedToFit(text, TEXT_LENGTH_MAX);
  return { kind, atMs, lanes, text: clipped };
}

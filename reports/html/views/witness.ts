/**
 * An anomaly for a reader: its message, its pictures, its argument, and a table of its operations, each
 * with a bar from invocation to completion. The bars are spaced by event order.
 */
import {
  type Anomaly,
  type AnomalyOrigin,
  type AnomalySeverity,
  type AnomalySymptom,
  anomalyCount,
  anomalyOrigin,
  anomalyTraits,
  type CheckResult,
  type FaultRecord,
  type History,
  type LogLine,
  type MismatchView,
  mismatchView,
  NONE,
  NS_PER_MS,
  type OpExchange,
  recipientOf,
} from '../../../src/index.ts';
import { briefOpText } from '../brief.ts';
import type { Explain, Explanation } from '../explained.ts';
import {
  capitalised,
  clip,
  durationText,
  momentText,
  opText,
  periodText,
  plainText,
  plural,
} from '../format.ts';
import type { Picture } from '../picture.ts';
import { type Swimlanes, swimlanesOf } from '../swimlanes/chart.ts';
import {
  MARKS_MAX,
  type Mark,
  mostRelevant,
  type Scene,
  withAllIfFew,
  witnessScene,
} from '../swimlanes/scene.ts';
import { faultsDuring, lastFaultBefore } from './active-faults.ts';
import { nodesText } from './bands.ts';
import { EXTENT_CHARS_MAX, totalText } from './frequency.ts';
import { type NodeEnd, nodeEndOf } from './node-end.ts';
import { type NodeTrail, trailsOf } from './node-trails.ts';
import { withStepsAsHits } from './step-hits.ts';
import { type Span, type Window, windowOf } from './window.ts';

interface WitnessRow {
  /** From 1; the timeline marks the operation with the same number. 0 for a related operation. */
  readonly number: number;
  /** Why a related operation is shown. */
  readonly role: string | null;
  readonly index: number;
  readonly process: string;
  /** The node that served it, if known. */
  readonly node: string | null;
  /** The label that the argument uses for a transaction: `T1`. */
  readonly label: string | null;
  readonly text: string;
  /** Its key, unless that is the key of the anomaly. */
  readonly otherKey: string | null;
  readonly outcome: string;
  readonly error: string | null;
  readonly at: string;
  readonly lasted: string;
  /** Left end and length of the bar, per cent. */
  readonly x: number;
  readonly width: number;
  /** Its end is unknown: it may take effect at any later time. */
  readonly open: boolean;
  readonly exchanges: readonly OpExchange[];
}

export interface Witness {
  readonly checker: string;
  readonly type: string;
  readonly severity: AnomalySeverity;
  readonly origin: AnomalyOrigin;
  /** With the severity and the origin, these two rank the witness as its anomaly is ranked. */
  readonly symptom: AnomalySymptom;
  readonly detail: unknown;
  /** What broke, in a few words. */
  readonly headline: string;
  /** How many anomalies of this type the checker found: `at least 71`. Null if this is the only one. */
  readonly total: string | null;
  /** A sentence on how far the anomalies of this type reach. */
  readonly extent: string | null;
  readonly key: string | null;
  readonly message: string;
  /** Null if the checker declares none. */
  readonly mismatch: MismatchView | null;
  readonly pictures: readonly Picture[];
  /** Null if the anomaly has no operations, or is drawn as a cycle. */
  readonly swimlanes: Swimlanes | null;
  /** `3 operations`: those of the table, which has every operation of the picture. */
  readonly operations: string;
  readonly hasNodes: boolean;
  readonly hasExchanges: boolean;
  /** The requests start collapsed, because they are many. */
  readonly foldsExchanges: boolean;
  /** The distinct nodes that served its operations. */
  readonly servedBy: string;
  /** The weakest consistency models that forbid it. */
  readonly rulesOut: string | null;
  readonly steps: readonly string[];
  /** The argument starts collapsed, because it is long or a picture shows the same. */
  readonly foldsArgument: boolean;
  readonly rows: readonly WitnessRow[];
  /** `rows`, and the related operations among them. */
  readonly table: readonly WitnessRow[];
  readonly hiddenRowCount: number;
  /** Faults that were active in the window. */
  readonly faults: readonly string[];
  /** If there were none: the one that was healed last before it. */
  readonly earlierFault: string | null;
  /** For a node exit: what happened to the node before. */
  readonly nodeEnd: NodeEnd | null;
  /** For any other dated anomaly without operations. */
  readonly trails: readonly NodeTrail[];
  /** The period of an outage; null for any other anomaly. */
  readonly outage: Span | null;
  /** The state of each node during `outage`. Only the witness of the first screen has it. */
  readonly outageStates: Picture | null;
  /** There is nothing to show but the message. */
  readonly isBare: boolean;
  /** When it happened; null if that is unknown. */
  readonly window: Window | null;
  /** `from 1.000 s to 2.500 s`, or `at 1.000 s` */
  readonly period: string | null;
}

const ROWS_MAX = 30;
const STEPS_MAX = 30;
const QUOTED_LINES_MAX = 40;
const STEPS_OPEN_MAX = 8;
const TEXT_CHARS_MAX = 600;

export interface WitnessSource {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly logs: readonly LogLine[];
  readonly check: CheckResult;
  readonly explain: Explain;
}

export function witnessOf(
  anomaly: Anomaly,
  { history, faults, logs, check, explain }: WitnessSource,
): Witness {
  const explanation = explain({ anomaly, check, history });
  const { headline, scene, pictures, summaries, related = new Map() } = explanation;
  const invocations = invocationsOf(anomaly.ops, history);
  // The contradiction is usually complete with the last operation, so the omission is in the middle.
  const shown = invocations.toSpliced(ROWS_MAX / 2, Math.max(0, invocations.length - ROWS_MAX));
  const window = windowOf(anomaly, invocations, history);
  const hasLanes =
    window !== null && invocations.length > 0 && pictures.every(({ cycle }) => cycle.length === 0);
  const chosen = hasLanes ? (scene ?? plainScene(anomaly, invocations, history, explanation)) : undefined;
  const named = [...related.keys(), ...citedOps(anomaly), ...(chosen?.marks.map(({ op }) => op) ?? [])];
  const all = invocationsOf([...invocations, ...named, ...(chosen?.omitted ?? [])], history);
  const drawn = chosen && withAllIfFew(chosen, all);
  const listed = all.length > ROWS_MAX ? invocationsOf([...shown, ...named], history) : all;
  const own = listed.filter((op) => invocations.includes(op));
  const others = listed.filter((op) => !own.includes(op));
  const table = rowsOf(own, others, { anomaly, history, summaries, related });
  const rows = table.filter(({ role }) => role === null);
  const nodes = [...new Set(all.flatMap((op) => recipientOf(history, op) ?? []))].map(plainText).sort();
  const { count, isLowerBound } = anomalyCount(check, anomaly.type);
  const nodeEnd = nodeEndOf(anomaly, { faults, logs });
  const trails = nodeEnd === null ? trailsOf(anomaly, logs) : [];
  const dated = withStepsAsHits(faults, history);
  const active = window === null || nodeEnd !== null ? [] : faultsDuring(dated, window);
  const steps = anomaly.steps ?? (anomaly.edges ?? []).map((edge) => edge.why);
  const exchangeCount = table.flatMap(({ exchanges }) => exchanges).length;
  const mismatch = mismatchView(anomaly.mismatch);
  const omittedCount = all.length - (drawn?.marks.length ?? 0);
  return {
    checker: check.label ?? check.checker,
    type: anomaly.type,
    ...anomalyTraits(anomaly),
    detail: anomaly.detail,
    origin: anomalyOrigin(anomaly),
    headline,
    pictures,
    total: count > 1 || isLowerBound ? totalText(check, anomaly.type) : null,
    swimlanes:
      drawn && window
        ? swimlanesOf(drawn, { history, faults: dated, summaries, window, omittedCount })
        : null,
    extent: anomaly.extent === undefined ? null : clip(anomaly.extent, EXTENT_CHARS_MAX),
    operations: plural(all.length, 'operation'),
    hasExchanges: exchangeCount > 0,
    foldsExchanges: exchangeCount > STEPS_OPEN_MAX,
    hasNodes: nodes.length > 0,
    servedBy: nodesText(nodes),
    key: anomaly.key === undefined ? null : plainText(anomaly.key),
    message: clip(anomaly.message, TEXT_CHARS_MAX),
    mismatch: mismatch === undefined ? null : { ...mismatch, subject: capitalised(mismatch.subject) },
    rulesOut: (anomaly.rulesOut ?? []).join(', ') || null,
    steps: steps.slice(0, STEPS_MAX).map(stepText),
    foldsArgument: scene !== undefined || pictures.length > 0 || steps.length > STEPS_OPEN_MAX,
    rows,
    table,
    hiddenRowCount: all.length - table.length,
    faults: active,
    earlierFault:
      window === null || nodeEnd !== null || active.length > 0 ? null : lastFaultBefore(dated, window),
    nodeEnd,
    trails,
    outage: outageOf(anomaly, window),
    outageStates: null,
    isBare: table.length + pictures.length + steps.length + trails.length === 0 && !nodeEnd?.lines,
    window,
    period: window === null ? null : periodText(window.fromMs, window.untilMs),
  };
}

/** The operations that the text of an anomaly may name beside those of its proof. */
function citedOps({ mismatch, failedOps = [] }: Anomaly): number[] {
  return [...(Array.isArray(mismatch?.ops) ? mismatch.ops : []), ...failedOps];
}

function outageOf(anomaly: Anomaly, window: Window | null): Span | null {
  if (anomalyTraits(anomaly).symptom !== 'outage') return null;
  const { span } = anomaly;
  return span === undefined ? window : { fromMs: span.fromNs / NS_PER_MS, untilMs: span.untilNs / NS_PER_MS };
}

/** A workload's notation replaces the key, which means nothing to the system under test. */
function shownKey(history: History, op: number): Anomaly['key'] {
  return history.wordingAt(op) === undefined ? history.keyAt(op) : undefined;
}

/** Names each operation as the message and the argument do: by its label, process, index and key. */
function plainScene(
  anomaly: Anomaly,
  invocations: readonly number[],
  history: History,
  { summaries, wrongOps = [] }: Explanation,
): Scene {
  const labels = labelsOf(anomaly);
  const cited = citedOps(anomaly).filter((op) => invocations.includes(op));
  // A message that quotes one of many operations quotes the first. A note would take the room of one mark.
  const ops =
    invocations.length === MARKS_MAX + 1
      ? invocations
      : mostRelevant([invocations[0]!, invocations.at(-1)!, ...cited, ...invocations.toReversed()]).ops;
  const marks = ops.map((op): Mark => {
    const key = shownKey(history, op);
    const otherKey = key !== undefined && key !== anomaly.key && `key ${plainText(key)}`;
    const names = [labels.get(op), `process ${history.processAt(op)}`, `op ${op}`, otherKey];
    const text = summaries?.get(op) ?? briefOpText(history, op);
    return {
      op,
      text,
      note: names.filter(Boolean).join(', '),
      tone: wrongOps.includes(op) ? 'wrong' : 'plain',
    };
  });
  return { ...witnessScene([]), marks };
}

/** The invocations of an anomaly in time order, whichever event of an operation it names. */
function invocationsOf(ops: readonly number[], history: History): number[] {
  const invocations = ops
    .filter((index) => index >= 0 && index < history.length)
    .map((index) => (history.typeAt(index) === 'invoke' ? index : history.pairOf(index)));
  return [...new Set(invocations)].filter((index) => index !== NONE).sort((a, b) => a - b);
}

interface RowSource {
  readonly anomaly: Anomaly;
  readonly history: History;
  readonly summaries: ReadonlyMap<number, string> | undefined;
  readonly related: ReadonlyMap<number, string>;
}

function rowsOf(own: readonly number[], others: readonly number[], source: RowSource): WitnessRow[] {
  const { anomaly, history, summaries, related } = source;
  const invocations = [...own, ...others].sort((a, b) => a - b);
  const labels = labelsOf(anomaly);
  const positions = spacing(invocations, history);
  return invocations.map((index) => {
    const pair = history.pairOf(index);
    const outcome = history.outcomeOf(index);
    const key = shownKey(history, index);
    const open = outcome === 'info';
    const x = positions.get(index)!;
    const end = open || pair === NONE ? 100 : positions.get(pair)!;
    const lastedMs = pair === NONE ? null : (history.timeNsAt(pair) - history.timeNsAt(index)) / NS_PER_MS;
    return {
      number: own.indexOf(index) + 1,
      role: own.includes(index) ? null : (related.get(index) ?? 'shown for context'),
      index,
      process: String(history.processAt(index)),
      node: recipientOf(history, index) === undefined ? null : plainText(recipientOf(history, index)),
      label: labels.get(index) ?? null,
      text: summaries?.get(index) ?? opText(history, index),
      otherKey: key === undefined || key === anomaly.key ? null : plainText(key),
      outcome,
      error: errorOf(history, pair),
      at: momentText(history.timeNsAt(index) / NS_PER_MS),
      lasted: lastedMs === null ? 'never completed' : durationText(lastedMs),
      x: round1(x),
      width: round1(end - x),
      open,
      exchanges: history.exchangesAt(index) ?? [],
    };
  });
}

/** The names that an argument gives its transactions, such as `T1`. */
function labelsOf({ steps = [], detail }: Anomaly): Map<number, string> {
  const { transactions } = Object(detail);
  if (Array.isArray(transactions) && transactions.every((each) => typeof each?.name === 'string'))
    return new Map(transactions.map(({ name, op }) => [op, name]));
  // Releases up to 0.4.0 stored some names only in steps such as `T1 is operation 12 of process 3`.
  const matches = steps.map((step) => /^(T\d+) is .*?operation (\d+)/.exec(step));
  return new Map(matches.flatMap((match) => (match === null ? [] : [[Number(match[2]), match[1]!]])));
}

function errorOf(history: History, pair: number): string | null {
  const error = pair === NONE ? undefined : history.errorAt(pair);
  return error === undefined ? null : plainText(error);
}

/** The position of each event in percent; consecutive events are one step apart. */
function spacing(invocations: readonly number[], history: History): Map<number, number> {
  const ends = invocations.filter((index) => history.outcomeOf(index) !== 'info');
  const events = [...invocations, ...ends.map((index) => history.pairOf(index))].sort((a, b) => a - b);
  const anyOpen = ends.length < invocations.length;
  const step = 100 / Math.max(1, events.length - (anyOpen ? 0 : 1));
  return new Map(events.map((event, i) => [event, i * step]));
}

function round1(value: number): number {
  return Math.round(value * 10) / 10;
}

/** A step may quote a program's output after its first line. The end of that output matters most. */
function stepText(step: string): string {
  const [sentence = '', ...output] = step.split('\n').map((line) => clip(line, TEXT_CHARS_MAX));
  return [capitalised(sentence), ...output.slice(-QUOTED_LINES_MAX)].join('\n');
}

/**
 * An anomaly for a person: the sentence, the argument, and its operations as a small table in which each has
 * a bar for the time between invocation and completion. The bars are spaced by the order of events, as the
 * order is what makes the contradiction; true times stand beside them.
 */
import type { Anomaly, CheckResult, FaultRecord, History, LogLine } from '../../../src/index.ts';
import { NONE } from '../../../src/index.ts';
import type { Explain } from '../explained.ts';
import { capitalised, clip, durationText, momentText, NS_PER_MS, opText, plainText } from '../format.ts';
import type { Picture } from '../picture.ts';
import { faultsDuring } from './active-faults.ts';
import { type NodeEnd, nodeEndOf } from './node-end.ts';

interface WitnessRow {
  /** From 1; the timeline marks the operation with the same number. */
  readonly number: number;
  readonly index: number;
  readonly process: string;
  readonly text: string;
  readonly outcome: string;
  readonly error: string | null;
  readonly at: string;
  readonly lasted: string;
  /** Left end and length of the bar, per cent. */
  readonly x: number;
  readonly width: number;
  /** Its end is unknown: it may take effect at any later time. */
  readonly open: boolean;
}

export interface Witness {
  readonly checker: string;
  readonly type: string;
  /** What broke, in a few words. */
  readonly headline: string;
  readonly key: string | null;
  readonly message: string;
  readonly pictures: readonly Picture[];
  /** There are so many operations that they would push the pictures away. */
  readonly picturesFirst: boolean;
  /** The weakest consistency models that allow no such thing. */
  readonly rulesOut: string | null;
  readonly steps: readonly string[];
  /** Pictures say the same, or it is too long to stand open on the first screen. */
  readonly foldsArgument: boolean;
  readonly rows: readonly WitnessRow[];
  readonly hiddenRowCount: number;
  /** Faults that were on while these operations ran. */
  readonly faults: readonly string[];
  /** Where a node ended by itself: what it went through before. */
  readonly nodeEnd: NodeEnd | null;
  /** From its first invocation to its last completion, or when the node ended; null where it has neither. */
  readonly window: { readonly fromMs: number; readonly untilMs: number } | null;
}

const ROWS_MAX = 30;
const ROWS_BEFORE_PICTURES_MAX = 8;
const STEPS_MAX = 30;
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
  const { headline, pictures, told: described } = explain({ anomaly, check, history });
  const invocations = invocationsOf(anomaly, history);
  const shown = invocations.slice(0, ROWS_MAX);
  const nodeEnd = nodeEndOf(anomaly, { faults, logs });
  const end = nodeEnd === null ? null : { fromMs: nodeEnd.atMs, untilMs: nodeEnd.atMs };
  const window = windowOf(invocations, history) ?? end;
  const steps = anomaly.steps ?? (anomaly.edges ?? []).map((edge) => edge.why);
  return {
    checker: check.checker,
    type: anomaly.type,
    headline,
    pictures,
    picturesFirst: shown.length > ROWS_BEFORE_PICTURES_MAX,
    key: anomaly.key === undefined ? null : plainText(anomaly.key),
    message: clip(anomaly.message, TEXT_CHARS_MAX),
    rulesOut: (anomaly.rulesOut ?? []).join(', ') || null,
    steps: steps.slice(0, STEPS_MAX).map((step) => capitalised(clip(step, TEXT_CHARS_MAX))),
    foldsArgument: pictures.length > 0 || steps.length > STEPS_OPEN_MAX,
    rows: rowsOf(shown, history, described),
    hiddenRowCount: invocations.length - shown.length,
    faults: window === null || nodeEnd !== null ? [] : faultsDuring(faults, window),
    nodeEnd,
    window,
  };
}

/** The invocations of an anomaly in the order of time, whichever end of an operation it names. */
function invocationsOf(anomaly: Anomaly, history: History): number[] {
  const invocations = anomaly.ops
    .filter((index) => index >= 0 && index < history.length)
    .map((index) => (history.typeAt(index) === 'invoke' ? index : history.pairOf(index)));
  return [...new Set(invocations)].filter((index) => index !== NONE).sort((a, b) => a - b);
}

function windowOf(invocations: readonly number[], history: History): Witness['window'] {
  if (invocations.length === 0) return null;
  const times = invocations.flatMap((index) => {
    const pair = history.pairOf(index);
    return [index, pair === NONE ? index : pair].map((i) => history.timeNsAt(i) / NS_PER_MS);
  });
  const fromMs = times.reduce((a, b) => Math.min(a, b));
  return { fromMs, untilMs: times.reduce((a, b) => Math.max(a, b)) };
}

function rowsOf(
  invocations: readonly number[],
  history: History,
  described: ReadonlyMap<number, string> = new Map(),
): WitnessRow[] {
  const place = spacing(invocations, history);
  return invocations.map((index, i) => {
    const pair = history.pairOf(index);
    const outcome = history.outcomeOf(index);
    const open = outcome === 'info';
    const x = place.get(index)!;
    const end = open || pair === NONE ? 100 : place.get(pair)!;
    const lastedMs = pair === NONE ? null : (history.timeNsAt(pair) - history.timeNsAt(index)) / NS_PER_MS;
    return {
      number: i + 1,
      index,
      process: String(history.processAt(index)),
      text: described.get(index) ?? opText(history, index),
      outcome,
      error: errorOf(history, pair),
      at: momentText(history.timeNsAt(index) / NS_PER_MS),
      lasted: lastedMs === null ? 'never completed' : durationText(lastedMs),
      x: round1(x),
      width: round1(end - x),
      open,
    };
  });
}

function errorOf(history: History, pair: number): string | null {
  const error = pair === NONE ? undefined : history.errorAt(pair);
  return error === undefined ? null : plainText(error);
}

/** Where each event stands, per cent: every event that we know of is one step to the right. */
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

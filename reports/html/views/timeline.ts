/**
 * What the timeline needs, as compact columns for the page's own script, which draws them on a canvas: a few
 * bytes an operation, so that twenty thousand of them load at once from a file on disk.
 */
import type { History, LogLine, NodeSpan, RunResult } from '../../../src/index.ts';
import {
  NONE,
  NS_PER_MS,
  NS_PER_US,
  nodeIds,
  recipientOf,
  roundLabel,
  roundName,
} from '../../../src/index.ts';
import { argumentAndResult, plainText } from '../format.ts';
import { type Band, stackBands } from './bands.ts';
import { type Lanes, lanesOf } from './lanes.ts';
import { packedLine, sampleLogs } from './log-sample.ts';
import type { Rates } from './rate.ts';
import { sampleOps } from './sample.ts';
import type { Witness } from './witness.ts';

const OUTCOMES = ['ok', 'fail', 'info'] as const;
const VALUE_CHARS_MAX = 64;
/** Bars drawn at most; beyond that a share of the operations is shown. */
const BARS_MAX = 100_000;
/** Anomalies that one can go through. */
const ANOMALIES_MAX = 60;
const NODES_MAX = 30;

/** Numbers texts in order of appearance, so that each is stored once. */
class Texts {
  readonly all: string[] = [];
  readonly #codes = new Map<string, number>();

  code(text: string | null | undefined): number {
    if (text === null || text === undefined) return NONE;
    const known = this.#codes.get(text);
    if (known !== undefined) return known;
    this.#codes.set(text, this.all.length);
    return this.all.push(text) - 1;
  }
}

export interface TimelineSource {
  readonly result: RunResult;
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly nodeSpans: readonly NodeSpan[];
  readonly bands: readonly Band[];
  readonly rates: Rates;
  /** All that are shown on the page, the one that it leads with first. */
  readonly witnesses: readonly Witness[];
  readonly endMs: number;
}

/** Plain data, for JSON. Times are whole microseconds; -1 stands for none. */
export function timelineOf(source: TimelineSource) {
  const { result, history, bands, endMs } = source;
  const witnesses = datedWitnesses(source.witnesses);
  const marks = witnesses.flatMap(({ rows }) => rows.map((row) => row.index));
  const { chosen, total, weights, classes } = sampleOps(history, {
    marks,
    faults: result.faults,
    max: BARS_MAX,
  });
  const texts = new Texts();
  const lanes = lanesOf(history, result.scenario.concurrency);
  const stack = stackBands(bands);
  return {
    endUs: Math.ceil(endMs * NS_PER_US),
    laneCount: lanes.count,
    laneNoun: lanes.noun,
    laneNumbers: lanes.numbers,
    ...roundsOf(result, endMs),
    bandRowCount: stack.rowCount,
    bands: bands.map((band, i) => ({
      row: stack.rows[i]!,
      colour: band.colour,
      from: toUs(band.fromMs),
      until: toUs(band.untilMs),
      label: band.label,
      title: band.title,
    })),
    total,
    shown: chosen.length,
    anomalies: witnesses.map((witness) => ({
      marks: witness.rows.map((row) => row.index),
      view: viewOf(witness, endMs),
      // Operations of other keys have no part in it, and step back.
      key: texts.code(witness.key),
      headline: witness.headline,
    })),
    ...nodesOf(source, lanes, chosen),
    rates: ratesFor(source.rates),
    weights,
    ops: { ...columnsOf(chosen, { history, texts, laneOf: lanes.of }), sampleClass: classes },
    texts: texts.all,
  };
}

/** The anomalies that the timeline can show. The strip refers to them by their position in this list. */
export function datedWitnesses(witnesses: readonly Witness[]): Witness[] {
  return witnesses.filter(({ window }) => window !== null).slice(0, ANOMALIES_MAX);
}

function toUs(ms: number): number {
  return Math.round(ms * NS_PER_US);
}

/** A round lasts until the next begins, and the last until its faults are healed. */
function roundsOf({ valid, scenario, evidence, failingRound }: RunResult, endMs: number) {
  const spans = evidence?.rounds ?? [];
  const rounds = spans.map(({ beginMs, healedMs = endMs }, i) => ({
    from: toUs(beginMs),
    until: toUs(spans[i + 1]?.beginMs ?? healedMs),
    label: plainText(`${i + 1} ${roundLabel(scenario.rounds?.[i])}`),
    title: plainText(roundName(scenario, i)),
  }));
  const index = valid === false ? (failingRound?.index ?? NONE) : NONE;
  return { rounds, failingRound: index < rounds.length ? index : NONE };
}

/** The nodes with their states and logs. */
function nodesOf(source: TimelineSource, lanes: Lanes, ops: readonly number[]) {
  const { result, history, logs, nodeSpans, witnesses } = source;
  const { scenario } = result;
  const isKnown = lanes.noun === 'thread';
  const own = isKnown ? (scenario.nodeNames ?? nodeIds(scenario.nodes)) : [];
  const serving = new Set(ops.flatMap((op) => recipientOf(history, op) ?? []));
  const nodes = [...new Set([...own, ...serving, ...logs.map(({ node }) => node)])].slice(0, NODES_MAX);
  const nodeOf = (name: string) => nodes.indexOf(name);
  const lines = sampleLogs(logs, witnesses[0]?.window ?? null).filter(({ node }) => nodeOf(node) >= 0);
  const spans = nodeSpans.filter(({ node }) => nodeOf(node) >= 0);
  return {
    nodes: nodes.map((name) => plainText(name)),
    hasServingNodes: serving.size > 0,
    nodeSpans: spans.map(({ node, fromMs, untilMs, kind, label }) => ({
      node: nodeOf(node),
      from: toUs(fromMs),
      until: toUs(untilMs),
      kind,
      label,
    })),
    logs: {
      at: lines.map(({ timeNs }) => Math.round(timeNs / NS_PER_US)),
      node: lines.map(({ node }) => nodeOf(node)),
      text: lines.map(({ text }) => packedLine(text)),
    },
  };
}

/** Of all operations, also where only a share of them is in the page. */
function ratesFor({ stepMs, steps }: Rates) {
  const perSecond = (outcome: (typeof OUTCOMES)[number]) =>
    steps[outcome].map((step) => Math.round(step.perSecond * 10) / 10);
  return { stepUs: toUs(stepMs), perSecond: OUTCOMES.map(perSecond) };
}

interface Encoding {
  readonly history: History;
  readonly texts: Texts;
  laneOf(process: number): number;
}

function columnsOf(chosen: readonly number[], { history, texts, laneOf }: Encoding) {
  const process = (index: number) => history.processAt(index) as number;
  const pair = (index: number) => history.pairOf(index);
  const values = chosen.map((index) => argumentAndResult(history, index, VALUE_CHARS_MAX));
  const keys = chosen.map((index) => history.keyAt(index));
  return {
    index: chosen,
    start: deltas(chosen.map((index) => Math.round(history.timeNsAt(index) / NS_PER_US))),
    length: chosen.map((index) => lengthUs(history, index)),
    lane: chosen.map((index) => laneOf(process(index))),
    process: chosen.map(process),
    outcome: chosen.map((index) => OUTCOMES.indexOf(history.outcomeOf(index))),
    f: chosen.map((index) => texts.code(history.fAt(index))),
    key: keys.map((key) => texts.code(key === undefined ? null : plainText(key))),
    argument: values.map(({ argument }) => texts.code(argument)),
    output: values.map(({ output }) => texts.code(output)),
    node: chosen.map((index) => texts.code(nodeText(history, index))),
    error: chosen.map((index) => texts.code(errorAt(history, pair(index)))),
  };
}

function nodeText(history: History, op: number): string | null {
  const node = recipientOf(history, op);
  return node === undefined ? null : plainText(node);
}

function errorAt(history: History, pair: number): string | null {
  const error = pair === NONE ? undefined : history.errorAt(pair);
  return error === undefined ? null : plainText(error);
}

/** Length of the bar; -1 where the operation never ended. */
function lengthUs(history: History, index: number): number {
  const pair = history.pairOf(index);
  if (pair === NONE) return NONE;
  return Math.max(0, Math.round((history.timeNsAt(pair) - history.timeNsAt(index)) / NS_PER_US));
}

/** Each number less the one before: small numbers are short texts. */
function deltas(numbers: readonly number[]): number[] {
  return numbers.map((number, i) => number - (numbers[i - 1] ?? 0));
}

/** Around the witness, with room on both sides. */
function viewOf(witness: Witness, endMs: number): [number, number] {
  const window = witness.window!;
  const room = Math.max(2, (window.untilMs - window.fromMs) * 0.2);
  const from = Math.max(0, window.fromMs - room);
  const until = Math.min(endMs, window.untilMs + room);
  return [Math.floor(from * NS_PER_US), Math.ceil(until * NS_PER_US)];
}

export type Timeline = ReturnType<typeof timelineOf>;

/** When the last event of the history happened. */
export function lastOpMs(history: History): number {
  return history.length === 0 ? 0 : history.timeNsAt(history.length - 1) / NS_PER_MS;
}

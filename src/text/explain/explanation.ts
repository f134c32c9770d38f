/** The explanation of a failure, as console text and JSON. */
import { messageText } from '../../core/sent-message.ts';
import type { ChangeResult } from '../../rca/counterfactuals.ts';
import {
  type Counterfactual,
  type CurvePoint,
  type Decision,
  type Explanation,
  isHigher,
  type Ratio,
  share,
} from '../../rca/explain.ts';
import { nodesOf } from '../../rca/planned-faults.ts';
import type { Cause, DiagramRow } from '../../views/report.ts';
import { moment, plural } from '../format.ts';
import { changeLines, changeText, faultAt, timingText } from './counterfactual.ts';
import { runStepLines } from './steps.ts';

const BAR_WIDTH = 20;
/** A ratio of fewer reruns says nothing. */
const SAMPLE_MIN = 10;

/** What the failure needs, and when it was decided. */
export function findingsOf(explanation: Explanation): string[] {
  const { baseline, counterfactuals, decisive, messageCount, messagesTried, decided } = explanation;
  const messages = `${plural(messagesTried, 'message')} between nodes`;
  const among = messagesTried === messageCount ? `of ${messages}` : `of the last ${messages}`;
  return [
    ...(baseline.futures < SAMPLE_MIN ? [] : [latencyLine(baseline)]),
    ...counterfactualLines(counterfactuals, explanation.changeResults),
    ...(decided === null ? [] : [decisionLine(decided)]),
    ...(messagesTried === 0 ? [] : [decisiveText(decisive.length, among)]),
    ...changeLines(explanation),
    ...(explanation.isComplete ? [] : ['The budget ran out before all counterfactuals were measured.']),
  ];
}

/** Shrinking leaves no slack in the timing, so this does not say how rare the bug is. */
function latencyLine(baseline: Ratio): string {
  const meaning =
    baseline.failing === 0 ? ': the shrunk run needs its exact timing, though the bug may not' : '';
  return `With different latencies, ${of(baseline)}${meaning}.`;
}

function decisiveText(count: number, among: string): string {
  if (count === 0) return `None ${among} is decisive on its own.`;
  const verdict =
    count === 1
      ? 'is decisive: the run passes without it'
      : 'are decisive: the run passes without any one of them';
  return `${count} ${among} ${verdict}.`;
}

function counterfactualLines(
  all: readonly Counterfactual[],
  changeResults: readonly ChangeResult[],
): string[] {
  const measured = all.filter(({ withIt }) => isHigher(withIt, { ...withIt, failing: 0 }));
  return measured.map(({ fault, withIt, without }) => {
    const ratios = `${of(withIt)} with it, ${without.failing}/${without.futures} without`;
    const verdict = `The fault ${faultAt(fault)} ${necessity(withIt, without)}: ${ratios}.`;
    return [verdict, timingText(fault, changeResults)].filter((each) => each !== undefined).join(' ');
  });
}

/** The steps or the Lamport diagram as text, followed by the nearest passing run from where it diverges. */
export function diagramLines({ story, twin, steps }: Pick<Cause, 'story' | 'twin' | 'steps'>): string[] {
  if (steps !== undefined) return [...runStepLines(steps), ...(twin ? ['', ...twin.sentences] : [])];
  const { leftOut } = story;
  const rows = story.rows.filter(isShown);
  const earlier = leftOut === 0 ? [] : [`  … after ${plural(leftOut, 'earlier row')}`];
  if (twin === undefined || twin === null) return [...earlier, ...rowLines(rows)];
  const past = rows.filter(({ atMs }) => atMs < twin.partsMs);
  const divergence = `  ${moment(twin.partsMs * 1e6).padStart(10)}  ${'─'.repeat(12)} the nearest passing run diverges here`;
  return [
    ...earlier,
    ...rowLines(past),
    divergence,
    ...rowLines(rows.slice(past.length)),
    '',
    ...twin.sentences,
    ...rowLines(twin.rows.filter(isShown)),
  ];
}

function isShown({ detail }: DiagramRow): boolean {
  return detail !== 'all';
}

export function rowLines(rows: readonly DiagramRow[]): string[] {
  const locations = rows.map(({ lanes, kind }) => lanes.join(kind === 'message' ? ' → ' : ' '));
  const width = Math.max(...locations.map((location) => location.length));
  return rows.map(({ atMs, text, kind, isWitness }, i) => {
    const mark = isWitness && kind === 'result' ? '  ← anomaly' : '';
    return `  ${moment(atMs * 1e6).padStart(10)}  ${locations[i]!.padEnd(width)}  ${text}${mark}`;
  });
}

export function curveLines({ curve, decided }: Explanation): string[] {
  if (decided === null) return [];
  return ['Probability of the failure, given the run up to this time:', ...cornersOf(curve).map(pointLine)];
}

/** Omits the inner points of flat stretches. */
function cornersOf(curve: readonly CurvePoint[]): CurvePoint[] {
  return curve.filter(({ failing }, i) => {
    return curve[i - 1]?.failing !== failing || curve[i + 1]?.failing !== failing;
  });
}

function pointLine(at: CurvePoint): string {
  const filled = Math.round(share(at) * BAR_WIDTH);
  const bar = '█'.repeat(filled) + '·'.repeat(BAR_WIDTH - filled);
  return `  ${moment(at.atNs).padStart(10)}  ${bar}  ${of(at)}`;
}

function decisionLine({ fromNs, toNs, before, after }: Decision): string {
  const rise = `${of(before)} before, ${of(after)} after`;
  return `The failure becomes likely between ${moment(fromNs)} and ${moment(toNs)}: ${rise}.`;
}

/** This run may need a fault that the failure in general does not. */
function necessity(withIt: Ratio, without: Ratio): string {
  if (!isHigher(withIt, without)) return 'may not matter';
  return without.failing === 0 ? 'is necessary' : 'makes the failure more likely';
}

function of({ failing, futures }: Ratio): string {
  return `${failing}/${futures} reruns fail`;
}

export function explanationJson(explanation: Explanation) {
  const { baseline, counterfactuals, decisive, messageCount, changeResults, curve, decided } = explanation;
  return {
    asItWas: baseline,
    messageCount,
    answers: changeResults.map(({ change, passes }) => ({ what: changeText(change), passes })),
    decisive: decisive.map(({ from, to, sentNs, message }) => ({
      from,
      to,
      sentMs: sentNs / 1e6,
      what: messageText(message),
    })),
    counterfactuals: counterfactuals.map(({ fault, withIt, without }) => ({
      f: fault.f,
      nodes: nodesOf(fault),
      atMs: fault.timeNs / 1e6,
      withIt,
      without,
    })),
    curve: cornersOf(curve).map(({ atNs, failing, futures }) => ({ atMs: atNs / 1e6, failing, futures })),
    decided: decided === null ? null : { fromMs: decided.fromNs / 1e6, toMs: decided.toNs / 1e6 },
  };
}

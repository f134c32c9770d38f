/** The explanation of a failure, as console text and JSON. */
import { messageText } from '../../core/sent-message.ts';
import { clipped } from '../../core/wording.ts';
import {
  type Counterfactual,
  type CurvePoint,
  type Decision,
  type Explanation,
  isHigher,
  needsWrongClocks,
  type Ratio,
} from '../../rca/explain.ts';
import { nodesOf } from '../../rca/planned-faults.ts';
import type { DiagramRow } from '../../views/report.ts';
import type { Cutoff } from '../../views/shrinking.ts';
import { moment } from '../format.ts';
import type { ExperimentsJson } from '../json/failures.ts';
import { CUTOFF_TEXTS } from '../shrink.ts';
import { changeLines, changeText, faultAt, remedyLine, timingText } from './counterfactual.ts';

/** A ratio of fewer reruns says nothing. */
const SAMPLE_MIN = 10;
const MAIN_FINDINGS_MAX = 4;
const ROW_CHARS_MAX = 160;
const CLOCK_ERROR =
  "Even without a clock fault, the simulator makes the nodes' clocks slightly wrong, as on separate machines. " +
  'Nodes that share one machine may not show this failure.';

/** What the failure needs whatever the timing. The console shows only these findings. */
export function mainFindingsOf(explanation: Explanation): string[] {
  const { failing, futures } = explanation.baseline;
  return rateLines(explanation, failing === futures).slice(0, MAIN_FINDINGS_MAX);
}

/** All findings, for the report. `cutoff` is the reason if the explanation is incomplete. */
export function findingsOf(explanation: Explanation, cutoff: Cutoff): string[] {
  const { faults, changeResults, decisive, decided, isComplete } = explanation;
  return [
    ...rateLines(explanation, true),
    ...(decided === null ? [] : [decisionLine(decided)]),
    ...faults.flatMap(({ fault, kind }) => timingText(fault, changeResults, kind) ?? []),
    ...changeLines(explanation),
    ...(decisive.length === 0 ? [] : [decisiveLine(decisive.length)]),
    ...(isComplete ? [] : [`Some experiments were not run, because ${CUTOFF_TEXTS[cutoff]}.`]),
  ];
}

/**
 * Reruns that diverge at different times fail at different rates, which would read as a contradiction. So
 * the rate of the whole run is stated only if there is no other, and each fault's rate says where its
 * reruns start.
 */
function rateLines(explanation: Explanation, hasBaseline: boolean): string[] {
  const { baseline, counterfactuals, remedies } = explanation;
  const hasClockFault = explanation.faults.some(({ kind }) => kind === 'clock');
  const faults = counterfactuals.filter(({ withIt, without }) => isHigher(withIt, without));
  const lines = [
    ...faults.map(faultLine),
    ...remedies.filter(({ withIt, without }) => isHigher(without, withIt)).map(remedyLine),
    ...(needsWrongClocks(explanation) && !hasClockFault ? [CLOCK_ERROR] : []),
  ];
  return lines.length > 0 || !hasBaseline || baseline.futures < SAMPLE_MIN ? lines : [latencyLine(baseline)];
}

function faultLine({ fault, kind, withIt, without }: Counterfactual): string {
  const effect = without.failing === 0 ? 'is necessary' : 'makes the failure more likely';
  const rates = `${ratio(withIt)} reruns fail with it, and ${ratio(without)} without it`;
  return `The fault ${faultAt(fault, kind)} ${effect}: with random timing from then on, ${rates}.`;
}

/** Shrinking leaves no slack in the timing, so this does not say how rare the bug is. */
function latencyLine(baseline: Ratio): string {
  const rate = `with other latencies, ${ratio(baseline)} reruns fail`;
  if (baseline.failing === baseline.futures) return `The shrunk run needs no special timing: ${rate}.`;
  return `Shrinking has made the timing tight: ${rate}. That does not mean that the bug is a race.`;
}

function decisiveLine(count: number): string {
  const which = count === 1 ? 'one particular message' : `any one of ${count} messages`;
  return `The shrunk run passes if ${which} between nodes is lost.`;
}

export function rowLines(rows: readonly DiagramRow[]): string[] {
  const locations = rows.map(({ lanes, kind }) => lanes.join(kind === 'message' ? ' → ' : ' '));
  const width = Math.max(...locations.map((location) => location.length));
  return rows.map(({ atMs, text, kind, isWitness }, i) => {
    const mark = isWitness && kind === 'result' ? '  ← anomaly' : '';
    const row = `  ${moment(atMs * 1e6).padStart(10)}  ${locations[i]!.padEnd(width)}  ${text}`;
    return `${clipped(row, ROW_CHARS_MAX)}${mark}`;
  });
}

/** Omits the inner points of flat stretches. */
function cornersOf(curve: readonly CurvePoint[]): CurvePoint[] {
  return curve.filter(({ failing }, i) => {
    return curve[i - 1]?.failing !== failing || curve[i + 1]?.failing !== failing;
  });
}

function decisionLine({ fromNs, toNs }: Decision): string {
  return `Timing matters most between ${moment(fromNs)} and ${moment(toNs)}.`;
}

function ratio({ failing, futures }: Ratio): string {
  return `${failing}/${futures}`;
}

export function explanationJson(explanation: Explanation): ExperimentsJson {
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

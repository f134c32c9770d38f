/** Chooses what the first screen shows: a conclusion, and the witness and node states of the same run. */
import {
  anomalyTraits,
  bySeverity,
  type ExplainedRun,
  type NodeSpan,
  nodeSpansOf,
  type ReportInput,
} from '../../../src/index.ts';
import type { Explain } from '../explained.ts';
import { exitOf } from './node-end.ts';
import { type NodeStates, nodeStatesOf } from './node-states.ts';
import { lastOpMs } from './timeline.ts';
import { type Witness, witnessOf } from './witness.ts';

export interface Lead {
  readonly conclusion: readonly string[];
  readonly witness: Witness | null;
  readonly nodeStates: NodeStates;
  /** The witness is from a run that `explain` made, so the timeline does not have its operations. */
  readonly isOfAnotherRun: boolean;
}

interface OwnRun {
  /** The witness of the leading anomaly. */
  readonly witness: Witness | null;
  readonly nodeSpans: readonly NodeSpan[];
}

export function leadOf(input: ReportInput, own: OwnRun, explain: Explain): Lead {
  const { result, history, logs, cause, explained } = input;
  const conclusion = cause?.conclusion ?? [];
  const run = explained ?? { ...result, history, logs };
  const witness = conclusion.length === 0 ? null : explainedWitness(run, cause?.anomaly, explain);
  if (witness === null) {
    const nodeStates = nodeStatesOf(own.nodeSpans, own.witness?.window ?? null);
    return { conclusion: input.conclusion ?? [], witness: own.witness, nodeStates, isOfAnotherRun: false };
  }
  const endMs = Math.max(lastOpMs(run.history), witness.window?.untilMs ?? 0);
  const spans = explained === undefined ? own.nodeSpans : spansOfRun(explained, endMs);
  const nodeStates = nodeStatesOf(spans, witness.window);
  return { conclusion, witness, nodeStates, isOfAnotherRun: explained !== undefined };
}

export function spansOfRun(run: ExplainedRun, endMs: number): NodeSpan[] {
  const exits = run.results.flatMap(({ anomalies }) => anomalies.flatMap((each) => exitOf(each) ?? []));
  return nodeSpansOf({ ...run, exits, endMs });
}

/** The witness of the anomaly with this message, or else of the most severe one. */
function explainedWitness(run: ExplainedRun, message: string | undefined, explain: Explain): Witness | null {
  const found = run.results
    .filter(({ valid }) => valid === false)
    .flatMap((check) =>
      check.anomalies.map((anomaly) => ({ check, anomaly, type: anomaly.type, ...anomalyTraits(anomaly) })),
    );
  const chosen = found.find(({ anomaly }) => anomaly.message === message) ?? bySeverity(found)[0];
  return chosen === undefined ? null : witnessOf(chosen.anomaly, { ...run, check: chosen.check, explain });
}

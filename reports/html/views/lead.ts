/** Chooses what the first screen shows: a conclusion, and the witness and node states of the same run. */
import {
  anomalyTraits,
  bySeverity,
  type ExplainedRun,
  type NodeSpan,
  nodeIds,
  nodeSpansOf,
  type ReportInput,
  readingRank,
} from '../../../src/index.ts';
import type { Explain } from '../explained.ts';
import { naturalOrder } from '../format.ts';
import { exitOf } from './node-end.ts';
import { type NodeStates, nodeStatesOf } from './node-states.ts';
import { outageStatesOf } from './outage-states.ts';
import { lastOpMs } from './timeline.ts';
import { type Witness, witnessOf } from './witness.ts';

export interface Lead {
  readonly conclusion: readonly string[];
  readonly witness: Witness | null;
  readonly nodeStates: NodeStates;
  /** The witness is from a run that `explain` made, so the timeline does not have its operations. */
  readonly isOfAnotherRun: boolean;
  /** The conclusion of `explain`, if the page opens with another anomaly. */
  readonly deferred?: readonly string[];
}

interface OwnRun {
  /** The witness of the leading anomaly. */
  readonly witness: Witness | null;
  readonly nodeSpans: readonly NodeSpan[];
}

export function leadOf(input: ReportInput, own: OwnRun, explain: Explain): Lead {
  return withOutageStates(chosenLead(input, own, explain), input);
}

/** An outage gets the state of every node, in place of a list of the nearest ones. */
function withOutageStates(lead: Lead, { result, history, logs, explained, source }: ReportInput): Lead {
  const { witness, nodeStates } = lead;
  if (!witness?.outage || source !== undefined) return lead;
  const other = lead.isOfAnotherRun ? explained : undefined;
  const run = other ?? { ...result, history, logs, leaderships: result.evidence?.leaderships };
  // Shrinking may have removed nodes.
  const nodes =
    other === undefined
      ? (result.scenario.nodeNames ?? nodeIds(result.scenario.nodes))
      : [...new Set(other.logs.map(({ node }) => node))].sort(naturalOrder);
  // The timeline's spans are a sample, which cannot prove that a node was up.
  const spans = spansOfRun(run, Math.max(lastOpMs(run.history), witness.outage.untilMs));
  const outageStates = outageStatesOf(spans, nodes, witness.outage);
  const states = nodeStates.twoLeaders === null ? [] : nodeStates.states;
  return { ...lead, witness: { ...witness, outageStates }, nodeStates: { ...nodeStates, states } };
}

function chosenLead(input: ReportInput, own: OwnRun, explain: Explain): Lead {
  const { history, cause, explained } = input;
  const conclusion = cause?.conclusion ?? [];
  const witness = explainedWitness(input, explain);
  const isReal = input.result.traceHash === null;
  // A crash or a violation inside a node is closer to the bug, but a reader first needs to know its effect.
  if (witness === null || (own.witness !== null && isCloserToBug(witness, own.witness))) {
    const nodeStates = nodeStatesOf(own.nodeSpans, own.witness?.window ?? null, isReal);
    return {
      conclusion: input.conclusion ?? [],
      witness: own.witness,
      nodeStates,
      isOfAnotherRun: false,
      deferred: witness === null ? [] : conclusion,
    };
  }
  const endMs = Math.max(lastOpMs(explained?.history ?? history), witness.window?.untilMs ?? 0);
  const spans = explained === undefined ? own.nodeSpans : spansOfRun(explained, endMs);
  const nodeStates = nodeStatesOf(spans, witness.window, isReal);
  return { conclusion, witness, nodeStates, isOfAnotherRun: explained !== undefined };
}

function isCloserToBug(explained: Witness, leading: Witness): boolean {
  const isInside = explained.origin === 'node' || explained.severity === 'crash';
  return isInside && readingRank(leading) < readingRank(explained);
}

export function spansOfRun(run: ExplainedRun, endMs: number): NodeSpan[] {
  const exits = run.results.flatMap(({ anomalies }) => anomalies.flatMap((each) => exitOf(each) ?? []));
  return nodeSpansOf({ ...run, exits, endMs });
}

/** The witness of the anomaly that `explain` followed. If it did not store which, that is the most severe. */
export function explainedWitness(input: ReportInput, explain: Explain): Witness | null {
  const { result, history, logs, cause, explained } = input;
  if (!cause?.conclusion?.length) return null;
  const run = explained ?? { ...result, history, logs };
  const found = run.results
    .filter(({ valid }) => valid === false)
    .flatMap((check) =>
      check.anomalies.map((anomaly) => ({ check, anomaly, type: anomaly.type, ...anomalyTraits(anomaly) })),
    );
  const chosen = found.find(({ anomaly }) => anomaly.message === cause.anomaly) ?? bySeverity(found)[0];
  return chosen === undefined ? null : witnessOf(chosen.anomaly, { ...run, check: chosen.check, explain });
}

/** Finds the anomalies that the exit of a node accounts for, so that one crash reads as one failure. */
import { anomalyTraits } from './anomaly-traits.ts';
import { provenAnomalies } from './leading-anomaly.ts';
import type { Anomaly, CheckResult } from './verdict.ts';

/** An outage starts with its first unanswered request, which the node may have got just before its exit. */
const REQUEST_LEAD_NS = 1e9;

export interface FinalExit {
  readonly node: string;
  readonly atNs: number;
}

/**
 * Maps each such anomaly to its exits. A node that has exited and is unhealthy at the end accounts for that
 * state, and for a later outage whose requests all went to such nodes. An outage of the other nodes may be a
 * second bug, because they should tolerate the exit.
 */
export function exitConsequences(results: readonly CheckResult[]): Map<Anomaly, FinalExit[]> {
  const anomalies = provenAnomalies(results).map(({ anomaly }) => anomaly);
  const withSymptom = (wanted: string): Anomaly[] =>
    anomalies.filter((each) => anomalyTraits(each).symptom === wanted);
  const consequences = new Map<Anomaly, FinalExit[]>();
  const exits = new Map<string, FinalExit>();
  for (const unhealthy of withSymptom('unhealthy')) {
    const node = nodeOf(unhealthy);
    const timesNs = withSymptom('exit').flatMap((each) => (nodeOf(each) === node ? (each.atNs ?? []) : []));
    if (node === undefined || timesNs.length === 0) continue;
    const exit = { node, atNs: Math.max(...timesNs) };
    exits.set(node, exit);
    consequences.set(unhealthy, [exit]);
  }
  for (const outage of withSymptom('outage')) {
    const { span, servedBy = [] } = outage;
    const nodes = [...new Set(servedBy.map(({ node }) => node))];
    const earlier = nodes
      .flatMap((node) => exits.get(node) ?? [])
      .filter(({ atNs }) => span !== undefined && atNs <= span.fromNs + REQUEST_LEAD_NS);
    if (nodes.length > 0 && earlier.length === nodes.length) consequences.set(outage, earlier);
  }
  return consequences;
}

function nodeOf({ detail }: Anomaly): string | undefined {
  return (detail as { readonly node?: string } | undefined)?.node;
}

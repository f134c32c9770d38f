/** Collects the known version order and reports each cycle in it. */
import { findCycles } from '../lib/transactions/cycles.ts';
import type { Analysis } from '../lib/weak-isolation/analysis.ts';
import { causalSuspects } from '../lib/weak-isolation/causal-convergence.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import { DOUBLE } from '../lib/weak-isolation/observations.ts';
import { Evidence } from './evidence.ts';
import type { ExplicitVersions } from './explicit-versions.ts';
import type { Guarantees } from './guarantees.ts';
import { Scan } from './scan.ts';
import { VersionOrder } from './version-order.ts';

/** Further violations are only counted, because identifying the guarantee takes a search for each. */
const LISTED_MAX = 64;

export interface BrokenInput {
  readonly analysis: Analysis;
  readonly causal: CausalOrder;
  readonly guarantees: Guarantees;
  readonly explicit: ExplicitVersions;
}

export function findBroken({ analysis, causal, guarantees, explicit }: BrokenInput): void {
  const { history, recorded, findings, stepsMax } = analysis;
  const order = new VersionOrder();
  analysis.unknownReason = addExplicit(order, analysis, explicit);
  if (isCausal({ analysis, causal, guarantees }, order)) return;
  const isWhole = new Scan({ recorded, causal, guarantees, order, stepsMax }).run();
  if (!isWhole) analysis.unknownReason ??= `the search reached its limit of ${stepsMax} steps`;
  analysis.stats.orderEdges = order.length;
  const { cycles } = findCycles(order.graph(recorded.txns.count), { stepsMax });
  const edgeOf = order.between(cycles.flatMap(({ steps }) => steps));
  const broken = [
    ...order.beforeInitial().map((edge) => [edge]),
    ...cycles.map(({ steps }) => steps.map((step) => edgeOf(step))),
  ];
  const evidence = new Evidence({ history, recorded, guarantees, explicit });
  for (const edges of broken.slice(0, LISTED_MAX)) {
    const { type, ...anomaly } = evidence.anomaly(edges);
    findings.add(type, () => anomaly);
  }
  if (broken.length > LISTED_MAX) analysis.stats.notTold = broken.length - LISTED_MAX;
}

/**
 * Fast path: the causal order is a valid version order if every read returns the latest version in its causal
 * past. No guarantee requires more. Without monotonic writes they require far less, and the scan is short.
 */
function isCausal(
  { analysis, causal, guarantees }: Omit<BrokenInput, 'explicit'>,
  explicit: VersionOrder,
): boolean {
  if (!guarantees.has('monotonic-writes') || !explicit.agreesWith(causal)) return false;
  return causalSuspects(analysis.recorded, causal).isClear;
}

/** Returns the reason if the store's version numbers are unusable. */
function addExplicit(
  order: VersionOrder,
  { recorded }: Analysis,
  explicit: ExplicitVersions,
): string | undefined {
  const { writer, marks } = recorded.writers;
  const lists = explicit.inOrder(recorded.txns.versions);
  if ('rejection' in lists) return lists.rejection;
  const twice = lists.flat().find((version) => (marks[version]! & DOUBLE) !== 0);
  if (twice !== undefined) {
    return `${recorded.txns.versions.text(twice)} was written twice, so its version number is ambiguous`;
  }
  for (const list of lists) {
    const known = list.filter((version) => writer[version]! >= 0);
    known.forEach((version, i) => {
      if (i === 0) return;
      const [from, to] = [writer[known[i - 1]!]!, writer[version]!];
      order.add({ from, to, reason: 'version', by: to });
    });
  }
  return undefined;
}

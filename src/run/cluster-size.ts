/** Which faults a cluster is too small for. They could have no effect, so they are not drawn. */
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { Scenario } from '../core/scenario.ts';
import { nemesisFor } from './scheduled-faults.ts';

/** Why the nemesis, or one of these targets of it, cannot affect so few nodes; undefined if it can. */
export function tooFewNodes(
  nemesis: Nemesis,
  nodes: number,
  targets: readonly string[] = [],
): string | undefined {
  const { name, nodesMin = 1, targetNodesMin = {} } = nemesis;
  const problem = (what: string, least: number): string =>
    `${what} cannot affect a cluster of ${nodes} ${nodes === 1 ? 'node' : 'nodes'}; it needs at least ${least}`;
  if (nodes < nodesMin) return problem(`the nemesis "${name}"`, nodesMin);
  const target = targets.find((each) => nodes < (targetNodesMin[each] ?? 0));
  return target === undefined
    ? undefined
    : problem(`the target "${target}" of the nemesis "${name}"`, targetNodesMin[target]!);
}

/** The faults that the user named although they have no effect. They still run, as suites vary the size. */
export function ineffectiveFaults(scenario: Scenario, nemeses: readonly Nemesis[]): string[] {
  const { nodes, nemesisTargets, schedule } = scenario;
  const problems =
    schedule === undefined
      ? nemeses.map((nemesis) => tooFewNodes(nemesis, nodes, nemesisTargets))
      : schedule.faults.map((fault) => tooFewNodes(nemesisFor(fault, nemeses), nodes, fault.on));
  return [...new Set(problems.filter((problem) => problem !== undefined))];
}

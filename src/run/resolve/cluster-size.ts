/** Which faults a cluster is too small for. They could have no effect, so they are not drawn. */
import type { Capability } from '../../core/cluster.ts';
import { CLIENTS_TARGET } from '../../core/faults/connection-aim.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Scenario } from '../../core/scenario.ts';
import { canInject } from '../scheduled-faults.ts';
import { type GivenParameters, NODE_SEPARATOR, optionsFor } from './fault-parameters.ts';

interface Aim {
  readonly targets?: readonly string[];
  readonly capabilities?: readonly Capability[];
}

/** Why the nemesis, or one of these targets of it, cannot affect so few nodes; undefined if it can. */
export function tooFewNodes(
  nemesis: Nemesis,
  nodes: number,
  { targets = [], capabilities = [] }: Aim = {},
): string | undefined {
  const { name, nodesMin = 1, targetNodesMin = {} } = nemesis;
  const problem = (what: string, least: number): string =>
    `${what} cannot affect a cluster of ${nodes} ${nodes === 1 ? 'node' : 'nodes'}; it needs at least ${least}`;
  const affectsClients =
    capabilities.includes('net.clients') &&
    (nemesis.faultsClients || (CLIENTS_TARGET in nemesis.targets && targets.includes(CLIENTS_TARGET)));
  if (nodes < nodesMin && !affectsClients) return problem(`the nemesis "${name}"`, nodesMin);
  const target = targets.find((each) => nodes < (targetNodesMin[each] ?? 0));
  return target === undefined
    ? undefined
    : problem(`the target "${target}" of the nemesis "${name}"`, targetNodesMin[target]!);
}

/** The faults that the user named although they have no effect. They still run, as suites vary the size. */
export function ineffectiveFaults(
  scenario: Scenario,
  nemeses: readonly Nemesis[],
  capabilities: readonly Capability[] = [],
): string[] {
  const { nodes, nemesisTargets, nemesisOptions, schedule } = scenario;
  const problemOf = (nemesis: Nemesis, named: readonly string[], own?: GivenParameters) => {
    const { from = '', to = '' } = { ...optionsFor(nemesis.name, nemesisOptions), ...own };
    const ends = [from, to].flatMap((end) => String(end).split(NODE_SEPARATOR));
    const targets = ends.includes(CLIENTS_TARGET) ? [CLIENTS_TARGET] : named;
    return tooFewNodes(nemesis, nodes, { targets, capabilities });
  };
  const problems =
    schedule === undefined
      ? nemeses.map((nemesis) => problemOf(nemesis, nemesisTargets))
      : schedule.faults.map((fault) => {
          // A shrunk scenario lacks the nemeses that its failure does not need.
          const nemesis = nemeses.find((each) => canInject(each, fault));
          const problem = nemesis && problemOf(nemesis, fault.on, fault.texts);
          // Another line may aim the same nemesis at the clients, and have an effect.
          return problem && `${schedule.file}:${fault.line}: ${problem}`;
        });
  return [...new Set(problems.filter((problem) => problem !== undefined))];
}

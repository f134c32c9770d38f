/** Candidates with fewer nodes. Those that most faults hit are kept, and renamed to the first ids. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { nodesOfScenario } from '../core/scenario.ts';
import { isFault, nodesOf, withoutFaults } from './planned-faults.ts';

export function* fewerNodes(best: Reproduction, pairs: readonly FaultPair[]): Generator<Reproduction> {
  const { scenario, plan } = best;
  const nodes = nodesOfScenario(scenario);
  const hits = (node: string) => plan.ops.filter((op) => nodesOf(op).includes(node)).length;
  const byHits = nodes.toSorted((a, b) => hits(b) - hits(a));
  for (let count = 1; count < nodes.length; count++) {
    const kept = nodes.filter((node) => byHits.indexOf(node) < count);
    const names = new Map(kept.map((node, i) => [node, nodes[i]!]));
    const ops = plan.ops.map((op) =>
      op.thread < 0 ? { ...op, value: renamed(op.value, names, nodes) } : op,
    );
    const empty = new Set(ops.filter((op, i) => isFault(op, pairs) && hasLost(op, plan.ops[i]!)));
    yield {
      ...best,
      scenario: {
        ...scenario,
        nodes: count,
        ...(scenario.nodeNames && { nodeNames: nodes.slice(0, count) }),
      },
      plan: { ...plan, ops: withoutFaults(ops, empty, pairs) },
    };
  }
}

/** All of its victims were removed. */
function hasLost(op: PlanOp, before: PlanOp): boolean {
  return nodesOf(op).length === 0 && nodesOf(before).length > 0;
}

/** Renames the nodes in a value, and drops list entries that refer to removed nodes. */
function renamed(value: unknown, names: ReadonlyMap<string, string>, nodes: readonly string[]): unknown {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (Array.isArray(value)) {
    return value
      .filter((each) => !isGone(each, names, nodes))
      .map((each) => renamed(each, names, nodes) as unknown);
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, renamed(each, names, nodes)]));
}

function isGone(value: unknown, names: ReadonlyMap<string, string>, nodes: readonly string[]): boolean {
  if (typeof value === 'string') return nodes.includes(value) && !names.has(value);
  return Array.isArray(value) && value.some((each) => isGone(each, names, nodes));
}

/**
 * Sorts the nodes of a system into the groups at which recipes aim. A node can be in several groups: the
 * members of an etcd cluster behind an API are replicas, stores and dependencies.
 */
import type { NodeId } from '../../core/node.ts';
import type { NodeFacts } from '../../core/node-facts.ts';
import type { Call, Topology } from '../../views/search.ts';

/** What the target declares. */
export interface DeclaredNodes {
  readonly nodes: readonly NodeId[];
  readonly clientNodes: readonly NodeId[];
  /** The target says how to find its leader. */
  readonly reportsLeader: boolean;
  /** The members of its cluster, if it declares one. They are replicas, whatever their traffic shows. */
  readonly members?: readonly NodeId[] | undefined;
}

/** Stands in until a seed has shown the traffic. The client-facing nodes are taken to call all others. */
export function assumedTopology({ nodes, clientNodes, reportsLeader, members }: DeclaredNodes): Topology {
  const behind = nodes.filter((node) => !clientNodes.includes(node));
  const isReplicated = nodes.length > 1 && (behind.length === 0 || reportsLeader);
  return {
    calls: [],
    replicas: members ?? (isReplicated ? nodes : []),
    dependencies: behind,
    stores: behind.length > 0 ? behind : nodes,
    workers: [],
  };
}

export function observedTopology(facts: readonly NodeFacts[], declared: DeclaredNodes): Topology {
  const nodes = new Map(facts.map((node) => [node.id, node]));
  const calls = facts.flatMap(({ id, callees }) => callees.map((callee): Call => [id, callee]));
  const reversed = calls.map(([caller, callee]): Call => [callee, caller]);
  const tiers = distancesFrom(declared.clientNodes, [...calls, ...reversed]);
  const onRequestPath = distancesFrom(declared.clientNodes, calls);
  const isWithinTier = ([caller, callee]: Call): boolean => tiers.get(caller) === tiers.get(callee);
  // Two stateless services may share an interpreter, so the same program alone does not make them replicas.
  const replication = calls.filter((call) => {
    const [caller, callee] = [nodes.get(call[0])!, nodes.get(call[1])!];
    const arePeers = isWithinTier(call) || callee.callees.includes(caller.id);
    return runSameProgram(caller, callee) && (arePeers || (caller.writesFiles && callee.writesFiles));
  });
  // A replica in another tier may also be a service that its caller cannot do without.
  const requests = calls.filter((call) => !(replication.includes(call) && isWithinTier(call)));
  const isDependency = ({ id }: NodeFacts): boolean => requests.some(([, callee]) => callee === id);
  const isCaller = ({ id }: NodeFacts): boolean => requests.some(([caller]) => caller === id);
  const group = (isMember: (node: NodeFacts) => boolean): NodeId[] =>
    facts.filter((node) => !node.isSpared && isMember(node)).map(({ id }) => id);
  const replicas =
    declared.members ?? (replication.length === 0 && declared.reportsLeader ? calls : replication).flat();
  return {
    calls: requests.filter((call) => call.every((node) => !nodes.get(node)!.isSpared)),
    replicas: group(({ id }) => replicas.includes(id)),
    dependencies: group(isDependency),
    // The last node of a chain of calls holds the data, even if it has not flushed any yet.
    stores: group((node) => node.writesFiles || (onRequestPath.has(node.id) && !isCaller(node))),
    workers: group((node) => isCaller(node) && !onRequestPath.has(node.id)),
  };
}

/** A short seed may end before the first heartbeat or flush, so the facts of all seeds add up. */
export function mergedFacts(earlier: readonly NodeFacts[], later: readonly NodeFacts[]): NodeFacts[] {
  const merged = new Map(earlier.map((node) => [node.id, node]));
  for (const node of later) {
    const known = merged.get(node.id) ?? node;
    merged.set(node.id, {
      id: node.id,
      programs: [...new Set([...known.programs, ...node.programs])],
      callees: [...new Set([...known.callees, ...node.callees])],
      writesFiles: known.writesFiles || node.writesFiles,
      isSpared: known.isSpared || node.isSpared,
    });
  }
  return [...merged.values()];
}

/** Node programs that only exchange datagrams report no program, and count as the same. */
function runSameProgram({ programs: first }: NodeFacts, { programs: second }: NodeFacts): boolean {
  return first.length + second.length === 0 || first.some((program) => second.includes(program));
}

/** The number of calls from the nearest start to each node that can be reached. */
function distancesFrom(starts: readonly NodeId[], calls: readonly Call[]): Map<NodeId, number> {
  const distances = new Map(starts.map((node) => [node, 0]));
  // The loop also visits the entries that it adds, which makes it a breadth-first search.
  for (const [node, distance] of distances)
    for (const [caller, callee] of calls)
      if (caller === node && !distances.has(callee)) distances.set(callee, distance + 1);
  return distances;
}

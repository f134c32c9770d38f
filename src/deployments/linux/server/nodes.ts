/** The nodes of a server target on the machines of a run: their addresses, definitions and start order. */
import type { NodeId } from '../../../core/node.ts';
import {
  isServerTarget,
  layoutOf,
  type NodeLayout,
  type ServerNode,
  type ServerRole,
  type ServerTarget,
  serverTarget,
} from '../../../env/server-target.ts';
import type { BackendSpec } from '../backend.ts';
import type { CleanupRegistry } from '../cleanup-registry.ts';
import type { Machine } from '../machine.ts';
import { NO_PORT, type ServerSpec } from './spec.ts';

export const DEFAULT_TIMEOUT_S = 30;

export type ServerMachine = Pick<Machine, 'node' | 'host' | 'installFolder'>;

/** Stages of nodes. The nodes of one stage start together, after those of all earlier stages. */
export type StartOrder = readonly (readonly NodeId[])[];

export function serverNodes(
  spec: Pick<BackendSpec, 'target' | 'nodes' | 'settings' | 'installFolder'>,
  machines: readonly ServerMachine[],
): readonly ServerNode[] {
  const layout = layoutOf(spec.target, spec.nodes.length);
  const nodes = machines.map(({ node, host }) => ({
    ...layout.find(({ id }) => id === node),
    id: node,
    host,
  }));
  return machines.map(({ installFolder = spec.installFolder ?? '' }, i) => {
    return { ...nodes[i]!, nodes, settings: spec.settings, installFolder };
  });
}

/** The definition of a node's role or, without roles, the target's own. */
export function definitionOf(target: ServerTarget, { role }: NodeLayout): ServerRole {
  return (role === undefined ? undefined : target.roles?.[role]) ?? target;
}

export function serverSpec(spec: BackendSpec, node: ServerNode, dataDirectory: string): ServerSpec {
  const target = serverTarget(spec.target);
  const { ports = [], startTimeoutS = target.startTimeoutS ?? DEFAULT_TIMEOUT_S } = definitionOf(
    target,
    node,
  );
  return {
    id: node.id,
    dataDirectory,
    listen: { host: node.host, port: ports[0] ?? NO_PORT },
    command: target.command(node),
    startTimeoutMs: startTimeoutS * 1000,
    marker: markerOf(spec, node.id),
  };
}

/** Has the watchdog and `heal` kill the daemons of servers that run on this machine. */
export function registerDaemons(spec: BackendSpec, cleanup: CleanupRegistry): void {
  if (!isServerTarget(spec.target)) return;
  for (const id of spec.nodes) cleanup.willMake({ kind: 'marked-processes', marker: markerOf(spec, id) });
}

/** The run's UUID, with the node's index in its last digits. */
function markerOf({ token, nodes }: BackendSpec, id: NodeId): string {
  return token.slice(0, -2) + nodes.indexOf(id).toString(16).padStart(2, '0');
}

/** Cycles in `after` were rejected when the target was loaded. */
export function startOrderOf(target: ServerTarget, nodes: readonly NodeLayout[]): StartOrder {
  const depthOf = ({ after = [] }: ServerRole): number =>
    Math.max(0, ...after.map((role) => 1 + depthOf(target.roles![role]!)));
  const stages: NodeId[][] = [];
  for (const node of nodes) {
    const depth = depthOf(definitionOf(target, node));
    stages[depth] = [...(stages[depth] ?? []), node.id];
  }
  return stages;
}

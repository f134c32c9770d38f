/** The nodes of a server target on the machines of a run: their addresses and specifications. */
import { dirname } from 'node:path';
import type { ResolvedTarget } from '../../../clients/resolve-target.ts';
import type { NodeId } from '../../../core/node.ts';
import { isServer } from '../../../target/kinds.ts';
import { addressAt, layoutOf, type ServerNode, serverTarget } from '../../../target/server-target.ts';
import { definitionOf, lifeCycleOf } from '../../server/definition.ts';
import type { BackendSpec } from '../backend.ts';
import type { CleanupRegistry } from '../cleanup/cleanup-registry.ts';
import type { Machine } from '../machine.ts';
import { startLimitS } from '../start-timeout.ts';
import { NO_PORT, type ServerSpec } from './spec.ts';

export type ServerMachine = Pick<Machine, 'node' | 'host' | 'installFolder'>;

export function serverNodes(
  spec: Pick<BackendSpec, 'target' | 'nodes' | 'settings' | 'installFolder' | 'versions'>,
  machines: readonly ServerMachine[],
): readonly ServerNode[] {
  const layout = layoutOf(spec.target, spec.nodes.length);
  const nodes = machines.map(({ node, host }) =>
    addressAt(spec.target, { ...layout.find(({ id }) => id === node), id: node }, host),
  );
  return machines.map(({ installFolder = spec.installFolder ?? '' }, i) => {
    return spec.versions.attachTo({ ...nodes[i]!, nodes, settings: spec.settings, installFolder });
  });
}

export function serverSpec(spec: BackendSpec, node: ServerNode, dataDirectory: string): ServerSpec {
  const target = serverTarget(spec.target);
  const { port = NO_PORT, startTimeoutS } = lifeCycleOf(target, node, (declaredS) =>
    startLimitS(spec, declaredS),
  );
  return {
    id: node.id,
    dataDirectory,
    listen: { host: node.host, port },
    command: target.command({ ...node, dataDirectory }),
    projectDirectory: node.installFolder || dirname(spec.targetPath),
    // Released target modules may rely on any variable of the shell.
    inherits: (target as Partial<ResolvedTarget>).resolvedFrom ? 'needed-to-run' : 'all',
    startTimeoutMs: startTimeoutS * 1000,
    marker: markerOf(spec, node.id),
  };
}

/** All ports that the node listens on. */
export function portsOf({ target }: BackendSpec, node: ServerNode): readonly number[] {
  return definitionOf(serverTarget(target), node).ports ?? [];
}

/** Has the watchdog and `heal` kill the daemons of servers that run on this machine. */
export function registerDaemons(spec: BackendSpec, cleanup: CleanupRegistry): void {
  if (!isServer(spec.target)) return;
  for (const id of spec.nodes) cleanup.willMake({ kind: 'marked-processes', marker: markerOf(spec, id) });
}

/** The run's UUID, with the node's index in its last digits. */
function markerOf({ token, nodes }: BackendSpec, id: NodeId): string {
  return token.slice(0, -2) + nodes.indexOf(id).toString(16).padStart(2, '0');
}

/** What a graceful stop has in common on all deployments: its defaults, its victims and its evidence. */
import type { Capability, Effect, StopOptions } from '../../core/cluster.ts';
import type { ClusterView } from '../../core/context.ts';
import type { NodeId } from '../../core/node.ts';
import type { Supervisor } from '../server/supervisor.ts';
import type { NodeVersions } from './versions.ts';

export const SERVER_DEPLOY_CAPABILITIES: readonly Capability[] = ['process.stop', 'process.upgrade'];
/** Of a real deployment, for programs on `Env`. */
export const DEPLOY_CAPABILITIES: readonly Capability[] = [
  ...SERVER_DEPLOY_CAPABILITIES,
  'process.installation',
];

/** Those of Docker. */
export const DEFAULT_STOP = { signal: 'SIGTERM', graceMs: 10_000 } as const;

export type StopRequest = Pick<StopOptions, 'signal' | 'graceMs'>;

/** How one node ended after it was asked to. */
export interface NodeStop {
  readonly signal: string;
  /** `exit code 0`, or the signal that ended it. */
  readonly status: string;
  readonly tookMs: number;
  /** The longest that the signal can have followed the start of the fault. Default: 0. */
  readonly delayMs?: number;
  /** It outlasted the grace period, and was killed. */
  readonly isOverdue: boolean;
  /** Its connections with a request that it had not read at the signal. Undefined if that is not known. */
  readonly unread?: number | undefined;
}

export function statusOf({ code, signal }: { code: number | null; signal: string | null }): string {
  return signal ?? `exit code ${code}`;
}

export interface DeployParts {
  readonly view: ClusterView;
  readonly versions: NodeVersions;
  readonly supervisor: Supervisor | undefined;
}

/** A paused node could not react to the signal, so it is left alone, as one that is down is. */
export function stoppable(
  nodes: readonly NodeId[],
  { versionStep }: StopOptions,
  { view, versions }: DeployParts,
): NodeId[] {
  const up = view.nodes.filter(({ state }) => state === 'up').map(({ id }) => id);
  return nodes.filter((id) => up.includes(id) && (!versionStep || versions.canMove(id, versionStep)));
}

/** The nodes that a rollback moves although they are down: they have crashed, or have failed to start. */
export function stranded(
  nodes: readonly NodeId[],
  { versionStep }: StopOptions,
  { view, versions, supervisor }: DeployParts,
): NodeId[] {
  if (versionStep !== -1) return [];
  const down = view.nodes.filter(({ state }) => state === 'down').map(({ id }) => id);
  return nodes.filter((id) => down.includes(id) && supervisor?.isUnready(id) && versions.canMove(id, -1));
}

/** Moves the stopped and the stranded nodes to the version that they start with, and returns the effect. */
export function concludeStops(
  stops: ReadonlyMap<NodeId, NodeStop>,
  alreadyDown: readonly NodeId[],
  { versionStep }: StopOptions,
  { versions, supervisor }: DeployParts,
): Effect {
  const nodes = [...stops.keys()];
  const all = [...nodes, ...alreadyDown];
  const move = (node: NodeId, step: number): [NodeId, string] => {
    const change = versions.move(node, step);
    supervisor?.onMove(node, versions.nameOf(node)!);
    return [node, change];
  };
  const byNode = (of: (stop: NodeStop, node: NodeId) => unknown): Record<NodeId, unknown> =>
    Object.fromEntries([...stops].map(([node, stop]) => [node, of(stop, node)]));
  const overdue = nodes.filter((node) => stops.get(node)!.isOverdue);
  const delayMs = Math.max(0, ...[...stops.values()].map((stop) => stop.delayMs ?? 0));
  const hasUnread = nodes.some((node) => stops.get(node)!.unread !== undefined);
  const evidence = {
    stopped: nodes,
    ...(nodes.length > 0 && {
      signal: [...new Set([...stops.values()].map(({ signal }) => signal))].join(', '),
      ended: byNode(({ isOverdue, status }) => (isOverdue ? 'SIGKILL after the grace period' : status)),
      shutdownMs: byNode(({ tookMs }) => Math.floor(tookMs)),
    }),
    ...(delayMs > 0 && { signalDelayMs: Math.ceil(delayMs) }),
    ...(overdue.length > 0 && { killedAfterGrace: overdue }),
    ...(hasUnread && { unreadRequests: byNode(({ unread }) => unread ?? null) }),
    ...(alreadyDown.length > 0 && { alreadyDown }),
    ...(versionStep &&
      all.length > 0 && { version: Object.fromEntries(all.map((node) => move(node, versionStep))) }),
  };
  return { count: all.length, evidence };
}

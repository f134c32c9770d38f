/** What a server target declares about the life cycle of one node, with the defaults applied. */
import type { NodeId } from '../../core/node.ts';
import type {
  NodeLayout,
  RestartPolicy,
  ServerNode,
  ServerRole,
  ServerTarget,
} from '../../target/server-target.ts';

/** In the simulator. Real deployments allow more. */
export const DEFAULT_TIMEOUT_S = 30;

/** The limit in force, given the one that the target declares. */
export type LimitOf = (declaredS: number | undefined) => number;

export function simulatedLimitS(declaredS: number | undefined): number {
  return declaredS ?? DEFAULT_TIMEOUT_S;
}

export interface LifeCycle {
  readonly port: number | undefined;
  readonly ready: (() => unknown) | undefined;
  /** Runs before the readiness checks of each start, and is retried while it throws. */
  readonly afterStart?: (() => Promise<void>) | undefined;
  readonly startTimeoutS: number;
  readonly readyTimeoutS: number;
  readonly restart: RestartPolicy;
  /** The nodes that must be ready before it starts. */
  readonly after: readonly NodeId[];
  /** The nodes that its start may use, whether or not the start waits for them. The default is `after`. */
  readonly needs?: readonly NodeId[] | undefined;
  /** What messages call the node. The default is `node`. */
  readonly noun?: string;
  /** How messages name both timeouts, if one setting raises them. */
  readonly timeoutName?: string;
}

/** The definition of a node's role or, without roles, the target's own. */
export function definitionOf(target: ServerTarget, { role }: NodeLayout): ServerRole {
  return (role === undefined ? undefined : target.roles?.[role]) ?? target;
}

export function lifeCycleOf(
  target: ServerTarget,
  node: ServerNode,
  limitOf: LimitOf = simulatedLimitS,
): LifeCycle {
  const { ports = [], ready, after = [], ...own } = definitionOf(target, node);
  return {
    port: ports[0],
    ready: ready && (() => ready(node)),
    startTimeoutS: limitOf(own.startTimeoutS ?? target.startTimeoutS),
    readyTimeoutS: limitOf(own.readyTimeoutS ?? target.readyTimeoutS),
    restart: own.restart ?? target.restart ?? 'no',
    after: node.nodes.filter(({ role }) => role !== undefined && after.includes(role)).map(({ id }) => id),
  };
}

/**
 * How a replicated system finds its leader, changes its members and is maintained. The declaration is plain
 * data with the same fields in every kind of target. See docs/reference/clusters.md.
 */

import type { ResponseCondition, TlsDescription } from './client-description.ts';
import type { NodeLayout, ServerTarget } from './server-target.ts';
import type { NodeList, Words } from './target-description.ts';

/** What the response or the output of a step must have. Without any of these, the step must only succeed. */
export interface StepConditions {
  /** A text that occurs, and not as part of a longer word or number. */
  readonly contains?: string;
  /** A regular expression. Its named groups become placeholders of the later steps. */
  readonly matches?: string;
  /**
   * A condition as in a client description. The output of a command counts as a body, and its exit code as a
   * status.
   */
  readonly expect?: ResponseCondition;
}

/** An HTTP request that faultline sends to a node. */
export interface RequestStep extends StepConditions {
  /** A method and a path, such as `GET /v1/status/leader`. */
  readonly request: string;
  /** Default: the node's first port. */
  readonly port?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly json?: unknown;
  readonly body?: string;
  readonly tls?: boolean | TlsDescription;
}

/** A command that runs on a node, with the node's environment and working directory. */
export interface CommandStep extends StepConditions {
  readonly run: Words;
}

/** A node leads from a log line that matches `log` until one that matches `until`, or until it goes down. */
export interface LeaderLog {
  readonly log: string;
  readonly until: string;
}

/** The placeholders of a step describe the node that it concerns, wherever the step runs. */
export type ClusterStep = (RequestStep | CommandStep) & {
  /** Where the step runs. `peer` is another member that is up. Default: `node`, the node that it concerns. */
  readonly on?: 'node' | 'leader' | 'peer';
};

/** One step, or several in order. A text is a command. */
export type ClusterSteps = string | ClusterStep | readonly (string | ClusterStep)[];

export interface ClusterDeclaration {
  /** The roles, services or nodes that form the cluster. Default: the nodes that clients connect to. */
  readonly members?: readonly string[];
  /** Asks each member whether it leads. */
  readonly leader?: RequestStep | CommandStep | LeaderLog;
  /**
   * Clients send each operation to a node that claims to lead, instead of their own node. While no node
   * leads, a client stays where it is.
   */
  readonly followLeader?: boolean;
  /** Initializes the cluster, once, at its first member. The other members then `join`, if that is given. */
  readonly init?: ClusterSteps;
  /**
   * Shows whether a change took effect, also if its response was lost. A node is a member if the condition
   * holds, and is not a member if the step succeeds without meeting it. A step that fails proves neither.
   */
  readonly isMember?: ClusterSteps;
  /** Removes a member. Enables the `membership` nemesis. */
  readonly leave?: ClusterSteps;
  /** Announces a removed node to the cluster while that node is still down. */
  readonly beforeJoin?: ClusterSteps;
  /** Adds a node that has started. Omit it if a node joins by itself. */
  readonly join?: ClusterSteps;
  /** The disk with which a removed node may join again. Default: `either`. */
  readonly rejoinWith?: 'old-disk' | 'empty-disk' | 'either';
  /** The operator's tasks by name, such as a snapshot. Enables the `maintenance` nemesis. */
  readonly maintenance?: Readonly<Record<string, ClusterSteps>>;
}

/** A declaration after loading, with what its steps need to know about the target. */
export interface LoadedCluster extends ClusterDeclaration {
  readonly lists?: Readonly<Record<string, NodeList>>;
  /** The ports of each service of a project. */
  readonly ports?: Readonly<Record<string, readonly number[]>>;
}

/** This layer cannot import the catalog's schema. The compiler checks both against `ClusterDeclaration`. */
const FIELD_NAMES: readonly string[] = Object.keys({
  members: true,
  leader: true,
  followLeader: true,
  init: true,
  isMember: true,
  leave: true,
  beforeJoin: true,
  join: true,
  rejoinWith: true,
  maintenance: true,
} satisfies Record<keyof ClusterDeclaration, true>);

/** Separates the declaration, if there is one, from the other fields of a YAML file. */
export function splitDeclaration<T extends ClusterDeclaration>(
  fields: T,
): { readonly cluster?: ClusterDeclaration; readonly others: Omit<T, keyof ClusterDeclaration> } {
  const entries = Object.entries(fields);
  const isDeclared = ([name]: [string, unknown]): boolean => FIELD_NAMES.includes(name);
  const others = Object.fromEntries(entries.filter((each) => !isDeclared(each))) as T;
  return entries.some(isDeclared)
    ? { cluster: Object.fromEntries(entries.filter(isDeclared)), others }
    : { others };
}

/** A module that is older than the declaration may keep state of its own in a field named `cluster`. */
export function isDeclaration(value: unknown): value is ClusterDeclaration {
  const isPlain = typeof value === 'object' && value?.constructor?.name === 'Object';
  return isPlain && FIELD_NAMES.some((name) => name in value);
}

/** The declaration of a loaded target. */
export function clusterOf(target: object): LoadedCluster | undefined {
  const { cluster } = target as Pick<ServerTarget, 'cluster'>;
  return isDeclaration(cluster) ? cluster : undefined;
}

/** The nodes that form the cluster. */
export function membersOf<Node extends NodeLayout>(
  target: Pick<ServerTarget, 'cluster' | 'clientRole'>,
  nodes: readonly Node[],
): readonly Node[] {
  const { clientRole } = target;
  const names = clusterOf(target)?.members ?? (clientRole === undefined ? undefined : [clientRole]);
  return nodes.filter(
    ({ id, role = id }) => names === undefined || names.includes(id) || names.includes(role),
  );
}

/** Whether a step of the declaration is a command, which the deployment must be able to run. */
export function hasCommand(steps: ClusterSteps | LeaderLog | undefined): boolean {
  return [steps ?? []].flat().some((step) => typeof step === 'string' || 'run' in step);
}

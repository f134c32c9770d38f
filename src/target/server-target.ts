/**
 * An external server as a target: how it is installed, configured and started, and how clients talk to it.
 * What a node's machine must do is plain data, so that it can be sent anywhere. Functions run in the control
 * process.
 */

import type { AsyncClient } from '../core/client.ts';
import { assert, BadInputError } from '../core/errors.ts';
import type { RecoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import { unknownName } from '../core/nearest.ts';
import type { NodeId } from '../core/node.ts';
import { nodeIds } from '../core/scenario.ts';
import type { Setting, Settings } from '../core/setting.ts';
import type { StateInvariants } from '../core/state-invariant.ts';
import type { Workload } from '../core/workload.ts';
import type { ClientDescription } from './client-description.ts';
import { type ClusterDeclaration, clusterOf } from './cluster-declaration.ts';
import { isProject, isServer, type LoadedTarget, type ServerKind } from './kinds.ts';
import type { Target } from './target.ts';

/** A node's name and, if the target has roles, its role. */
export interface NodeLayout {
  readonly id: NodeId;
  readonly role?: string;
}

/** A node and its address. */
export interface ServerAddress extends NodeLayout {
  /** The address that the node must listen on, and at which clients and other nodes reach it. */
  readonly host: string;
  /** How a program connects to it, if its role has a `url`. */
  readonly url?: string;
}

/** A node, with everything that its configuration may need. */
export interface ServerNode extends ServerAddress {
  /** All nodes, including this one. */
  readonly nodes: readonly ServerAddress[];
  readonly settings: Settings;
  /** The read-only directory with the files of `install.from` on the node's machine. Empty without one. */
  readonly installFolder: string;
  /** The absolute path of the data directory on the node's machine. Only `command` receives it. */
  readonly dataDirectory?: string;
  /** Which of the target's `versions` it runs, if the target declares any. */
  readonly version?: string;
  /** Set from the time at which the `membership` nemesis adds the node back to its cluster. */
  readonly rejoin?: Rejoin | undefined;
}

/** The cluster that a removed node returns to. */
export interface Rejoin {
  /** The other nodes that were no members at that time. */
  readonly absent: readonly NodeId[];
}

/**
 * The key under which a simulated `ServerNode` has the `node:net` of the target's module. The package's own
 * modules are shared with the control process, so their imports reach the real network.
 */
export const SIMULATED_NET: unique symbol = Symbol.for('faultline.simulatedNet');

/** A program and its arguments. No shell is involved. */
export type CommandLine = readonly string[];

/** How a node is started. */
export interface ServerCommand {
  /** The server. It must stay in the foreground and log to standard output or standard error. */
  readonly run: CommandLine;
  /** Sidecar programs, which are started, paused and killed together with the server. */
  readonly beside?: readonly CommandLine[];
  /** Files to write into an empty data directory, by relative path. */
  readonly files?: Readonly<Record<string, string>>;
  /** The `files` that hold credentials. Only their owner can read them, and no run retains them. */
  readonly secretFiles?: readonly string[];
  /** Programs to run in order in an empty data directory, before the first start. */
  readonly prepare?: readonly CommandLine[];
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Where every program runs, as an absolute path or relative to the data directory, which is the default.
   * A directory inside the data directory is created. Any other must exist.
   */
  readonly workingDirectory?: string;
  /** The programs refuse to run as root. Under root they get a user namespace with another uid. */
  readonly refusesRoot?: boolean;
  /** Simulates a Node program on the native runtime, without trying the Node runtime first. */
  readonly runtime?: 'native';
  /** False ends the run if the Node runtime rejects the program, instead of using the native runtime. */
  readonly nativeFallback?: boolean;
  /** What a simulated power failure keeps. Default: `ext4` for a native program, and `posix` for Node's. */
  readonly disk?: 'ext4' | 'posix';
  /** A simulated power failure can tear a write at any byte, although disks write a sector whole. */
  readonly tornSectors?: boolean;
}

/** How a server gets onto a node's machine. The fields can be combined. */
export interface Installation {
  /** Required programs; `a|b` accepts either. If one is missing, `packages` are installed. */
  readonly programs?: readonly string[];
  /** The Debian packages that provide `programs`. */
  readonly packages?: readonly string[];
  /** A local directory or tar archive. Each node finds its contents in `installFolder`. */
  readonly from?: string;
  /** For containers: an image that contains the programs, instead of `packages`. It must have `apt-get`. */
  readonly image?: string;
}

/** Connects the client of one process to a node. If it throws, the operation fails without being sent. */
export type ServerClientFactory = (node: ServerNode) => AsyncClient | Promise<AsyncClient>;

/** A client in any language: a program that speaks the protocol of docs/reference/line-protocol.md. */
export interface ClientCommand {
  readonly command: CommandLine;
  /** See `ServerCommand.runtime`. */
  readonly runtime?: 'native';
  /** False ends the run if the Node runtime rejects the program, instead of using the native runtime. */
  readonly nativeFallback?: boolean;
}

/** The client of a server for one workload: a function that connects, or a program. */
export type ServerClient = ServerClientFactory | ClientCommand;

/** Clients by workload name, as a user gives them. Loading turns each description into a function. */
export type GivenClients = Readonly<Record<string, ServerClient | ClientDescription>>;

/** Which exits a supervisor restarts a node after: none, all but those with exit code 0, or all. */
export type RestartPolicy = 'no' | 'on-failure' | 'always';

/** How a node runs. A target gives this once for all of its nodes, or once per role. */
export interface NodeDefinition {
  /** The node counts as started when the first port accepts connections, or at once if there is none. */
  readonly ports: readonly number[];
  readonly command: (node: ServerNode) => ServerCommand;
  /**
   * A readiness check for every start, and for the run's end. Retried while it throws or returns false, and
   * beside a call that hangs; see docs/reference/servers.md#starting-and-readiness.
   */
  readonly ready?: (node: ServerNode) => unknown;
  /** Seconds for the first port to open, at every start. Default: 60, or 30 in the simulator. */
  readonly startTimeoutS?: number;
  /** Seconds for `ready` to pass, and again for `setUp`. Default: 60, or 30 in the simulator. */
  readonly readyTimeoutS?: number;
  /** Restarts the node, with backoff, when it exits by itself. Default: `no`, and an exit is a failure. */
  readonly restart?: RestartPolicy;
}

/** A group of identical nodes, named `ROLE-1`, `ROLE-2` and so on. */
export interface ServerRole extends Omit<NodeDefinition, 'ports'> {
  /** Default: 1. */
  readonly count?: number;
  /** Default: none. */
  readonly ports?: readonly number[];
  /** Roles whose nodes must be ready before these start. */
  readonly after?: readonly string[];
  /** For containers: overrides `install.image`. */
  readonly image?: string;
  /** What the role needs in addition to the target's `install`. */
  readonly install?: Pick<Installation, 'programs' | 'packages'>;
  /** How a program connects to one of its nodes. Other roles get it from `urlOf`. */
  readonly url?: (node: ServerAddress) => string;
}

export interface ServerTarget<Description extends ClientDescription = never>
  extends NodeDefinition,
    RecoveryDeclaration {
  readonly name: string;
  readonly summary: string;
  /** The default number of nodes. */
  readonly nodeCount: number;
  /** Omit it if the server is already installed. */
  readonly install?: Installation;
  /**
   * The names of its versions, oldest first, which `command` receives as `node.version`. The `upgrade`
   * nemesis starts at the first. A run without it uses the last.
   */
  readonly versions?: readonly string[];
  /** Set on a loaded `MultiRoleTarget`. */
  readonly roles?: Readonly<Record<string, ServerRole>>;
  /** The role whose nodes the clients connect to. Default: all nodes. */
  readonly clientRole?: string;
  /**
   * Runs when all nodes are ready, before the load, and is retried while it throws. Use it to wait for a
   * leader or to create tables.
   */
  readonly setUp?: (nodes: readonly ServerNode[]) => Promise<void>;
  /** A node's current replication role; `leader` or `primary` for the leader. Polled during the run. */
  readonly role?: (node: ServerNode) => Promise<string>;
  /** How to find the leader, change the members and maintain the system. Its `leader` replaces `role`. */
  readonly cluster?: ClusterDeclaration;
  /**
   * Asks the server for its wall-clock time, in milliseconds since the epoch. Enables the `clock` nemesis,
   * whose effect it proves.
   */
  readonly readClock?: (node: ServerNode) => Promise<number>;
  /**
   * A minority of the nodes may restart with an empty data directory without losing acknowledged data.
   * Enables the `lost-disk` nemesis.
   */
  readonly survivesLostDisks?: boolean;
  /**
   * Each node needs a root file system of its own, because all use the same paths, such as `/var/lib/app`.
   * The simulator and containers provide one. The other deployments reject the target.
   */
  readonly privateRoot?: boolean;
  /**
   * Invariants over the states of all nodes, checked when Node programs run in the simulator. Annotate the
   * parameter as `ObservedCluster<typeof import('./server.ts')>`.
   */
  // biome-ignore lint/suspicious/noExplicitAny: the exports have a type that only the target knows
  readonly invariants?: StateInvariants<any>;
  /**
   * Clients by workload name. A `ServerTarget<ClientDescription>` may have descriptions too. They are
   * opt-in, because released programs take any client that is not a function for a program.
   */
  readonly clients: Readonly<Record<string, ServerClient | Description>>;
  /** The target's own workloads. Each takes precedence over a bundled workload of the same name. */
  readonly workloads?: readonly Workload[];
  /**
   * Maps the `code` of an error that a client throws to an operation error. A definite one is recorded as
   * `fail`. Every other error is recorded as `info`.
   */
  readonly errors?: Readonly<Record<string, string>>;
  readonly settings?: Readonly<Record<string, Setting>>;
}

/**
 * A target whose nodes differ, such as a database, an API and a worker. Its timeouts and `restart` apply to
 * every role.
 */
export interface MultiRoleTarget<Description extends ClientDescription = never>
  extends Omit<ServerTarget<Description>, 'nodeCount' | 'ports' | 'command' | 'ready'> {
  readonly roles: Readonly<Record<string, ServerRole>>;
}

/** A server target as a user gives it. */
export type GivenServer = ServerTarget<ClientDescription> | MultiRoleTarget<ClientDescription>;

/** A Compose file or `ComposeTarget` after loading. Its roles are its services. */
export interface LoadedComposeTarget extends ServerTarget {
  readonly layout: readonly NodeLayout[];
  /** The nodes that differ in the next version, if there is one. */
  readonly upgradedNodes?: readonly NodeId[];
  /** The resolved Compose model, which only the deployment reads. */
  readonly stack: unknown;
}

/** Kubernetes manifests after loading. Its roles are the objects that own pods. */
export interface LoadedManifestsTarget extends Omit<LoadedComposeTarget, 'stack'> {
  /** The isolated objects, which only the deployment reads. */
  readonly application: unknown;
  /** Identifies the content of the manifests, which may have no file. */
  readonly digest: string;
  /** Some of the manifests came from standard input. */
  readonly isPiped: boolean;
}

/** The definition of a program on `Env` or of an external server, loaded or not. */
export type AnyTarget = Target | ServerTarget;

/** The nodes of a run, in order. `count` applies only to a target without roles. */
export function layoutOf(target: LoadedTarget, count: number, settings?: Settings): readonly NodeLayout[] {
  if (target.kind === 'maelstrom') return target.nodeNames(count, settings).map((id) => ({ id }));
  if (isProject(target)) return target.layout;
  if (target.kind === 'env' || target.roles === undefined) return nodeIds(count).map((id) => ({ id }));
  return Object.entries(target.roles).flatMap(([role, { count = 1 }]) =>
    Array.from({ length: count }, (_, i) => ({ id: `${role}-${i + 1}`, role })),
  );
}

/** A node's address, with the URL that its role gives it. */
export function addressAt(target: LoadedTarget, node: NodeLayout, host: string): ServerAddress {
  const role = isServer(target) && node.role !== undefined ? target.roles?.[node.role] : undefined;
  return { ...node, host, ...(role?.url && { url: role.url({ ...node, host }) }) };
}

/** The URL of a node, or of the first node of a role, such as `redis://10.0.0.1:6379`. */
export function urlOf({ nodes }: Pick<ServerNode, 'nodes'>, name: string): string {
  const node = nodes.find(({ id, role }) => id === name || role === name);
  if (node?.url !== undefined) return node.url;
  const roles = [...new Set(nodes.map(({ id, role = id }) => role))];
  throw new BadInputError(
    'no-url',
    node ? `the role "${name}" has no url` : unknownName('role', name, roles),
  );
}

/** The nodes that clients connect to. */
export function clientNodesOf(target: LoadedTarget, count: number): NodeId[] {
  const wanted = isServer(target) ? target.clientRole : undefined;
  return layoutOf(target, count).flatMap(({ id, role }) =>
    wanted === undefined || role === wanted ? id : [],
  );
}

/** Whether the target says how to find its leader. */
export function reportsLeader(target: ServerTarget): boolean {
  return target.role !== undefined || clusterOf(target)?.leader !== undefined;
}

/** Gives a target with roles the fields that every server target has. */
export function withRolesResolved(target: ServerTarget | MultiRoleTarget): ServerTarget;
export function withRolesResolved(target: GivenServer): ServerTarget<ClientDescription>;
export function withRolesResolved(target: GivenServer): ServerTarget<ClientDescription> {
  if ('command' in target) return target;
  const roles = Object.values(target.roles);
  const needs = [target.install, ...roles.map(({ install }) => install)];
  const all = (field: 'programs' | 'packages') => [...new Set(needs.flatMap((each) => each?.[field] ?? []))];
  return {
    ...target,
    ...(roles.some(({ install }) => install) && {
      install: { ...target.install, programs: all('programs'), packages: all('packages') },
    }),
    nodeCount: roles.reduce((sum, { count = 1 }) => sum + count, 0),
    ports: [...new Set(roles.flatMap(({ ports = [] }) => ports))],
    command: (node) => target.roles[node.role!]!.command(node),
  };
}

/** What must be installed for a target; nothing for a program on `Env`. */
export function installationOf(target: LoadedTarget): Installation {
  return (isServer(target) && target.install) || {};
}

/** Narrows a target that is known to be a server. */
export function serverTarget(target: LoadedTarget): LoadedTarget<ServerKind> {
  assert(isServer(target), `${target.name} is a program on Env, not an external server`);
  return target;
}

/** Narrows a target that is known to be a program on `Env`. */
export function programTarget(target: LoadedTarget): Target {
  assert(!isServer(target), `${target.name} is an external server, not a program on Env`);
  return target;
}

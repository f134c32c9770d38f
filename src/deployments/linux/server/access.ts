/**
 * The control process's access to external servers: sets them up, polls their replication roles, and creates
 * clients.
 */

import type { StepTransport } from '../../../clients/cluster-step.ts';
import type { AsyncClient, Client } from '../../../core/client.ts';
import type { LogLine } from '../../../core/cluster.ts';
import type { NodeView } from '../../../core/context.ts';
import { assert, BadInputError, FaultlineError, messageOf } from '../../../core/errors.ts';
import { clientErrorLine } from '../../../core/harness-lines.ts';
import { withInstallAdvice } from '../../../core/install-advice.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NodeExec } from '../../../core/node-exec.ts';
import { clusterOf } from '../../../target/cluster-declaration.ts';
import { declaredTests } from '../../../target/declared-tests.ts';
import {
  type ClientSession,
  ClientSetUpError,
  describedClientOf,
  type Misfit,
  misfitMessage,
  type SessionOptions,
} from '../../../target/described-client.ts';
import type { ServerAddress, ServerNode, ServerTarget } from '../../../target/server-target.ts';
import { awaitLeader, initialize } from '../../server/cluster-formation.ts';
import { DeclaredCluster } from '../../server/declared-cluster.ts';
import { type Execute, ExistingTests } from '../../server/existing-tests.ts';
import { logTail, retainLine } from '../../server/exit-reason.ts';
import { LeaderProbe } from '../../server/leader-probe.ts';
import { hookCheck, poll } from '../../server/readiness.ts';
import { FOLLOWER_ROLE, REQUEST_POLLING, RoleWatcher, UNKNOWN_ROLE } from '../../server/role-watcher.ts';
import { type ControlClock, NoResponseError, REAL_CLOCK, withTimeout } from '../../server/timeout.ts';
import { ServerClientProcess } from './client.ts';
import type { ClientLauncher } from './client-process.ts';
import { ClientPrograms } from './client-programs.ts';

/**
 * How much is shown in error messages: log lines per node, distinct client errors, characters per line.
 */
const LINES_MAX = 3;
const CLIENT_ERRORS_MAX = 3;
const LINE_MAX = 300;

export interface ServerAccessOptions extends SessionOptions {
  readonly target: ServerTarget;
  readonly workload: string;
  readonly nodes: readonly ServerNode[];
  /** Where client programs reach the nodes, if not at the nodes' own addresses. */
  readonly programHosts?: ReadonlyMap<NodeId, string> | undefined;
  /** Set if clients connect to this host of a load balancer, so that the serving node is unknown. */
  readonly balancerHost?: string | undefined;
  /** Default: client programs are real processes. */
  readonly launchClient?: ClientLauncher | undefined;
  /** The prefix of the command of a real client program. */
  readonly clientWrapper?: readonly string[] | undefined;
  /** Runs the `tests` of a target file. */
  readonly executeTests?: Execute | undefined;
  /** The `tests` of a Compose project, which run in one of its containers. */
  readonly tests?: ExistingTests | undefined;
  /** Set if the deployment can run commands on the nodes. */
  readonly exec?: NodeExec | undefined;
  /** Default: the driver of the real network. */
  readonly loadHttpDriver?: StepTransport['loadHttpDriver'];
  /** Whether the node runs, and is not paused. */
  readonly isUp: (node: NodeId) => boolean;
  /** Whether the node is rejoining its cluster, and must get no requests yet. */
  readonly isOutside?: (node: NodeId) => boolean;
  /** The number of concurrent clients. */
  readonly concurrency: number;
  /** The limit on `setUp`, and on the start of the client programs. */
  readonly readyTimeoutS: number;
  /** Default: real time. */
  readonly clock?: ControlClock;
  /** Describes each node that has exited unexpectedly. */
  readonly exits: () => readonly string[];
  readonly onLog: (id: string, text: string) => void;
  readonly onDone: () => void;
}

export class ServerAccess {
  readonly roles: RoleWatcher;
  /** Set if the target declares its cluster. */
  readonly cluster: DeclaredCluster | undefined;
  readonly #leaderProbe: LeaderProbe | undefined;
  readonly #options: ServerAccessOptions;
  readonly #clock: ControlClock;
  /** Set if the clients are separate programs. */
  readonly #programs: ClientPrograms | null;
  /** Set if the clients are described. */
  readonly #session: ClientSession | undefined;
  /** Set if the load is a team's existing tests. */
  readonly #tests: ExistingTests | undefined;
  readonly #lines = new Map<NodeId, string[]>();
  readonly #clientErrors = new Set<string>();
  #lastLeader: NodeId | undefined;
  #isSetUp = false;
  #isClosed = false;

  constructor(options: ServerAccessOptions) {
    this.#options = options;
    this.#clock = options.clock ?? REAL_CLOCK;
    const { target, workload, onLog } = options;
    this.roles = new RoleWatcher(this.#clock);
    const declaration = clusterOf(target);
    const {
      exec,
      loadHttpDriver = async () => (await import('../../../clients/http/driver.ts')).httpDriver,
    } = options;
    this.cluster =
      declaration &&
      new DeclaredCluster({ ...options, declaration, exec, loadHttpDriver, roles: this.roles });
    this.#leaderProbe = declaration?.leader && new LeaderProbe(declaration.leader, this.cluster!, this.roles);
    const client = target.clients[workload];
    assert(client !== undefined, `${target.name} has no client for the workload ${workload}`);
    const reached = <T extends ServerAddress>(node: T): T => ({
      ...node,
      host: options.programHosts?.get(node.id) ?? node.host,
    });
    const programs = {
      launch: options.launchClient,
      wrapper: options.clientWrapper,
      nodes: this.#clientNodes.map((node) => ({ ...reached(node), nodes: node.nodes.map(reached) })),
      onLog: (id: NodeId, text: string) => onLog(`client-of-${id}`, text),
    };
    const declared = declaredTests(target, workload);
    this.#tests =
      declared === undefined
        ? options.tests
        : new ExistingTests({
            tests: { service: 'client', command: declared.text, argv: declared.argv(programs.nodes[0]!) },
            execute: options.executeTests!,
            clock: this.#clock,
            onLog,
          });
    this.#programs =
      declared === undefined && typeof client === 'object' && 'command' in client
        ? new ClientPrograms({ ...client, ...programs })
        : null;
    this.#session = describedClientOf(target, workload)?.open({ ...options, isReal: !options.clock });
  }

  client(id: string, nodeId: NodeId): Client & { close(): Promise<void> } {
    const { target, workload, balancerHost, onDone } = this.#options;
    const factory = target.clients[workload];
    const open = (wanted: NodeId = nodeId): AsyncClient | Promise<AsyncClient> => {
      const node = this.#asClientsReach(this.#node(wanted));
      return (
        this.#tests?.client() ??
        this.#session?.client(node) ??
        (typeof factory === 'function' ? factory(node) : this.#programs!.take(wanted))
      );
    };
    const isFollowing = this.cluster?.declaration.followLeader && balancerHost === undefined && !this.#tests;
    // A follower may serve stale reads by design, so a request to it could cause a false alarm.
    const isFollower = (node: NodeId): boolean => this.roles.roleOf(node) === FOLLOWER_ROLE;
    const client: ServerClientProcess = new ServerClientProcess({
      node: balancerHost === undefined ? nodeId : undefined,
      ...(isFollowing && { route: () => this.#leaderFor(nodeId), isFollower }),
      open,
      isOutside: this.#options.isOutside,
      errors: target.errors ?? {},
      onDone,
      onError: (message) => this.#onClientError(id, `${balancerHost ?? client.servingNode}: ${message}`),
    });
    return client;
  }

  /**
   * A deposed leader may not know it yet, and what it acknowledges then is worth testing. The clients are
   * therefore spread over all nodes that claim to lead. If no node does, they use the last leader.
   */
  #leaderFor(home: NodeId): NodeId | undefined {
    const ids = this.#clientNodes.map(({ id }) => id);
    const leaders = this.cluster!.leaders().filter((id) => ids.includes(id));
    this.#lastLeader = leaders[ids.indexOf(home) % leaders.length] ?? this.#lastLeader;
    return this.#lastLeader;
  }

  /** Resolves when the load can begin. Throws a `FaultlineError` that says why it cannot. */
  async setUp(afterTests?: () => void): Promise<void> {
    const { concurrency, readyTimeoutS: timeoutS } = this.#options;
    const { target, nodes, workload } = this.#options;
    this.#leaderProbe?.start(nodes);
    const isAbandoned = (): boolean => this.#isClosed || this.#options.exits().length > 0;
    const limits = { timeoutS, clock: this.#clock, isAbandoned, lastLines: () => this.lastLines(nodes) };
    if (this.cluster !== undefined) await initialize(this.cluster, limits);
    // A module's `setUp` may create what has the leader, such as a stream.
    await this.#runSetUp('setUp', () => target.setUp?.(nodes));
    if (this.#leaderProbe !== undefined) await awaitLeader(this.#leaderProbe, limits);
    let misfit: Misfit | undefined;
    if (this.#session !== undefined)
      await this.#runSetUp(
        `clients.${workload}.setUp`,
        async () => {
          misfit = await this.#session!.setUp(this.#leadersFirst.map((node) => this.#asClientsReach(node)));
        },
        ClientSetUpError,
      );
    if (misfit !== undefined) throw new BadInputError('client-misfit', misfitMessage(workload, misfit));
    this.#isSetUp = true;
    for (const node of nodes) {
      const afterStart = this.afterStartOf(node);
      if (afterStart !== undefined) await this.#runSetUp(`${node.id}: afterStart`, afterStart);
    }
    if (this.#isClosed) return;
    if (this.#tests !== undefined) await this.#tests.rehearse(this.#options.opTimeoutMs, afterTests);
    const perNode = Math.ceil(concurrency / this.#clientNodes.length) + 1;
    await withTimeout(timeoutS * 1000, () => this.#programs?.prepare(perNode), this.#clock).catch((error) => {
      const message = `the clients did not get ready: ${messageOf(error)}`;
      const toInstall = this.#programs?.toInstall();
      const code = error instanceof NoResponseError ? 'start-timeout' : 'node-died';
      if (toInstall === undefined) throw new FaultlineError(code, message, error);
      throw new BadInputError('not-installed', withInstallAdvice(toInstall, message), error);
    });
    if (target.role !== undefined && this.#leaderProbe === undefined)
      this.roles.watch(nodes, { ...REQUEST_POLLING, ask: (node) => target.role!(node) });
  }

  /** The steps may use what `setUp` saves, so those of the first start are left to the end of `setUp`. */
  afterStartOf(node: ServerNode): (() => Promise<void>) | undefined {
    const isClientNode = this.#clientNodes.some(({ id }) => id === node.id);
    const afterStart = this.#session?.afterStartOf(node, isClientNode);
    if (afterStart === undefined) return undefined;
    return async () => {
      if (this.#isSetUp) await afterStart();
    };
  }

  get readyTimeoutS(): number {
    return this.#options.readyTimeoutS;
  }

  /** The client programs that are in use, if they are real processes. */
  get clientPids(): readonly number[] {
    return this.#programs?.pids ?? [];
  }

  roleOf({ id, state }: NodeView): string {
    return state === 'down' ? UNKNOWN_ROLE : this.roles.roleOf(id);
  }

  /** Receives each line of the nodes' logs. */
  onLine({ node, text }: Pick<LogLine, 'node' | 'text'>): void {
    if (!this.#options.nodes.some(({ id }) => id === node)) return;
    this.#leaderProbe?.onLine(node, text);
    if (!this.#lines.has(node)) this.#lines.set(node, []);
    retainLine(this.#lines.get(node)!, text.slice(0, LINE_MAX));
  }

  /** Client errors and the nodes' last log lines, to explain a run in which nothing succeeded. */
  lastWords(): readonly string[] {
    const errors = [...this.#clientErrors].map((each) => `client error on ${each}`);
    if (errors.length === 0 && this.#programs?.hasReplied === false)
      errors.push('no client program has replied to an operation; does it flush its output after each line?');
    return [...errors, ...this.lastLines(this.#options.nodes)];
  }

  close(): void {
    this.#isClosed = true;
    this.roles.close();
    this.#programs?.close();
    this.#tests?.close();
    this.#session?.close();
  }

  get #clientNodes(): readonly ServerNode[] {
    const { target, nodes } = this.#options;
    return nodes.filter(({ role }) => target.clientRole === undefined || role === target.clientRole);
  }

  get #leadersFirst(): readonly ServerNode[] {
    const leads = ({ id }: ServerNode): number => Number(this.cluster?.leaders().includes(id) ?? false);
    return this.#clientNodes.toSorted((a, b) => leads(b) - leads(a));
  }

  #asClientsReach(node: ServerNode): ServerNode {
    const { balancerHost: host } = this.#options;
    return host === undefined ? node : { ...node, host };
  }

  #node(id: NodeId): ServerNode {
    const node = this.#options.nodes.find((each) => each.id === id);
    assert(node !== undefined, `there is no node ${id}`);
    return node;
  }

  async #runSetUp(name: string, hook: () => unknown, TimeoutError = FaultlineError): Promise<void> {
    const { target, nodes, exits, readyTimeoutS: timeoutS } = this.#options;
    const problem = await poll({
      ...hookCheck(name, async () => void (await hook())),
      timeoutS,
      clock: this.#clock,
      isAbandoned: () => this.#isClosed || exits().length > 0,
    });
    if (problem === undefined) return;
    const [exit] = exits();
    if (exit !== undefined)
      throw new FaultlineError('node-died', `${target.name} did not get ready: ${exit}`);
    const message = `${target.name} did not get ready within ${timeoutS} s (readyTimeoutS): ${problem}`;
    throw new TimeoutError('start-timeout', [message, ...this.lastLines(nodes)].join('; '));
  }

  lastLines(nodes: readonly ServerNode[]): string[] {
    const logged = nodes.filter(({ id }) => this.#lines.has(id));
    return logged.map(({ id }) => `last log lines of ${id}: ${logTail(this.#lines.get(id)!, LINES_MAX)}`);
  }

  #onClientError(id: string, message: string): void {
    if (this.#clientErrors.has(message) || this.#clientErrors.size >= CLIENT_ERRORS_MAX) return;
    this.#clientErrors.add(message);
    this.#options.onLog(id, clientErrorLine(this.#clock.wallMs(), message));
  }
}

/**
 * The control process's access to external servers: starts them in order, waits until they are ready, polls
 * their replication roles, and creates clients.
 */
import type { AsyncClient, Client } from '../../../core/client.ts';
import type { LogLine } from '../../../core/cluster.ts';
import type { NodeView } from '../../../core/context.ts';
import { assert, FaultlineError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { ServerNode, ServerTarget } from '../../../env/server-target.ts';
import { describeError, ServerClientProcess } from './client.ts';
import { ClientPrograms } from './client-programs.ts';
import { DEFAULT_TIMEOUT_S, definitionOf, type StartOrder, startOrderOf } from './nodes.ts';
import { type ControlClock, NoResponseError, REAL_CLOCK, sleep, withTimeout } from './timeout.ts';

const READY_POLL_MS = 200;
const ROLE_POLL_MS = 200;
const ROLE_TIMEOUT_MS = 1000;
/**
 * How much is retained for error messages: log lines per node, distinct client errors, characters per line.
 */
const LINES_MAX = 3;
const CLIENT_ERRORS_MAX = 3;
const LINE_MAX = 300;

export interface ServerAccessOptions {
  readonly target: ServerTarget;
  readonly workload: string;
  readonly nodes: readonly ServerNode[];
  /** The number of concurrent clients. */
  readonly concurrency: number;
  /** Default: real time. */
  readonly clock?: ControlClock;
  /** Describes each node that has exited unexpectedly. */
  readonly exits: () => readonly string[];
  readonly onLog: (id: string, text: string) => void;
  readonly onDone: () => void;
}

/** A condition that is polled before the load. */
interface Readiness {
  /** What must become ready, and the name of the target's function that tells. */
  readonly subject: string;
  readonly hook: string;
  /** Passes unless it throws or returns false. */
  readonly check: () => unknown;
  readonly timeoutS: number;
  /** The nodes whose logs explain a timeout. */
  readonly nodes: readonly ServerNode[];
}

export class ServerAccess {
  readonly startOrder: StartOrder;
  readonly #options: ServerAccessOptions;
  readonly #clock: ControlClock;
  /** Set if the clients are separate programs. */
  readonly #programs: ClientPrograms | null;
  readonly #roles = new Map<NodeId, string>();
  readonly #lines = new Map<NodeId, string[]>();
  readonly #clientErrors = new Set<string>();
  #isClosed = false;

  constructor(options: ServerAccessOptions) {
    this.#options = options;
    this.#clock = options.clock ?? REAL_CLOCK;
    const { target, workload, onLog } = options;
    this.startOrder = startOrderOf(target, options.nodes);
    const client = target.clients[workload];
    assert(client !== undefined, `${target.name} has no client for the workload ${workload}`);
    const programs = {
      nodes: this.#clientNodes,
      onLog: (id: NodeId, text: string) => onLog(`client-of-${id}`, text),
    };
    this.#programs = typeof client === 'function' ? null : new ClientPrograms({ ...client, ...programs });
  }

  client(id: string, nodeId: NodeId): Client & { close(): Promise<void> } {
    const { target, workload, onDone } = this.#options;
    const factory = target.clients[workload];
    const node = this.#node(nodeId);
    const open = (): AsyncClient | Promise<AsyncClient> =>
      typeof factory === 'function' ? factory(node) : this.#programs!.take(nodeId);
    return new ServerClientProcess({
      node: nodeId,
      open,
      errors: target.errors ?? {},
      onDone,
      onError: (message) => this.#onClientError(id, `${nodeId}: ${message}`),
    });
  }

  /**
   * Starts each stage of nodes once the earlier ones are ready. Throws a `FaultlineError` that says why not.
   */
  async startNodes(start: (id: NodeId) => Promise<void>): Promise<void> {
    const { target } = this.#options;
    const startNode = async (id: NodeId) => {
      await start(id);
      const node = this.#node(id);
      const { ready, readyTimeoutS: timeoutS = this.#readyTimeoutS } = definitionOf(target, node);
      if (ready === undefined) return;
      await this.#waitFor({
        subject: `node ${id}`,
        hook: 'ready',
        check: () => ready(node),
        timeoutS,
        nodes: [node],
      });
    };
    for (const stage of this.startOrder) if (!this.#isClosed) await Promise.all(stage.map(startNode));
  }

  /** Resolves when the load can begin. Throws a `FaultlineError` that says why it cannot. */
  async setUp(): Promise<void> {
    const { target, nodes, concurrency } = this.#options;
    const timeoutS = this.#readyTimeoutS;
    const check = async () => void (await target.setUp?.(nodes));
    await this.#waitFor({ subject: target.name, hook: 'setUp', check, timeoutS, nodes });
    const perNode = Math.ceil(concurrency / this.#clientNodes.length) + 1;
    await withTimeout(timeoutS * 1000, () => this.#programs?.prepare(perNode), this.#clock).catch((error) => {
      throw new FaultlineError('start-timeout', `the clients did not get ready: ${messageOf(error)}`, error);
    });
    void this.#pollRoles();
  }

  roleOf({ id, state }: NodeView): string {
    return state === 'down' ? 'unknown' : (this.#roles.get(id) ?? 'unknown');
  }

  /** Receives each line of the nodes' logs. */
  onLine({ node, text }: Pick<LogLine, 'node' | 'text'>): void {
    if (!this.#options.nodes.some(({ id }) => id === node)) return;
    this.#lines.set(node, [...(this.#lines.get(node) ?? []), text.slice(0, LINE_MAX)].slice(-LINES_MAX));
  }

  /** Client errors and the nodes' last log lines, to explain a run in which nothing succeeded. */
  lastWords(): readonly string[] {
    const errors = [...this.#clientErrors].map((each) => `client error on ${each}`);
    return [...errors, ...this.#lastLines(this.#options.nodes)];
  }

  close(): void {
    this.#isClosed = true;
    this.#programs?.close();
  }

  get #readyTimeoutS(): number {
    return this.#options.target.readyTimeoutS ?? DEFAULT_TIMEOUT_S;
  }

  get #clientNodes(): readonly ServerNode[] {
    const { target, nodes } = this.#options;
    return nodes.filter(({ role }) => target.clientRole === undefined || role === target.clientRole);
  }

  #node(id: NodeId): ServerNode {
    const node = this.#options.nodes.find((each) => each.id === id);
    assert(node !== undefined, `there is no node ${id}`);
    return node;
  }

  async #waitFor({ subject, hook, check, timeoutS, nodes }: Readiness): Promise<void> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutS * 1000;
    let reason = 'did not return';
    while (this.#clock.monotonicMs() < deadlineMs && !this.#isClosed) {
      const [exit] = this.#options.exits();
      if (exit !== undefined) throw new FaultlineError('node-died', `${subject} did not get ready: ${exit}`);
      try {
        if ((await withTimeout(deadlineMs - this.#clock.monotonicMs(), check, this.#clock)) !== false) return;
        reason = 'returned false';
      } catch (error) {
        // The last attempt is usually cut short by the deadline; an earlier error says more.
        if (!(error instanceof NoResponseError)) reason = `threw: ${describeError(error)}`;
      }
      await sleep(READY_POLL_MS, this.#clock);
    }
    const message = `${subject} did not get ready within ${timeoutS} s (readyTimeoutS): ${hook}() ${reason}`;
    throw new FaultlineError('start-timeout', [message, ...this.#lastLines(nodes)].join('; '));
  }

  #lastLines(nodes: readonly ServerNode[]): string[] {
    const logged = nodes.filter(({ id }) => this.#lines.has(id));
    return logged.map(({ id }) => `last log lines of ${id}: ${this.#lines.get(id)!.join(' | ')}`);
  }

  #onClientError(id: string, message: string): void {
    if (this.#clientErrors.has(message) || this.#clientErrors.size >= CLIENT_ERRORS_MAX) return;
    this.#clientErrors.add(message);
    this.#options.onLog(id, JSON.stringify({ t: this.#clock.wallMs(), name: 'client-error', message }));
  }

  async #pollRoles(): Promise<void> {
    const { target, nodes } = this.#options;
    if (target.role === undefined) return;
    while (!this.#isClosed) {
      await Promise.all(
        nodes.map(async (node) => {
          const role = await withTimeout(ROLE_TIMEOUT_MS, () => target.role!(node), this.#clock).catch(
            () => 'unknown',
          );
          this.#roles.set(node.id, role);
        }),
      );
      await sleep(ROLE_POLL_MS, this.#clock);
    }
  }
}

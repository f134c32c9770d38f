/** The control process's view of a node whose process is managed by an agent. */
import type { NodeView } from '../../core/context.ts';
import type { NodeId } from '../../core/node.ts';
import type { ExecResult } from '../../core/node-exec.ts';
import type { Address } from '../../env/real/dialler.ts';
import type { HostSpec } from '../../env/real/host-protocol.ts';
import { DEFAULT_STOP, type NodeStop, type StopRequest } from '../deploys/stops.ts';
import { NOT_RUN } from '../server/command-result.ts';
import { AgentClient } from './agent-client.ts';
import type { BackendEvents, ManagedNode } from './backend.ts';
import type { AgentStreams, Machine } from './machine.ts';
import type { Answer } from './protocol.ts';
import { isServerSpec, type ServerSpec, startBudgetMs } from './server/spec.ts';

/** The caller limits a command, and a silent agent fails the call that stops it. */
const EXEC_MS_MAX = 24 * 3600 * 1000;

export interface AgentNodeOptions {
  readonly machine: Machine;
  readonly streams: AgentStreams;
  /** Called for each incarnation. */
  readonly spec: () => HostSpec | ServerSpec;
  readonly events: BackendEvents;
}

export class AgentNode implements ManagedNode {
  readonly id: NodeId;
  readonly agent: AgentClient;
  readonly #machine: Machine;
  readonly #spec: () => HostSpec | ServerSpec;
  #state: NodeView['state'] = 'down';
  #role = 'unknown';
  #pid: number | null = null;
  #port: number | null = null;
  #execCount = 0;

  constructor({ machine, streams, spec, events }: AgentNodeOptions) {
    this.id = machine.node;
    this.#machine = machine;
    this.#spec = spec;
    this.agent = new AgentClient(this.id, streams, {
      onLog: (text) => events.onLog(this.id, text),
      onRole: (role) => {
        this.#role = role;
      },
      onGone: () => this.#gone(),
      onBroke: (reason, crash) => events.onUnaskedExit(this.id, reason, crash),
      onLost: (error) => {
        this.#gone();
        events.onFailure(error);
      },
    });
  }

  get view(): NodeView {
    return { id: this.id, state: this.#state, role: this.#state === 'down' ? 'unknown' : this.#role };
  }

  get address(): Address | undefined {
    if (this.#port === null) return undefined;
    return this.#machine.clientAddress ?? { host: this.#machine.host, port: this.#port };
  }

  get pid(): number | null {
    return this.#pid;
  }

  async start(): Promise<void> {
    const spec = this.#spec();
    const budgetMs = isServerSpec(spec) ? startBudgetMs(spec) : spec.startTimeoutMs;
    const { pid, port } = await this.agent.call('start', spec, budgetMs);
    this.#pid = pid;
    this.#port = port;
    if (this.#state === 'down') this.#state = 'up';
  }

  async kill(): Promise<number | null> {
    this.#port = null;
    const pid = await this.agent.call('kill', undefined);
    this.#gone();
    return pid;
  }

  async stop(request: StopRequest): Promise<NodeStop | null> {
    const stop = await this.agent.call('stop', request, request.graceMs ?? DEFAULT_STOP.graceMs);
    if (stop !== null) this.#gone();
    return stop;
  }

  wipe(): Promise<number> {
    return this.agent.call('wipe', undefined);
  }

  async pause(): Promise<number | null> {
    const pid = await this.agent.call('pause', undefined);
    if (pid !== null) this.#state = 'paused';
    return pid;
  }

  async resume(): Promise<number | null> {
    const pid = await this.agent.call('resume', undefined);
    if (pid !== null) this.#state = 'up';
    return pid;
  }

  /** Kills the node and discards its unsynced writes. */
  async cutPower(): Promise<Answer<'cutPower'>> {
    this.#port = null;
    const cut = await this.agent.call('cutPower', undefined);
    this.#gone();
    return cut;
  }

  exec(argv: readonly string[], stop: AbortSignal): Promise<ExecResult> {
    if (stop.aborted) return Promise.resolve(NOT_RUN);
    const id = this.#execCount++;
    return new Promise((resolve, reject) => {
      const onStop = (): void => void this.agent.call('stopExec', id).catch(reject);
      stop.addEventListener('abort', onStop);
      void this.agent
        .call('exec', { id, argv }, EXEC_MS_MAX)
        .then(resolve, reject)
        .finally(() => stop.removeEventListener('abort', onStop));
    });
  }

  async retire(): Promise<void> {
    await this.agent.call('kill', undefined).catch(() => null);
    this.#gone();
  }

  #gone(): void {
    this.#state = 'down';
    this.#role = 'unknown';
    this.#pid = null;
    this.#port = null;
  }
}

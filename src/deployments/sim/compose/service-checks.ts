/** The health check, the port probes and the hooks of one service. They run as the control program. */
import type * as Http from 'node:http';
import type { NodeHealth } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NodeProgram } from '../../../runtimes/node/program.ts';
import { addressOf } from '../../../sim/kernel/net/addresses.ts';
import { type ExecResult, excerptOf } from '../../compose/exec.ts';
import { type HealthCommand, healthProblem } from '../../compose/health-command.ts';
import { type ComposeHook, unescaped } from '../../compose/model.ts';
import { givenUpText } from '../../compose/service-roles.ts';
import { type ProbedService, serviceHealth } from '../../project/health.ts';
import { PublishedPorts } from '../../project/published-ports.ts';
import { httpStatus } from '../../project/sidecar/port-state.ts';
import type { PortQuery, PortState } from '../../project/sidecar/protocol.ts';
import type { ControlClock } from '../../server/timeout.ts';
import type { ExecOptions } from './container.ts';
import type { Executions } from './execution.ts';
import type { SimService } from './service.ts';
import { variablesOf } from './service-plan.ts';

const HOOK_MS_MAX = 30_000;
const OUTPUT_LINES_MAX = 10;

export interface CheckParts {
  readonly control: NodeProgram;
  readonly clock: ControlClock;
  readonly executions: Executions;
}

export class ServiceChecks implements ProbedService {
  readonly id: NodeId;
  /** Set if its ports are probed in place of a health check. */
  ports: PublishedPorts | undefined;
  readonly #service: SimService;
  readonly #parts: CheckParts;
  /** The latest health check, if it has passed. */
  #pass: { readonly startCount: number; readonly atMs: number } | undefined;

  constructor(service: SimService, parts: CheckParts) {
    this.id = service.id;
    this.#service = service;
    this.#parts = parts;
  }

  get hasFinished(): boolean {
    return this.#service.hasFinished;
  }

  get isHealthy(): boolean {
    return this.#pass !== undefined;
  }

  get isUp(): boolean {
    return this.#service.container.machine.process !== null;
  }

  probePorts(maySendRequests: boolean): void {
    const { service, health } = this.#service.plan;
    if (health !== undefined || this.#service.role.isOneShot) return;
    const observe = (queries: readonly PortQuery[]) =>
      Promise.all(queries.map((each) => this.#stateOf(each)));
    this.ports = new PublishedPorts(service.ports ?? [], observe, maySendRequests);
  }

  /** With `trustsEngine`, a pass counts for the check's interval, as the status on an engine does. */
  probe({ trustsEngine = false } = {}): Promise<NodeHealth> {
    const { plan, container, mayHaveGivenUp, lastLines } = this.#service;
    const { process } = container.machine;
    const { health, replica } = plan;
    return serviceHealth(this, {
      givenUp: mayHaveGivenUp ? givenUpText(replica, lastLines) : undefined,
      problem: process === null ? `is not running (${lastLines})` : process.paused ? 'is paused' : undefined,
      healthCheck: health && (() => this.#checkHealth(health, trustsEngine)),
    });
  }

  async #checkHealth(command: HealthCommand, trustsEngine: boolean): Promise<string | undefined> {
    const { argv, timeoutMs, intervalMs } = command;
    const { startCount } = this.#service;
    const atMs = this.#parts.clock.monotonicMs();
    if (trustsEngine && this.#pass?.startCount === startCount && atMs < this.#pass.atMs + intervalMs)
      return undefined;
    const problem = healthProblem(await this.#exec(argv, timeoutMs), timeoutMs);
    this.#pass = problem === undefined ? { startCount, atMs } : undefined;
    return problem;
  }

  /** A hook that fails leaves the container running. */
  async runHooks(hooks: readonly ComposeHook[] = []): Promise<void> {
    for (const { command, user, working_dir: cwd = '', environment } of hooks) {
      const options = { user, cwd: unescaped(cwd), environment: variablesOf(environment) };
      const result = await this.#exec(command.map(unescaped), HOOK_MS_MAX, options);
      if (result.exitCode === 0) continue;
      const event = { t: this.#parts.clock.wallMs(), name: 'hook-failed', ...result };
      this.#service.events.onLog(JSON.stringify(event));
      return;
    }
  }

  async #exec(argv: readonly string[], timeoutMs: number, options: ExecOptions = {}): Promise<ExecResult> {
    const { clock, executions } = this.#parts;
    const timeout = new AbortController();
    const cancel = clock.after(timeoutMs, () => timeout.abort());
    const lines: string[] = [];
    const onLine = (text: string): void => void (lines.length < OUTPUT_LINES_MAX && lines.push(text));
    const execution = { ...options, argv, stop: timeout.signal, onLine };
    const exitCode = await executions.run(this.#service.container, execution);
    cancel();
    return { exitCode, output: excerptOf(lines.join('\n')) };
  }

  #isListening(port: number): boolean {
    return this.#parts.control.kernel.network.isListening(this.#service.container.machine, port);
  }

  async #stateOf({ port, isHttp }: PortQuery): Promise<PortState> {
    const { control, clock } = this.#parts;
    const isListening = this.#isListening(port);
    const isLoopbackOnly =
      !isListening && control.kernel.network.isListeningLocally(this.#service.container.machine, port);
    if (!isListening || !isHttp) return { isListening, isLoopbackOnly, status: null };
    const address = { host: addressOf(this.#service.container.machine), port };
    return {
      isListening,
      status: await httpStatus(address, control.builtin<typeof Http>('http').get, clock),
    };
  }
}

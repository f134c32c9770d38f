/** The container of one replica. The engine kills, restarts, pauses and resumes it. */

import type { Container, ContainerInspectInfo } from 'dockerode';
import type { NodeHealth } from '../../core/cluster.ts';
import type { NodeView } from '../../core/context.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { RestartPolicy } from '../../target/server-target.ts';
import type { NodeStop, StopRequest } from '../deploys/stops.ts';
import { reasonOf, statusOf } from '../docker/engine.ts';
import type { BackendEvents, ManagedNode } from '../linux/backend.ts';
import { exitOutcome } from '../project/exits.ts';
import { serviceHealth } from '../project/health.ts';
import type { PublishedPorts } from '../project/published-ports.ts';
import type { QuietPeriods } from '../project/quiet-periods.ts';
import { ContainerLog } from './container-log.ts';
import { execIn } from './exec.ts';
import { untilBetweenHealthChecks } from './faults/health-check-gap.ts';
import type { ServiceUpgrades } from './faults/upgrades.ts';
import { HealthCheck } from './health-check.ts';
import { type ComposeHook, type ComposeService, type Replica, unescaped } from './model.ts';
import type { SidecarAgent } from './network.ts';
import { givenUpText, jobHint, type ServiceRole } from './service-roles.ts';
import { stopContainer } from './stop-container.ts';

/** The engine's response if a container is not running, or is restarting. */
const CONFLICT = 409;
/** How long a restart waits for a `post_start` hook. */
const HOOK_MS_MAX = 30_000;

export interface ServiceNodeOptions {
  readonly replica: Replica;
  readonly service: ComposeService;
  readonly container: Container;
  readonly info: ContainerInspectInfo;
  readonly agent: SidecarAgent;
  readonly events: BackendEvents;
  /** The nodes on which it depends with the condition `service_healthy`. */
  readonly awaited: readonly NodeId[];
  /** The nodes on which it depends in any way. */
  readonly needs: readonly NodeId[];
  /** Set if its ports are probed in place of a health check. */
  readonly ports: PublishedPorts | undefined;
  readonly role: ServiceRole;
  /** The first start and the last stop are those of the whole project. */
  readonly project: { start(): Promise<void>; halt(): Promise<void> };
  readonly quiet: QuietPeriods;
  readonly upgrades: ServiceUpgrades;
  /** No other node uses its network namespace. */
  readonly isAloneInPod: boolean;
  /** Empties its volumes, and resolves to the number of files. */
  wipe(): Promise<number>;
  /** A slow disk of the service runs at its usual speed during the action. */
  withoutStalls<T>(act: () => Promise<T>): Promise<T>;
}

export class ServiceNode implements ManagedNode {
  readonly id: NodeId;
  readonly replica: Replica;
  readonly container: Container;
  readonly agent: SidecarAgent;
  readonly log: ContainerLog;
  readonly address = undefined;
  /** Incremented whenever the container is killed or exits: a command that saw it change was cut short. */
  incarnation = 0;
  /** It is a one-shot service, and has exited with code 0. */
  hasFinished = false;
  hasDied = false;
  /** An upgrade replaces `service` and `info`. */
  #options: ServiceNodeOptions;
  #healthCheck: HealthCheck | undefined;
  #state: NodeView['state'] = 'down';
  #pid: number | null = null;
  #hasBeenReady = false;
  #isRetired = false;
  /** Its sidecar drops all traffic until it restarts. */
  #isSilent = false;
  /** It has finished, but may as well be a worker that a fault made give up. */
  #mayHaveGivenUp = false;
  /** The engine has reported a kill, and no start since. */
  #wasKilled = false;
  /** When the engine restarted it by its policy. `pending` lasts from an exit until that event arrives. */
  #restartedMs: number | 'pending' = -Infinity;
  #areRestartsSuspended = false;
  #starting: Promise<void> | undefined;
  /** Settles when the latest exit has been reported. */
  #exiting: Promise<void> | undefined;

  constructor(options: ServiceNodeOptions) {
    const { replica, container, info, agent, events } = options;
    this.id = replica.id;
    this.replica = replica;
    this.container = container;
    this.agent = agent;
    this.#options = options;
    this.#healthCheck = HealthCheck.of(container, info);
    this.log = new ContainerLog(container, {
      hasTty: info.Config.Tty,
      onLine: (line) => events.onLog(this.id, line),
      onError: (error) => events.onFailure(this.#engineError('read the log of', error)),
    });
  }

  get view(): NodeView {
    const { id } = this;
    const isSpared = this.role.isSpared || this.hasFinished;
    return { id, state: this.#state, role: 'unknown', ...(isSpared && { isSpared: true }) };
  }

  get image(): string {
    return this.#options.info.Image;
  }

  /** Compose restarts it in order, but the engine applies a restart policy regardless of dependencies. */
  get after(): readonly NodeId[] {
    return this.#restartPolicy === 'no' ? this.#options.awaited : [];
  }

  get needs(): readonly NodeId[] {
    return this.#options.needs;
  }

  get isWithheld(): boolean {
    return this.hasDied || (this.#starting !== undefined && this.#pid === null);
  }

  get containerId(): string {
    return this.#options.info.Id;
  }

  get role(): ServiceRole {
    return this.#options.role;
  }

  get isUp(): boolean {
    return this.#state === 'up';
  }

  get ports(): PublishedPorts | undefined {
    return this.#options.ports;
  }

  get pid(): number | null {
    return this.#pid;
  }

  async state(): Promise<ContainerInspectInfo['State']> {
    try {
      return (await this.container.inspect()).State;
    } catch (error) {
      throw this.#engineError('inspect', error);
    }
  }

  /** With `trustsEngine`, the health check is skipped if the engine's latest one has passed. */
  async probe({ trustsEngine = false } = {}): Promise<NodeHealth> {
    await this.#exiting;
    const state = this.hasFinished ? undefined : await this.state();
    const hasPassed = trustsEngine && state?.Health?.Status === 'healthy' && state.Health.FailingStreak === 0;
    const check = this.#healthCheck;
    return serviceHealth(this, {
      givenUp: this.#mayHaveGivenUp ? givenUpText(this.replica, this.log.lastLines) : undefined,
      problem: state && this.#problemIn(state),
      healthCheck: check && (async () => (hasPassed ? undefined : check.run())),
    });
  }

  msSinceRestart(): number {
    if (!this.isUp || this.hasFinished) return Infinity;
    return this.#restartedMs === 'pending' ? 0 : performance.now() - this.#restartedMs;
  }

  #problemIn({ Running, Paused, Restarting, ExitCode }: ContainerInspectInfo['State']): string | undefined {
    if (Running && !Restarting) return Paused ? 'is paused' : undefined;
    const what = Restarting ? 'keeps exiting and being restarted' : 'is not running';
    return `${what} (exit code ${ExitCode}; ${this.log.lastLines})`;
  }

  /** Startup is over; from here on an exit that no nemesis caused is reported. */
  async onReady(): Promise<void> {
    this.#hasBeenReady = true;
    this.#state = 'up';
    const { Running, Pid, ExitCode } = await this.state();
    this.#pid = Pid || null;
    if (!Running) await this.#onExit(ExitCode);
  }

  /** An event of the engine. They arrive late, but in order. */
  onEvent(action: string, exitCode: number): void {
    if (action === 'die' || action === 'start') this.hasDied = action === 'die' && this.#hasBeenReady;
    if (action === 'kill') this.#wasKilled = true;
    else if (action === 'start') {
      this.#restartedMs = this.#restartedMs === 'pending' ? performance.now() : -Infinity;
      this.#wasKilled = false;
      void this.log.follow();
    } else if (action === 'die' && this.#hasBeenReady && !this.#wasKilled && !this.#isRetired) {
      this.#restartedMs = 'pending';
      this.#exiting = this.#onExit(exitCode).catch(this.#options.events.onFailure);
    }
  }

  async #onExit(exitCode: number): Promise<void> {
    this.incarnation++;
    const { events, role, quiet } = this.#options;
    const isAfterFault = quiet.hasInjected;
    const { Running, OOMKilled } = await this.state();
    const how = `exit code ${exitCode}${OOMKilled ? ', out of memory' : ''}`;
    // A container that its restart policy will restart counts as running.
    const restart = Running ? 'always' : this.#restartPolicy;
    const outcome = exitOutcome(role, { isClean: exitCode === 0, restart, isAfterFault });
    if (outcome === 'restarts') {
      events.onRestart(this.id, `${how}; ${this.log.lastLines}`);
      return;
    }
    if (this.#state === 'down' || this.hasFinished) return;
    this.#pid = null;
    if (outcome !== 'stays-down') {
      this.hasFinished = true;
      this.#mayHaveGivenUp = outcome === 'may-have-given-up';
      events.onLog(this.id, JSON.stringify({ t: Date.now(), name: 'finished' }));
      return;
    }
    this.#state = 'down';
    await this.log.catchUp();
    events.onUnaskedExit(
      this.id,
      `${how}${exitCode === 0 ? jobHint(this.replica) : ''}; ${this.log.lastLines}`,
      { ...this.log.crash(exitCode), service: this.replica.service },
    );
  }

  /** Waits until the latest exit is reported. No event says that a restart by its policy has failed. */
  async catchUp(): Promise<void> {
    await this.#exiting;
    await this.#starting?.catch(() => {});
    if (this.#state === 'up' && !this.hasFinished && !(await this.state()).Running) this.#state = 'down';
  }

  async suspendRestarts(isSuspended: boolean): Promise<void> {
    const { RestartPolicy: own } = this.#options.info.HostConfig;
    if (!own?.Name || own.Name === 'no' || isSuspended === this.#areRestartsSuspended) return;
    await this.container
      .update({ RestartPolicy: isSuspended ? { Name: 'no' } : own })
      .catch((error: unknown) => {
        throw this.#engineError('change the restart policy of', error);
      });
    this.#areRestartsSuspended = isSuspended;
  }

  /** A policy with a limit promises no restart, because the limit may have been reached. */
  get #restartPolicy(): RestartPolicy {
    if (this.#areRestartsSuspended) return 'no';
    const { Name: policy = '', MaximumRetryCount: limit = 0 } =
      this.#options.info.HostConfig.RestartPolicy ?? {};
    if (policy === 'always' || policy === 'unless-stopped') return 'always';
    return policy === 'on-failure' && limit === 0 ? policy : 'no';
  }

  /** Does not wait for the health check: the services that it depends on may be down. */
  async start(): Promise<void> {
    if (!this.#hasBeenReady) return this.#options.project.start();
    // A nemesis and a quiet period may both ask, and each must wait for the start.
    this.#starting ??= this.#restart().finally(() => {
      this.#starting = undefined;
    });
    return this.#starting;
  }

  async #restart(): Promise<void> {
    await this.#exiting;
    if (this.#state !== 'down' || this.#isRetired) return;
    await this.#updateVersion();
    if (this.#isSilent) await this.agent.call('powerOn', undefined);
    this.#isSilent = false;
    if (this.#isRetired) return;
    this.#state = 'up';
    this.#restartedMs = -Infinity;
    try {
      await this.container.start();
    } catch (error) {
      this.#state = 'down';
      throw new FaultlineError(
        'node-died',
        `service "${this.id}" could not be restarted: ${reasonOf(error)}`,
      );
    }
    this.#pid = (await this.state()).Pid || null;
    await this.#runHooks(this.#options.service.post_start);
  }

  async #updateVersion(): Promise<void> {
    // The end of the run aborts Compose.
    const service = await this.#options.upgrades.update(this.replica).catch((error: unknown) => {
      if (!this.#isRetired) throw error;
    });
    if (!service) return;
    const info = await this.container.inspect();
    this.#options = { ...this.#options, service, info };
    this.#healthCheck = HealthCheck.of(this.container, info);
  }

  /** As `docker compose start` and `stop` do. A hook that fails leaves the container running. */
  async #runHooks(hooks: readonly ComposeHook[] = []): Promise<void> {
    for (const hook of hooks) {
      const { command, user = '', privileged = false, working_dir: directory = '', environment = {} } = hook;
      const variables = Object.entries(environment).flatMap(([name, text]) =>
        text === null ? [] : `${name}=${text}`,
      );
      const options = {
        Cmd: command.map(unescaped),
        Env: variables.map(unescaped),
        User: user,
        Privileged: privileged,
        WorkingDir: unescaped(directory),
      };
      const result = await execIn(this.container, options, HOOK_MS_MAX).catch((error: unknown) => ({
        exitCode: null,
        output: reasonOf(error),
      }));
      if (result.exitCode === 0) continue;
      this.#options.events.onLog(this.id, JSON.stringify({ t: Date.now(), name: 'hook-failed', ...result }));
      return;
    }
  }

  kill(): Promise<number | null> {
    return this.#options.quiet.inject(() => this.#kill());
  }

  /** Kills it without a word to its peers. */
  async powerOff(): Promise<{ pid: number | null; isSilent: boolean }> {
    await this.catchUp();
    if (this.hasFinished) return { pid: null, isSilent: true };
    this.#isSilent = this.#options.isAloneInPod && (await this.agent.call('powerOff', undefined));
    return { pid: await this.#kill(), isSilent: this.#isSilent };
  }

  async #kill(): Promise<number | null> {
    const { Running, Pid } = await this.state();
    if (!Running) return null;
    this.incarnation++;
    const isKilled = await this.#attempt('kill', this.container.kill(), ({ Running }) => !Running);
    await this.container.wait({ condition: 'not-running' });
    this.#state = 'down';
    this.#pid = null;
    await this.agent.call('finishOutput', null);
    return isKilled && Pid !== 0 ? Pid : null;
  }

  stop(request: StopRequest): Promise<NodeStop | null> {
    return this.#options.quiet.inject(() => this.#stop(request));
  }

  async #stop(request: StopRequest): Promise<NodeStop | null> {
    const { Running, Restarting } = await this.state();
    if (this.#state !== 'up' || !Running || Restarting) return null;
    await this.#runHooks(this.#options.service.pre_stop);
    const unread = (await this.agent.call('unreadRequests', undefined)) ?? undefined;
    // The commands that run in it are cut short, also those that start while it shuts down.
    this.incarnation++;
    const stop = await stopContainer(this.container, request).catch((error: unknown) => {
      throw this.#engineError('stop', error);
    });
    this.incarnation++;
    this.#state = 'down';
    this.#pid = null;
    await this.log.catchUp();
    await this.agent.call('finishOutput', null);
    return { ...stop, unread };
  }

  pause(): Promise<number | null> {
    return this.#options.quiet.inject(() => this.#pause());
  }

  async #pause(): Promise<number | null> {
    if (this.#state !== 'up') return null;
    // The engine fails to freeze a process that waits for a stalled sync.
    await this.#options.withoutStalls(async () => {
      await untilBetweenHealthChecks(() => this.container.inspect());
      await this.#attempt(
        'pause',
        this.container.pause(),
        ({ Running, Restarting }) => !Running || Restarting,
      );
    });
    const { Paused, Pid } = await this.state();
    if (!Paused) return null;
    this.#state = 'paused';
    return Pid;
  }

  async resume(): Promise<number | null> {
    if (this.#state !== 'paused') return null;
    const isResumed = await this.#attempt('resume', this.container.unpause(), ({ Paused }) => !Paused);
    this.#state = 'up';
    return isResumed ? this.#pid : null;
  }

  wipe(): Promise<number> {
    return this.#options.wipe();
  }

  /** Stops the container and reads the rest of its output. Never throws: removal must follow. */
  async retire(): Promise<void> {
    if (this.#isRetired) return;
    this.#isRetired = true;
    try {
      await this.#options.project.halt();
      await this.#exiting;
      await this.#kill();
      await this.log.follow();
      await this.agent.call('finishOutput', null);
    } catch (error) {
      this.#options.events.onLog(
        this.id,
        JSON.stringify({ t: Date.now(), name: 'not-stopped', reason: reasonOf(error) }),
      );
    }
  }

  /** Resolves to false if the request failed because the container's state made it pointless. */
  async #attempt(
    verb: string,
    request: Promise<unknown>,
    isPointless: (state: ContainerInspectInfo['State']) => boolean,
  ): Promise<boolean> {
    try {
      await request;
      return true;
    } catch (error) {
      if (statusOf(error) === CONFLICT || isPointless(await this.state())) return false;
      throw this.#engineError(verb, error);
    }
  }

  #engineError(verb: string, error: unknown): FaultlineError {
    const message = `the engine could not ${verb} service "${this.id}": ${reasonOf(error)}`;
    return new FaultlineError('engine-failed', message, error);
  }
}

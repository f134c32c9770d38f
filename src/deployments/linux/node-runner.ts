/** Manages a node whose process runs on this machine, across restarts: starts, signals and observes it. */

import { mkdirSync } from 'node:fs';
import type { NodeView } from '../../core/context.ts';
import type { Crash } from '../../core/crash.ts';
import type { FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { Address } from '../../env/real/dialler.ts';
import type { HostClocks, HostSpec } from '../../env/real/host-protocol.ts';
import { DEFAULT_STOP, type NodeStop, type StopRequest, statusOf } from '../deploys/stops.ts';
import { exitCodeText } from '../server/exit-reason.ts';
import { StartError } from '../server/start-error.ts';
import { wipeDirectory } from './agent/own-files.ts';
import type { ManagedNode } from './backend.ts';
import { removeResources } from './cleanup/resources.ts';
import type { Incarnation, ProcessExit } from './incarnation.ts';
import { NodeProcess } from './node-process.ts';
import { type ProcessRef, stateOf } from './proc.ts';
import { checkCommand } from './server/command-check.ts';
import { ServerCommands, type ServerLaunch } from './server/commands.ts';
import { prepareServer, setUpFilesOf } from './server/prepare.ts';
import { ServerProcess } from './server/process.ts';
import { removeSecretFiles } from './server/secret-files.ts';
import { isServerSpec, type ServerSpec } from './server/spec.ts';
import { REAL_START_TIMEOUT_S } from './start-timeout.ts';
import { unreadRequests } from './unread-requests.ts';

/** How long the kernel may take to stop or continue a process, which may be blocked on its disk. */
const SIGNAL_MS_MAX = 30_000;
const SIGNAL_POLL_MS = 1;

export interface NodeRunnerOptions {
  /** Called for each incarnation. */
  readonly spec: () => HostSpec | ServerSpec;
  /** The argv prefix of its process. Called for each incarnation. */
  readonly wrap?: () => readonly string[];
  /** Reports a process that must not outlive the run. */
  readonly onSpawn: (process: ProcessRef) => void;
  readonly onGone: (process: ProcessRef) => void;
  readonly onCommandExit?: (pid: number) => void;
  readonly onLog: (text: string) => void;
  /** The node reported a new role. */
  readonly onRole?: (role: string) => void;
  /** The node exited unexpectedly. */
  readonly onUnaskedExit: (reason: string, crash: Crash) => void;
}

export class NodeRunner implements ManagedNode {
  readonly id: NodeId;
  readonly commands: ServerCommands = new ServerCommands({
    launch: () => (this.#retired ? undefined : this.#launch),
    isPaused: () => this.#state === 'paused',
    onCommandExit: (pid) => this.#options.onCommandExit?.(pid),
  });
  readonly #options: NodeRunnerOptions;
  readonly #checkedPrograms = new Set<string>();
  #process: Incarnation | null = null;
  #state: NodeView['state'] = 'down';
  #role = 'unknown';
  #address: Address | undefined;
  /** Set by `kill`, so that the exit is not reported as unexpected. */
  #ending = false;
  /** The kill found it running, so any exit status is the kill's doing: a wrapper may report it as a code. */
  #wasKilledRunning = false;
  /** It has been asked to stop, so no exit is unexpected. */
  #isStopping = false;
  #retired = false;
  /** A server's data directory has been initialized, and not wiped since. */
  #isPrepared = false;
  /** The specification of a server's first start, which names what `retire` must remove. */
  #serverSpec: ServerSpec | undefined;
  #launch: ServerLaunch | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(id: NodeId, options: NodeRunnerOptions) {
    this.id = id;
    this.#options = options;
  }

  get view(): NodeView {
    return { id: this.id, state: this.#state, role: this.#state === 'down' ? 'unknown' : this.#role };
  }

  get address(): Address | undefined {
    return this.#address;
  }

  get pid(): number | null {
    return this.#process?.ref.pid ?? null;
  }

  start(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.#process === null && !this.#retired) await this.#begin();
    });
  }

  async #begin(): Promise<void> {
    const spec = this.#options.spec();
    mkdirSync(spec.dataDirectory, { recursive: true });
    this.#ending = false;
    this.#wasKilledRunning = false;
    this.#isStopping = false;
    this.#role = 'unknown';
    const events = {
      onLog: this.#options.onLog,
      onRole: (role: string) => {
        this.#role = role;
        this.#options.onRole?.(role);
      },
      onExit: (exit: ProcessExit) => this.#onExit(process, exit),
    };
    const wrapper = this.#options.wrap?.() ?? [];
    if (isServerSpec(spec)) {
      this.#serverSpec ??= spec;
      this.#launch = { spec, wrapper };
      if (!this.#isPrepared) await prepareServer(spec, wrapper, events.onLog);
      this.#isPrepared = true;
      // An upgrade may bring a program that no earlier start has checked.
      for (const argv of [spec.command.run, ...(spec.command.beside ?? [])]) {
        if (!this.#checkedPrograms.has(argv[0]!)) checkCommand(spec, argv);
        this.#checkedPrograms.add(argv[0]!);
      }
    }
    if (this.#retired) return;
    const process: Incarnation = isServerSpec(spec)
      ? ServerProcess.spawn(spec, events, wrapper)
      : NodeProcess.spawn(spec, events, wrapper);
    this.#process = process;
    this.#options.onSpawn(process.ref);
    const port = await this.#awaitListening(process, spec);
    if (this.#process !== process || this.#ending) return;
    this.#address = { host: spec.listen.host, port };
    this.#state = 'up';
  }

  /**
   * Serializes actions: a heal may arrive while a nemesis is still starting the node, and two processes must
   * never share a data directory. Only `kill` skips the queue.
   */
  #inOrder<T>(act: () => Promise<T>): Promise<T> {
    const result = this.#last.then(act);
    this.#last = result.catch(() => {});
    return result;
  }

  async kill(): Promise<number | null> {
    const process = this.#process;
    const commandsGone = this.commands.killAll();
    if (process === null) return commandsGone.then(() => null);
    this.#ending = true;
    this.#wasKilledRunning ||= /^[RSDTtIU]$/.test(stateOf(process.ref.pid) ?? '');
    this.#address = undefined;
    process.signal('SIGKILL');
    const { signal } = await process.exited;
    await commandsGone;
    return signal === 'SIGKILL' ? process.ref.pid : null;
  }

  stop(request: StopRequest): Promise<NodeStop | null> {
    return this.#inOrder(() => this.#stop(request));
  }

  async #stop(request: StopRequest): Promise<NodeStop | null> {
    const { signal = DEFAULT_STOP.signal, graceMs = DEFAULT_STOP.graceMs } = request;
    const process = this.#process;
    if (process === null || this.#state !== 'up') return null;
    const spec = this.#options.spec();
    const unread = isServerSpec(spec) ? unreadRequests(spec.listen.host) : undefined;
    const startMs = performance.now();
    let wasKilled = false;
    this.#isStopping = true;
    process.requestStop(signal as NodeJS.Signals);
    const timer = setTimeout(() => {
      wasKilled = true;
      void this.kill();
    }, graceMs);
    const exit = await process.exited;
    clearTimeout(timer);
    const isOverdue = wasKilled && exit.signal === 'SIGKILL';
    return { signal, status: statusOf(exit), tookMs: performance.now() - startMs, isOverdue, unread };
  }

  wipe(): Promise<number> {
    return this.whileDown((setUpFiles) => {
      this.#isPrepared = false;
      return wipeDirectory(this.#options.spec().dataDirectory, setUpFiles);
    });
  }

  /**
   * Acts on the files of a node that has been killed. A server that was still being prepared then has
   * started since. `setUpFiles` are those that faultline has written for it.
   */
  whileDown<T>(act: (setUpFiles: readonly string[]) => T): Promise<T> {
    return this.#inOrder(async () => {
      await this.kill();
      const spec = this.#options.spec();
      return act(isServerSpec(spec) ? setUpFilesOf(spec) : []);
    });
  }

  /** The action begins as soon as the node has been sent SIGKILL, when it can run no more of its code. */
  whileExiting<T>(act: (exited: Promise<unknown>) => Promise<T>): Promise<T> {
    return this.#inOrder(() => act(this.kill()));
  }

  async retire(): Promise<void> {
    this.#retired = true;
    await this.kill();
    if (this.#serverSpec === undefined) return;
    removeResources([{ kind: 'marked-processes', marker: this.#serverSpec.marker }]);
    removeSecretFiles(this.#serverSpec);
  }

  pause(): Promise<number | null> {
    // A command that started after the signal would keep the node from counting as stopped.
    return this.#inOrder(() => this.commands.holding(() => this.#pause()));
  }

  async #pause(): Promise<number | null> {
    const process = this.#process;
    if (process === null || this.#state !== 'up') return null;
    process.signal('SIGSTOP');
    const hasExited = () => this.#process !== process;
    const isSettled = await settled(() => hasExited() || process.isStopped());
    if (hasExited()) return null;
    if (!isSettled) {
      // Otherwise the process would stop later, and no heal would resume it.
      process.signal('SIGCONT');
      return null;
    }
    this.#state = 'paused';
    return process.ref.pid;
  }

  resume(): Promise<number | null> {
    return this.#inOrder(() => this.#resume());
  }

  async #resume(): Promise<number | null> {
    const process = this.#process;
    if (process === null || this.#state !== 'paused') return null;
    process.signal('SIGCONT');
    if (!(await settled(() => process.isRunning()))) return null;
    this.#state = 'up';
    return process.ref.pid;
  }

  /** The clocks as the process reads them, or null if it is not up or exits before it replies. */
  async clocks(): Promise<HostClocks | null> {
    return this.#state === 'up' ? this.#process!.clocks() : null;
  }

  async #awaitListening(process: Incarnation, spec: HostSpec | ServerSpec): Promise<number> {
    const timeoutMs = spec.startTimeoutMs ?? 1000 * REAL_START_TIMEOUT_S;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(this.#timeoutError(process, spec, timeoutMs)), timeoutMs);
    });
    try {
      return await Promise.race([process.listening, late]);
    } catch (error) {
      await this.kill();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  #timeoutError({ lastWords }: Incarnation, spec: HostSpec | ServerSpec, timeoutMs: number): FaultlineError {
    const { host, port } = spec.listen;
    const what = isServerSpec(spec)
      ? `${timeoutMs / 1000} s (startTimeoutS or --start-timeout): nothing accepts connections on ${host}:${port}`
      : `${timeoutMs / 1000} s (--start-timeout)`;
    return new StartError('start-timeout', this.id, `did not start within ${what}; ${lastWords}`);
  }

  #onExit(process: Incarnation, { code, signal }: ProcessExit): void {
    void this.commands.killAll();
    this.#options.onGone(process.ref);
    if (this.#process === process) {
      this.#process = null;
      this.#address = undefined;
      this.#state = 'down';
    }
    const asked = this.#isStopping || this.#wasKilledRunning || (this.#ending && signal === 'SIGKILL');
    if (asked) return;
    const how = signal === null ? exitCodeText(code) : `killed by ${signal}`;
    this.#options.onUnaskedExit(process.exitReason(how), process.crash({ code, signal }));
  }
}

/** Polls until the condition holds. Resolves to false on timeout. */
async function settled(holds: () => boolean): Promise<boolean> {
  const endMs = performance.now() + SIGNAL_MS_MAX;
  while (!holds()) {
    if (performance.now() > endMs) return false;
    await new Promise((resolve) => setTimeout(resolve, SIGNAL_POLL_MS));
  }
  return true;
}

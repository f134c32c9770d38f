/** A Maelstrom node on this machine, across restarts. */

import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import type { NodeView } from '../../core/context.ts';
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import type { NodeId } from '../../core/node.ts';
import type { ProgramFactory } from '../../env/env.ts';
import type {
  BridgeEnv,
  ExitStatus,
  ProgramEvents,
  ViolationType,
} from '../../runtimes/maelstrom/node-bridge.ts';
import type { Message } from '../../target/maelstrom/message.ts';
import type { ManagedNode } from '../linux/backend.ts';
import type { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import { refOf } from '../linux/proc.ts';
import type { Router } from './router.ts';
import type { Session } from './session.ts';
import { type StdioOptions, StdioProcess } from './stdio-process.ts';

export const BACKLOG_BYTES_MAX = 64 * 1024 * 1024;

export interface LocalNodeOptions extends Pick<StdioOptions, 'argv' | 'cwd' | 'marker'> {
  readonly id: NodeId;
  readonly workload: string;
  readonly program: ProgramFactory<Message>;
  readonly session: Session;
  readonly router: Router;
  readonly registry: CleanupRegistry;
  /** Ends the run. */
  onError(error: unknown): void;
  /** Resolves to the error that has ended the run, whichever node caused it. */
  readonly failed: Promise<unknown>;
}

export class LocalNode implements ManagedNode {
  readonly id: NodeId;
  /** It has no socket: the router reaches it through its pipes. */
  readonly address = undefined;
  readonly #options: LocalNodeOptions;
  #process: StdioProcess | null = null;
  #failure: Promise<void> | null = null;
  #isPaused = false;
  #isRetired = false;
  #wasReady = false;

  constructor(options: LocalNodeOptions) {
    this.id = options.id;
    this.#options = options;
  }

  get view(): NodeView {
    const state = this.#process === null ? 'down' : this.#isPaused ? 'paused' : 'up';
    return { id: this.id, state, role: 'unknown' };
  }

  get pid(): number | null {
    return this.#process?.pid ?? null;
  }

  /** Resolves when the node has completed its handshake. Rejects if the run fails first. */
  async start(): Promise<void> {
    if (this.#process !== null || this.#isRetired) return;
    const { router, program, workload, cwd, failed } = this.#options;
    mkdirSync(cwd, { recursive: true });
    await new Promise<void>((resolve, reject) => {
      void failed.then(reject);
      const host: BridgeEnv['host'] = {
        workload,
        launch: (events) => this.#launch(events),
        onReady: () => {
          this.#wasReady = true;
          resolve();
        },
        onViolation: (type, what, isSilent, exit) => this.fail(type, what, isSilent && !this.#wasReady, exit),
      };
      router.attach(this.id, (env) => program({ ...env, host } as BridgeEnv)).onStart();
    });
  }

  /**
   * Ends the run. The node is killed first, so that the error has all that it wrote to standard error.
   * `isSlowStart`: its first start has timed out, which on a busy machine proves nothing about the program.
   */
  fail(type: ViolationType, what: string, isSlowStart = false, exit?: ExitStatus): void {
    const { session, onError } = this.#options;
    if (this.#isRetired) return;
    this.#isRetired = true;
    this.#failure = this.kill().then(() => {
      const failure = session.failureOf(this.id, type, what, exit);
      const { message, steps = [] } = failure.anomaly;
      onError(isSlowStart ? new FaultlineError('start-timeout', [message, ...steps].join('; ')) : failure);
    });
  }

  /** Resolves when a failure that has been detected is reported. */
  get failure(): Promise<void> | null {
    return this.#failure;
  }

  async kill(): Promise<number | null> {
    const running = this.#process;
    if (running === null) return null;
    this.#process = null;
    this.#isPaused = false;
    this.#options.router.detach(this.id);
    await running.kill();
    return running.pid;
  }

  async wipe(): Promise<number> {
    const { cwd } = this.#options;
    const count = readdirSync(cwd, { recursive: true }).length;
    rmSync(cwd, { recursive: true });
    return count;
  }

  async pause(): Promise<number | null> {
    if (this.#process === null || this.#isPaused) return null;
    this.#isPaused = true;
    return (await this.#process.signal('SIGSTOP')) ? this.pid : null;
  }

  async resume(): Promise<number | null> {
    if (this.#process === null || !this.#isPaused) return null;
    this.#isPaused = false;
    return (await this.#process.signal('SIGCONT')) ? this.pid : null;
  }

  async retire(): Promise<void> {
    this.#isRetired = true;
    await Promise.all([this.kill(), this.#failure]);
    this.#options.session.logOf(this.id).takeTail();
  }

  #launch(events: ProgramEvents): (text: string) => void {
    const { session, registry, argv, onError } = this.#options;
    const log = session.logOf(this.id);
    log.takeTail();
    const isCurrent = () => this.#process === started;
    const started: StdioProcess = new StdioProcess({
      ...this.#options,
      onStdout: (text) => isCurrent() && events.onStdout(text),
      onStderr: (text) => log.push(text),
    });
    this.#process = started;
    const ref = started.pid === null ? null : refOf(started.pid);
    if (ref !== null) registry.watch(this.id, ref);
    started.ended
      .finally(() => ref !== null && registry.forget(this.id, ref))
      .then(
        (exit) => isCurrent() && events.onExit(exit),
        (error: unknown) => Promise.reject(cannotStart(argv[0], error)),
      )
      .catch(onError);
    return (text) => {
      started.write(text);
      if (started.backlogBytes <= BACKLOG_BYTES_MAX) return;
      const cause = 'it does not read its input, or the nodes send messages without end';
      this.fail('flood', `has more than ${BACKLOG_BYTES_MAX >> 20} MiB of unread messages: ${cause}`);
    };
  }
}

/** The program exists, so ENOENT is about its interpreter. */
function cannotStart(program: string, error: unknown): BadInputError {
  const isInterpreter = (error as NodeJS.ErrnoException).code === 'ENOENT';
  const cause = isInterpreter
    ? 'the interpreter in its #! line does not exist, or that line ends with a carriage return'
    : messageOf(error);
  return new BadInputError('cannot-spawn', `cannot start ${quoted(program)}: ${cause}`, error);
}

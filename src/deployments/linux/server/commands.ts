/**
 * Runs commands beside a server on this machine. They carry the node's marker, so a pause, a kill and the
 * cleanup after a crash reach them as they reach the server's daemons.
 */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import type { ExecResult } from '../../../core/node-exec.ts';
import { commandResult, NOT_FOUND_EXIT, type OnOutputLine } from '../../server/command-result.ts';
import { REAL_CLOCK } from '../../server/timeout.ts';
import { markedPids } from '../cleanup/resources.ts';
import { killGroup, signalTree } from '../process-tree.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { spawnLogged } from './logged-program.ts';
import { environmentOf, type ServerSpec, workingDirectoryOf } from './spec.ts';
import { serverWrapper } from './wrapper.ts';

/** Tells the descendants of one command from the node's other processes. */
const COMMAND_VARIABLE = 'FAULTLINE_COMMAND_MARKER';
const SIGNAL_EXIT_BASE = 128;

/** How the server was last started. */
export interface ServerLaunch {
  readonly spec: ServerSpec;
  readonly wrapper: readonly string[];
}

export interface CommandNode {
  /** Undefined before the first start, and once the node is retired. */
  launch(): ServerLaunch | undefined;
  isPaused(): boolean;
  onCommandExit(pid: number): void;
}

export class ServerCommands {
  readonly #node: CommandNode;
  readonly #pending = new Map<AbortController, Promise<unknown>>();
  #holdCount = 0;

  constructor(node: CommandNode) {
    this.#node = node;
  }

  run(argv: readonly string[], stop: AbortSignal): Promise<ExecResult> {
    const own = new AbortController();
    const abort = (): void => own.abort();
    if (stop.aborted) abort();
    stop.addEventListener('abort', abort);
    const result = commandResult({
      stop: own.signal,
      clock: REAL_CLOCK,
      mustWait: () => this.#holdCount > 0 || this.#node.isPaused(),
      run: (onLine) => this.#spawn(argv, own.signal, onLine),
    }).finally(() => {
      stop.removeEventListener('abort', abort);
      this.#pending.delete(own);
    });
    this.#pending.set(own, result);
    return result;
  }

  /** Resolves when they have exited. */
  async killAll(): Promise<void> {
    for (const each of this.#pending.keys()) each.abort();
    await Promise.allSettled(this.#pending.values());
  }

  /** No command starts during `work`. */
  async holding<T>(work: () => Promise<T>): Promise<T> {
    this.#holdCount++;
    try {
      return await work();
    } finally {
      this.#holdCount--;
    }
  }

  async #spawn(argv: readonly string[], stop: AbortSignal, onLine: OnOutputLine): Promise<number | null> {
    const launch = this.#node.launch();
    if (launch === undefined) return null;
    const { spec, wrapper } = launch;
    const { cwd } = workingDirectoryOf(spec);
    const marker = randomUUID();
    const { child, ended } = spawnLogged(
      [...wrapper, ...serverWrapper(spec), ...argv],
      {
        // A wipe removes a working directory below the data directory.
        cwd: existsSync(cwd) ? cwd : spec.dataDirectory,
        env: { ...inheritedEnvironment(spec), ...environmentOf(spec), [COMMAND_VARIABLE]: marker },
        detached: true,
      },
      { onStdout: (line) => onLine(line, 'stdout'), onStderr: (line) => onLine(line, 'stderr') },
    );
    const { pid } = child;
    if (pid === undefined) return ended.then(() => NOT_FOUND_EXIT);
    const kill = (): void => {
      const isRunning = child.exitCode === null && child.signalCode === null;
      const roots = [...(isRunning ? [pid] : []), ...markedPids(marker, COMMAND_VARIABLE)];
      if (roots.length > 0) signalTree(roots, 'SIGKILL');
      // An agent in a container may not read the environment of another user's process.
      killGroup(pid);
    };
    stop.addEventListener('abort', kill);
    child.once('exit', kill);
    const { code, signal } = await ended;
    this.#node.onCommandExit(pid);
    if (signal === null) return code;
    // The end of the node kills the command before that is known here.
    return signal === 'SIGKILL' ? null : SIGNAL_EXIT_BASE + constants.signals[signal as NodeJS.Signals];
  }
}

/** One node of a server target in the simulator: prepares its data directory and runs its programs. */

import { CrashError } from '../../core/crash.ts';
import type { ExecProblem } from '../../core/install-advice.ts';
import type { NodeId } from '../../core/node.ts';
import { seedDataDirectory } from '../../runtimes/data-directory.ts';
import { searchPath } from '../../runtimes/native/search-path.ts';
import type {
  CommandContext,
  CommandIo,
  Launcher,
  ProgramExit,
  RunningCommand,
} from '../../runtimes/program-runtime.ts';
import { exitProblem } from '../../runtimes/script-problem.ts';
import { dataDirectory } from '../../sim/kernel/fs/file-tree.ts';
import type { Machine, Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { CommandLine, ServerCommand } from '../../target/server-target.ts';
import { crashReason, exitCodeText, exitReason, retainLine, serverCrash } from '../server/exit-reason.ts';
import { thrownError } from '../server/uncaught-error.ts';
import { workingDirectory } from '../server/working-directory.ts';
import { requestedRuntime } from './fallback-obstacle.ts';
import type { SimNode, SimNodeEvents } from './node-set.ts';
import type { Preparation } from './preparation.ts';
import { logOutput } from './program-output.ts';
import { NATIVE } from './runtimes.ts';

/** Not inherited from the control process, so that a run does not depend on the shell that started it. */
export const ENVIRONMENT = { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: '/tmp', LANG: 'C.UTF-8' };

/** A working directory among the real files is a project too, so its programs are found there first. */
export function directoriesOf(
  command: ServerCommand,
  node: NodeId,
  projects: readonly string[],
): { readonly cwd: string; readonly projects: readonly string[] } {
  const { cwd, isInData } = workingDirectory(command, dataDirectory(node));
  return { cwd, projects: isInData ? projects : [...new Set([cwd, ...projects])] };
}

export interface SimServerHost {
  readonly world: SimWorld;
  readonly launcher: Launcher;
  /** See `CommandContext.projects`. */
  readonly projects: readonly string[];
  /** See `WhatIf.ext4`. */
  readonly forcesExt4?: boolean | undefined;
  /** Puts the result of the commands on the disk and returns their output, unless they must run here. */
  restorePrepared?(preparation: Preparation): readonly string[] | undefined;
}

export class SimServer implements SimNode {
  readonly #host: SimServerHost;
  readonly #machine: Machine;
  readonly #commandOf: () => ServerCommand;
  readonly #events: SimNodeEvents;
  #server: RunningCommand | undefined;
  /** The server, or the program that prepares its data directory. */
  #main: RunningCommand | undefined;
  /** Set while it has been asked to stop. */
  #onStopped: ((exit: ProgramExit) => void) | undefined;
  #isPrepared = false;
  #lastLines: string[] = [];
  #lastExit: { readonly words: readonly string[]; readonly code: number | null } | undefined;

  /** `commandOf` may return another command after a stop. */
  constructor(host: SimServerHost, node: NodeId, commandOf: () => ServerCommand, events: SimNodeEvents) {
    this.#host = host;
    this.#machine = host.world.machine(node);
    this.#commandOf = commandOf;
    this.#events = events;
  }

  /** What the script of `run` exports; undefined unless it has been evaluated and is running. */
  get exports(): unknown {
    return this.#server?.exports;
  }

  get isNative(): boolean {
    return this.#isNative(this.#command.run);
  }

  get #command(): ServerCommand {
    return this.#commandOf();
  }

  requestStop(signal: string, onStopped: (exit: ProgramExit) => void): void {
    this.#onStopped = onStopped;
    this.#main!.signal(signal);
  }

  exec(process: Process, words: readonly string[], io: CommandIo): RunningCommand {
    return this.#host.launcher.run(process, words, {
      ...this.#nativeContext(words),
      ...io,
      runtime: 'native',
    });
  }

  /** The result depends on the real machine, so it is no part of the exit's reason, which is in the trace. */
  exitProblem(): ExecProblem | undefined {
    if (this.#lastExit === undefined) return undefined;
    const { words, code } = this.#lastExit;
    const { PATH } = this.#context.environment;
    return exitProblem(code, this.#lastLines, { words, PATH, projects: this.#host.projects });
  }

  boot(): void {
    this.#lastExit = undefined;
    this.#onStopped = undefined;
    const { isNative } = this;
    const { disk = isNative ? 'ext4' : 'posix' } = this.#command;
    this.#machine.storage!.isJournaled = disk === 'ext4' || this.#host.forcesExt4 === true;
    this.#machine.storage!.tearsSectors = this.#command.tornSectors === true;
    if (isNative) this.#host.world.actions?.add(this.#machine.id, { kind: 'native' }, []);
    // An interrupted preparation starts again from an empty directory.
    if (!this.#isPrepared) this.#machine.storage!.wipe();
    if (seedDataDirectory(this.#machine, this.#command.files, this.#context.cwd)) this.#isPrepared = false;
    this.#isPrepared ||= this.#restorePrepared();
    this.#lastLines = [];
    this.#prepare(
      this.#host.world.spawn(this.#machine),
      this.#isPrepared ? [] : (this.#command.prepare ?? []),
    );
  }

  #restorePrepared(): boolean {
    const { prepare = [] } = this.#command;
    if (prepare.length === 0 || !prepare.every((each) => this.#isNative(each))) return false;
    const commands = prepare.map((each) => each.map(String));
    const [node, { nodes }] = [this.#machine.id, this.#host.world];
    const lines = this.#host.restorePrepared?.({
      node,
      nodes,
      commands,
      context: this.#nativeContext(commands.flat()),
    });
    for (const text of lines ?? []) this.#events.onLog(text);
    return lines !== undefined;
  }

  #prepare(process: Process, [next, ...rest]: readonly CommandLine[]): void {
    if (next !== undefined) {
      this.#main = this.#run(process, next, (exit) =>
        exit.code === 0 ? this.#prepare(process, rest) : this.#stop(exit),
      );
      return;
    }
    if (!this.#isPrepared) this.#machine.storage!.keepAll();
    this.#isPrepared = true;
    const { run, beside = [] } = this.#command;
    [this.#server] = [run, ...beside].map((each) => this.#run(process, each, (exit) => this.#stop(exit)));
    this.#main = this.#server;
  }

  get #context(): CommandContext {
    const { environment, files } = this.#command;
    const runtime = requestedRuntime(this.#command);
    const { cwd, projects } = directoriesOf(this.#command, this.#machine.id, this.#host.projects);
    return { environment: { ...ENVIRONMENT, ...environment }, cwd, projects, runtime, files };
  }

  #nativeContext(words: readonly string[]): CommandContext {
    const context = this.#context;
    const PATH = searchPath(words, context, ENVIRONMENT.PATH);
    return {
      ...context,
      runtime: 'native',
      environment: { ...ENVIRONMENT, PATH, ...this.#command.environment },
    };
  }

  #isNative(commandLine: CommandLine): boolean {
    return NATIVE.accepts(commandLine.map(String), this.#context);
  }

  #run(process: Process, commandLine: CommandLine, onExit: (exit: ProgramExit) => void): RunningCommand {
    const words = commandLine.map(String);
    return this.#host.launcher.run(process, words, {
      ...(this.#isNative(words) ? this.#nativeContext(words) : this.#context),
      ...logOutput((text) => {
        retainLine(this.#lastLines, text);
        this.#events.onLog(text);
      }),
      isServer: true,
      onExit: (exit) => {
        this.#lastExit = { words, code: exit.code };
        onExit(exit);
      },
    });
  }

  /** The world ends a process whose event throws, and records the message as the reason. */
  #stop(exit: ProgramExit): void {
    const status = exit.signal ?? exitCodeText(exit.code);
    if (this.#onStopped !== undefined) {
      this.#onStopped(exit);
      this.#host.world.kill(this.#machine, { how: 'stopped', status });
      return;
    }
    const error = 'error' in exit ? thrownError(exit) : undefined;
    const reason = error === undefined ? exitReason(status, this.#lastLines) : crashReason(status, error);
    // As on a real deployment, no policy repeats a `prepare` command that has failed by itself.
    const isFinal = !this.#isPrepared && this.#host.world.isFaultFree;
    if (this.#machine.process !== null) this.#events.onExit(reason, exit.code !== 0, isFinal);
    throw new CrashError(reason, serverCrash(exit, this.#lastLines, error), Object(exit.error).stack);
  }
}

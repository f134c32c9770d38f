/** How the simulator runs one kind of program, such as Node's. Each command line of a server selects one. */

import type { CallSite, ThreadStall } from '../core/faults/thread-stall.ts';
import type { FunctionWatch } from '../core/function-watch.ts';
import type { ExecProblem } from '../core/install-advice.ts';
import type { ContainerUser } from '../sim/kernel/containers/spec.ts';
import type { Kernel } from '../sim/kernel/kernel.ts';
import type { ExitStatus } from '../sim/kernel/signals.ts';
import type { Machine, Process } from '../sim/process.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface CommandContext {
  readonly environment: Environment;
  readonly cwd: string;
  /** Real directories in which to look for what a relative path or a package name does not find in `cwd`. */
  readonly projects?: readonly string[];
  /** What a server's data directory starts with, by relative path. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** The user's choice, in place of the runtime that accepts the command. */
  readonly runtime?: 'native' | 'node' | undefined;
}

export interface CheckContext extends CommandContext {
  readonly projects: readonly string[];
  readonly hostname: string;
  /** False if the run has files that the check cannot see, so that a missing one proves nothing. */
  readonly hasAllFiles: boolean;
}

export interface Output {
  onStdout(text: string): void;
  onStderr(text: string): void;
}

export interface ProgramExit extends ExitStatus {
  /** The uncaught error that ended it, if any. */
  readonly error?: unknown;
  /** The error is the reason of a rejected promise that had no handler. */
  readonly isRejection?: boolean;
  /** For an 'error' event without a listener: the stacks of the error and the event, as Node prints them. */
  readonly emissionStack?: string | undefined;
}

export interface CommandOptions extends CommandContext, Output {
  /** It is a server's or a client program, for which the user can choose `runtime`. */
  readonly isServer?: boolean;
  /** Why such a program cannot move to the native runtime, if it cannot. */
  readonly whyNoFallback?: (() => string | undefined) | undefined;
  /** Set on a container. `isMain`: the command is the container's own, not one as of `docker exec`. */
  readonly container?: { readonly user: ContainerUser; readonly isMain: boolean };
  /** Standard input stays open, for `RunningCommand.input`. Default: it is empty. */
  readonly hasInput?: boolean;
  /** Called at the end of the event in which the command has ended by itself. */
  onExit(exit: ProgramExit): void;
  /** Native programs only: receives the output before it is decoded. The callee must copy `bytes`. */
  onOutputBytes?(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** Native programs only: the command has read or polled its standard input, and found it empty. */
  onInputWanted?(): void;
  /** Native programs only: `execve` has failed with this code. The run ends, with what this throws if any. */
  onExecError?(code: string): void;
  /** Native programs only: a failed `execve` ends only the command, with 126 or 127 as in a shell. */
  readonly exitsOnExecError?: boolean;
}

/** How the harness communicates with a command that it runs beside a node's own programs. */
export type CommandIo = Pick<
  CommandOptions,
  | 'onStdout'
  | 'onStderr'
  | 'onOutputBytes'
  | 'hasInput'
  | 'onInputWanted'
  | 'onExecError'
  | 'exitsOnExecError'
  | 'onExit'
>;

/** Call these from an event of the command's process. */
export interface CommandInput {
  write(text: string): void;
  /** Set for a native program. */
  writeBytes?(bytes: Uint8Array): void;
  end(): void;
}

export interface RunningCommand {
  /** Set if the command was started with `hasInput`. */
  readonly input?: CommandInput | undefined;
  /** What invariants see of the program, if its runtime can show them anything. */
  readonly exports?: unknown;
  /** Sends a signal from outside the machine to the program that the command is running. */
  signal(signal: string): void;
  /** Of a native command: ends it and all its descendants, also daemons. `onExit` reports `SIGKILL`. */
  kill?(): void;
}

/** A system call that has failed as unsupported, or a path in `/proc` or `/sys` that was missing. */
export interface Refusal {
  readonly kind: 'call' | 'path';
  readonly name: string;
  /** No earlier incarnation of the node has met it. */
  readonly isNew: boolean;
  /** When the latest incarnation first met it, if it has. */
  readonly metNs: number | undefined;
}

/** Observes the system calls of native servers, and decides at which of them a thread is stalled. */
export interface CallWatch {
  isWatched(process: Process): boolean;
  onCall(site: CallSite): void;
  /** If a stall is due, the result begins it, and takes the function that lets the thread continue. */
  dueStall(
    process: Process,
    site: CallSite,
    when: ThreadStall['when'],
  ): ((release: () => void) => void) | undefined;
}

/** A runtime within one world. */
export interface Launcher {
  /** The real files whose machine code has run. */
  readonly nativeFiles?: Iterable<string>;
  /** Call before the first command. `projects` are the real directories of the user's own files. */
  watchFunctions?(watch: FunctionWatch, projects: readonly string[]): void;
  /** Call before the first command. */
  watchCalls?(watch: CallWatch): void;
  /** The latest last. Undefined unless a native program has run on the machine. */
  refusalsOf?(machine: Machine): readonly Refusal[] | undefined;
  /** Starts the command in the next event of `process`. It is killed when that ends. */
  run(process: Process, words: readonly string[], options: CommandOptions): RunningCommand;
}

export interface Obstacle extends ExecProblem {
  /** The command itself is wrong, so another deployment could not run it either. */
  readonly isInCommand?: boolean;
  /** It is a limit of this runtime, which the native one does not have. */
  readonly mayRunNatively?: boolean;
}

export interface ProgramRuntime<L extends Launcher = Launcher> {
  /** Whether the command is of its kind. */
  accepts(words: readonly string[], context: CommandContext): boolean;
  /** Why it cannot run a command that it accepts, as far as can be seen before the run. */
  whyNot(words: readonly string[], context: CheckContext): Obstacle | undefined;
  /** Every start of faultline loads this object, so what is large is imported here. */
  load(): Promise<(kernel: Kernel) => L>;
}

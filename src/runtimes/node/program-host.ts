/** What the runtime's own modules (`process`, timers, `module` and so on) need beyond a `NodeHost`. */
import type { Entropy } from '../../sim/kernel/entropy.ts';
import type { CommandOptions, ProgramExit } from '../program-runtime.ts';
import type { Launch } from './launch/job.ts';
import type { Loader } from './loader/loader.ts';
import type { LoaderHost } from './loader/module-files.ts';
import type { TimeZone } from './time-zone.ts';

export interface ProgramSpec extends Launch, CommandOptions {
  /** It runs no script and never exits for lack of work: the harness gives it events. */
  readonly isEmbedded?: boolean;
  readonly lineage?: Lineage;
  /** If present, uncaught errors are passed here and do not end the program. */
  onUncaught?(thrown: unknown): void;
}

export type CommandSpec = CommandOptions & Pick<ProgramSpec, 'lineage'>;

/** What the programs that one command starts, directly or not, have in common. */
export interface Lineage {
  /** Default: standard input is empty. */
  readonly input?: { readBy(pid: number): void } | undefined;
  /** The latest of them to listen on a port. */
  serverPid?: number;
  /** The uncaught error whose exit code the programs above it are passing on. */
  crash?: ProgramExit | undefined;
}

export interface ProgramHost extends LoaderHost {
  readonly spec: ProgramSpec;
  readonly entropy: Entropy;
  readonly loader: Loader;
  readonly timeZone: TimeZone;
  /** Whether the current turn is this program's. */
  readonly isRunning: boolean;
  /** Takes the value of `TZ`. */
  setTimeZone(name: string | undefined): void;
  /** Milliseconds since the program started. */
  uptimeMs(): number;
  /** Calls `fn`, and treats what it throws as an uncaught exception. */
  guarded(fn: () => void): void;
  /** Makes later events run in the asynchronous context in which they were scheduled. */
  propagateAsyncContext(): void;
  /** Runs faultline's own code, which may use the real machine. */
  outside<T>(fn: () => T): T;
  chdir(directory: string): void;
  /** Starts a command with this program's output. Undefined if this program has ended. */
  spawn(
    words: readonly string[],
    spec: Pick<CommandSpec, 'environment' | 'cwd' | 'onExit'>,
  ): { readonly pid: number } | undefined;
  /** Ends the program and unwinds its stack. */
  exit(code: number): never;
  /** Sends a signal, or with 0 tests for the process. False if there is no such process. */
  signal(pid: number, signal: string | 0): boolean;
}

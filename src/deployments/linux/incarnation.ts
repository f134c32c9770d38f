/** One lifetime of a node on this machine, from start to exit, whatever processes it consists of. */
import type { Crash } from '../../core/crash.ts';
import type { HostClocks } from '../../env/real/host-protocol.ts';
import type { ProcessRef } from './proc.ts';

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface IncarnationEvents {
  readonly onLog: (text: string) => void;
  readonly onRole: (role: string) => void;
  /** It has exited, and all of its output has been read. */
  readonly onExit: (exit: ProcessExit) => void;
}

export interface Incarnation {
  /** The main process, which must not outlive the run. The others depend on it. */
  readonly ref: ProcessRef;
  /** Resolves to the port once it accepts connections. Rejects if it exits first. */
  readonly listening: Promise<number>;
  readonly exited: Promise<ProcessExit>;
  /** Its last log lines, for error messages. */
  readonly lastWords: string;
  /** Why it exited with this status, beginning with the program's own error if it logged one. */
  exitReason(status: string): string;
  /** The same as data. */
  crash(exit: ProcessExit): Crash;
  signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void;
  /** Signals only its main process, as a container engine does. */
  requestStop(signal: NodeJS.Signals): void;
  /** Whether all of its processes are stopped. */
  isStopped(): boolean;
  /** Whether none of its processes is stopped. */
  isRunning(): boolean;
  /** Its clocks as it reads them, or null if it cannot report them. */
  clocks(): Promise<HostClocks | null>;
}

/** Linux's signals, and how a process ends. */

/** In the order of their numbers, from 1. */
const NAMES: readonly string[] = [
  ...'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT'.split(' '),
  ...'CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(' '),
].map((name) => `SIG${name}`);
const ALIASES: Readonly<Record<string, string>> = { SIGIOT: 'SIGABRT', SIGPOLL: 'SIGIO' };
const IGNORED_BY_DEFAULT: readonly string[] = ['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH'];

export type SignalAction = 'catch' | 'ignore' | 'terminate';

export interface ExitStatus {
  /** Null if a signal ended it. */
  readonly code: number | null;
  readonly signal: string | null;
}

export function defaultAction(signal: string): SignalAction {
  return IGNORED_BY_DEFAULT.includes(signal) ? 'ignore' : 'terminate';
}

export function signalNumber(signal: string): number {
  return 1 + NAMES.indexOf(ALIASES[signal] ?? signal);
}

export function signalName(number: number): string {
  return NAMES[number - 1] ?? `signal ${number}`;
}

/** As a shell reports it in `$?`. */
export function shellStatus({ code, signal }: ExitStatus): number {
  return code ?? 128 + signalNumber(signal!);
}

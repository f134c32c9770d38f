/** Says why a server exited, from its exit status and the end of its log. Its own error comes first. */

import { stripVTControlCharacters } from 'node:util';
import { type Crash, errorFields, messageTemplate, statusFields } from '../../core/crash.ts';
import { NOT_FOUND_STATUS } from '../../runtimes/script-problem.ts';
import { loggedError, rustPanic, type UncaughtError } from './uncaught-error.ts';

/** How many of the last log lines are retained: a stack trace and its error's fields fit. */
const EXIT_LINES = 60;
const SHOWN_LINES = 3;
const SHOWN_CHARS_MAX = 600;
/** How a shell or a container reports SIGILL, SIGABRT, SIGBUS, SIGFPE, SIGKILL, SIGSEGV and SIGTERM. */
const SIGNAL_STATUSES = [132, 134, 135, 136, 137, 139, 143];
/** Servers often log the error first, followed by many lines about shutting down. */
const ERROR_LINE = /error|fatal|panic|fail|cannot|denied|invalid/i;
/** How `strsignal` words SIGSEGV, SIGBUS, SIGILL and SIGFPE. A handler may log that, and then abort. */
const FAULT_SIGNAL_LINE = /Segmentation fault|Bus error|Illegal instruction|Floating[ -]point exception/;
/** A frame is indented and has a position, is numbered, or has only a position and a method. */
const FRAME = /^\s+(at |\S.*(\.\w+:\d|line \d))|^#\d+ |:\d+:in [`'][^']*'$/;
const FRAMES_KEPT_MAX = 30;
const NPM_ERROR = /^npm (error|ERR!)( |$)/;
const NPM_ERROR_FIELD = /^npm \S+\s*($|(code|syscall|path|errno) )/;

/** For a server that exited with 0 before it was ready. The log comes first, as it may have the cause. */
export const CLEAN_EXIT_HINT =
  '; a script can exit with 0 although its program failed; if nothing failed, ' +
  'note that a server must stay in the foreground';

/** Adds a line to the last lines of a log. A long backtrace loses its middle, so that its error stays. */
export function retainLine(lines: string[], line: string): void {
  if (lines.push(line) <= EXIT_LINES) return;
  const isInLongBacktrace = lines.slice(-FRAMES_KEPT_MAX).every((each) => FRAME.test(each));
  lines.splice(isInLongBacktrace ? -FRAMES_KEPT_MAX / 2 : 0, 1);
}

export function exitCodeText(code: number | null): string {
  const meaning = code === NOT_FOUND_STATUS ? ', which usually means that a program was not found' : '';
  return `exit code ${code}${meaning}`;
}

/** `status` is `exit code 1` or the like. */
export function exitReason(status: string, lines: readonly string[]): string {
  const error = loggedError(lines);
  if (error !== undefined) return crashReason(status, error);
  const last = withoutNpmDetails(lines).at(-1) ?? '';
  if (ERROR_LINE.test(last) && !FRAME.test(last))
    return `${last.trim().slice(0, SHOWN_CHARS_MAX)} (${status})`;
  return `${status}; ${lastLogLines(lines)}`;
}

export function crashReason(status: string, { headline, isPanic, position, origin }: UncaughtError): string {
  const where = position === undefined ? '' : `, at ${position}`;
  if (isPanic) return `${headline.slice(0, SHOWN_CHARS_MAX)} (${status})${where}`;
  const error = `uncaught ${headline}`.slice(0, SHOWN_CHARS_MAX);
  return `${error}${where} (${status})${origin === undefined ? '' : `; ${origin}`}`;
}

/** What `exitReason` and `crashReason` describe. The simulator passes the `error` that it has caught. */
export function serverCrash(
  exit: Parameters<typeof statusFields>[0],
  log: readonly string[],
  error = loggedError(log),
): Crash {
  const status = statusFields(exit);
  if (error !== undefined) {
    const output = [error.headline.slice(0, SHOWN_CHARS_MAX)];
    return { source: error.isPanic ? 'panic' : 'exception', ...error.fields, ...status, output };
  }
  const lines = withoutNpmDetails(log);
  const last = (lines.at(-1) ?? '').trim().slice(0, SHOWN_CHARS_MAX);
  const isError = ERROR_LINE.test(lines.at(-1) ?? '');
  // A program that chooses to exit often says why. A line like an earlier one is routine, and a signal comes
  // after any line.
  const isRoutine = lines.slice(0, -1).some((line) => messageTemplate(line.trim()) === messageTemplate(last));
  const isSignal = status.signal !== undefined || SIGNAL_STATUSES.includes(status.exitCode ?? 0);
  const fields = rustPanic(lines) ?? errorFields(undefined, isError || !(isRoutine || isSignal) ? last : '');
  return isError
    ? { source: 'error-line', ...fields, ...status, output: [last] }
    : { source: 'status', ...fields, ...status, output: tellingLines(lines) };
}

export function lastLogLines(log: readonly string[]): string {
  const all = withoutNpmDetails(log);
  const telling = tellingLines(all);
  const heading = backtraceHeading(all, telling);
  const rest = telling.filter((line) => !heading.includes(line));
  const end = heading.length === 0 ? telling : [...heading, '…', ...rest];
  // A dump of registers can put the signal far above the backtrace.
  const signal = all.findLast((line) => FAULT_SIGNAL_LINE.test(line))?.slice(0, SHOWN_CHARS_MAX);
  const lines = signal === undefined || end.includes(signal) ? end : [signal, '…', ...end];
  return lines.length === 0 ? 'it logged nothing' : `last log lines: ${lines.join(' | ')}`;
}

function tellingLines(lines: readonly string[]): string[] {
  // The line that says "error" may be only a heading, so the very last lines are always shown.
  const errors = lines.flatMap((line, i) => (ERROR_LINE.test(line) ? i : [])).slice(-SHOWN_LINES);
  // A package manager's own errors may follow the line in which a shell names a missing program.
  const missing = lines.findLastIndex((line) => /: (command )?not found$/.test(line));
  const shown = lines.filter(
    (_, i) => errors.includes(i) || i === missing || i >= lines.length - SHOWN_LINES,
  );
  return shown.map((line) => line.slice(0, SHOWN_CHARS_MAX));
}

/**
 * The lines above the last backtrace, unless the nearest one is among those `shown`. They have the error,
 * whatever their words: rake prints `rake aborted!` and `No Rakefile found`, and then only frames.
 */
function backtraceHeading(lines: readonly string[], shown: readonly string[]): string[] {
  const isFrame = (i: number): boolean => FRAME.test(lines[i] ?? '');
  const start = lines.findLastIndex((_, i) => !isFrame(i - 1) && isFrame(i) && isFrame(i + 1));
  const above = lines.filter((line, i) => i < start && line.trim() !== '').slice(-SHOWN_LINES);
  // A line of carets ends a quote of the source.
  const heading = above.slice(above.findLastIndex((line) => FRAME.test(line) || /^[\s^~]+$/.test(line)) + 1);
  const cut = heading.map((line) => line.slice(0, SHOWN_CHARS_MAX));
  return shown.includes(cut.at(-1) ?? '') ? [] : cut;
}

/** The last `count` lines. If those start within a stack trace, the line of its error precedes them. */
export function logTail(lines: readonly string[], count: number): string {
  const start = Math.max(0, lines.length - count);
  const tail = lines.slice(start).map((line) => stripVTControlCharacters(line).trim());
  const headline = loggedError(lines)?.headline;
  const heading = lines.findLastIndex((line, i) =>
    headline === undefined ? i <= start && /^[^\s}]/.test(line) : line.includes(headline),
  );
  if (heading < 0 || heading >= start) return tail.join(' | ');
  return [stripVTControlCharacters(lines[heading]!), ...(heading + 1 < start ? ['…'] : []), ...tail].join(
    ' | ',
  );
}

/** npm prints the fields of an error, its message, and then general advice. Only the message is retained. */
function withoutNpmDetails(lines: readonly string[]): readonly string[] {
  const end = lines.findLastIndex((line) => NPM_ERROR.test(line)) + 1;
  const start = lines.findLastIndex((line, i) => i < end && !NPM_ERROR.test(line)) + 1;
  const message = lines.slice(start, end).find((line) => !NPM_ERROR_FIELD.test(line));
  return message === undefined ? lines : lines.toSpliced(start, end - start, message);
}

/** Says why a server exited, from its exit status and the end of its log. Its own error comes first. */

import { NOT_FOUND_STATUS } from '../../runtimes/script-problem.ts';
import { loggedError, type UncaughtError } from './uncaught-error.ts';

/** How many of the last log lines a caller should retain: a stack trace and its error's fields fit. */
export const EXIT_LINES = 60;
const SHOWN_LINES = 3;
const SHOWN_CHARS_MAX = 600;
/** Servers often log the error first, followed by many lines about shutting down. */
const ERROR_LINE = /error|fatal|panic|fail|cannot|denied|invalid/i;
const NPM_ERROR = /^npm (error|ERR!)( |$)/;
const NPM_ERROR_FIELD = /^npm \S+\s*($|(code|syscall|path|errno) )/;

/** For a server that exited with 0 before it was ready. The log comes first, as it may have the cause. */
export const CLEAN_EXIT_HINT =
  '; a script can exit with 0 although its program failed; if nothing failed, ' +
  'note that a server must stay in the foreground';

export function exitCodeText(code: number | null): string {
  const meaning = code === NOT_FOUND_STATUS ? ', which usually means that a program was not found' : '';
  return `exit code ${code}${meaning}`;
}

/** `status` is `exit code 1` or the like. */
export function exitReason(status: string, lines: readonly string[]): string {
  const error = loggedError(lines);
  if (error !== undefined) return crashReason(status, error);
  const last = withoutNpmDetails(lines).at(-1) ?? '';
  if (ERROR_LINE.test(last)) return `${last.trim().slice(0, SHOWN_CHARS_MAX)} (${status})`;
  return `${status}; ${lastLogLines(lines)}`;
}

/** The signatures that suites have stored depend on the text before `, at`, so that text must not change. */
export function crashReason(status: string, { headline, isPanic, position, origin }: UncaughtError): string {
  const where = position === undefined ? '' : `, at ${position}`;
  if (isPanic) return `${headline.slice(0, SHOWN_CHARS_MAX)} (${status})${where}`;
  const error = `uncaught ${headline}`.slice(0, SHOWN_CHARS_MAX);
  return `${error}${where} (${status})${origin === undefined ? '' : `; ${origin}`}`;
}

export function lastLogLines(log: readonly string[]): string {
  const lines = withoutNpmDetails(log);
  if (lines.length === 0) return 'it logged nothing';
  // The line that says "error" may be only a heading, so the very last lines are always shown.
  const errors = lines.flatMap((line, i) => (ERROR_LINE.test(line) ? i : [])).slice(-SHOWN_LINES);
  // A package manager's own errors may follow the line in which a shell names a missing program.
  const missing = lines.findLastIndex((line) => /: (command )?not found$/.test(line));
  const shown = lines.filter(
    (_, i) => errors.includes(i) || i === missing || i >= lines.length - SHOWN_LINES,
  );
  return `last log lines: ${shown.map((line) => line.slice(0, SHOWN_CHARS_MAX)).join(' | ')}`;
}

/** The last `count` lines. If those start within a stack trace, the line of its error precedes them. */
export function logTail(lines: readonly string[], count: number): string {
  const start = Math.max(0, lines.length - count);
  const tail = lines.slice(start).map((line) => line.trim());
  const headline = loggedError(lines)?.headline;
  const heading = lines.findLastIndex((line, i) =>
    headline === undefined ? i <= start && /^[^\s}]/.test(line) : line.includes(headline),
  );
  if (heading < 0 || heading >= start) return tail.join(' | ');
  return [lines[heading], ...(heading + 1 < start ? ['…'] : []), ...tail].join(' | ');
}

/** npm prints the fields of an error, its message, and then general advice. Only the message is retained. */
function withoutNpmDetails(lines: readonly string[]): readonly string[] {
  const end = lines.findLastIndex((line) => NPM_ERROR.test(line)) + 1;
  const start = lines.findLastIndex((line, i) => i < end && !NPM_ERROR.test(line)) + 1;
  const message = lines.slice(start, end).find((line) => !NPM_ERROR_FIELD.test(line));
  return message === undefined ? lines : lines.toSpliced(start, end - start, message);
}

/** Says why a server exited, from its exit status and the end of its log. Its own error comes first. */

import { NOT_FOUND_STATUS } from '../../runtimes/script-problem.ts';

/** How many of the last log lines a caller should retain: a stack trace and its error's fields fit. */
export const EXIT_LINES = 60;
const SHOWN_LINES = 3;
const SHOWN_CHARS_MAX = 600;
/** Servers often log the error first, followed by many lines about shutting down. */
const ERROR_LINE = /error|fatal|panic|fail|cannot|denied|invalid/i;
const NODE_FOOTER = /^Node\.js v\d/;
const NODE_CARET = /^\s*\^+\s*$/;
const NODE_FRAME = /^\s+at (.+?)(?: \{)?$/;
const PANIC = /^(panic: |fatal error: |thread '.*' panicked at |Exception in thread )/;
const PYTHON_FRAME = /^ {2}File "(.+)", line (\d+)/;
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
  const error = nodeError(lines) ?? pythonError(lines) ?? lines.findLast((line) => PANIC.test(line));
  if (error !== undefined) return `${error.slice(0, SHOWN_CHARS_MAX)} (${status})`;
  const last = withoutNpmDetails(lines).at(-1) ?? '';
  if (ERROR_LINE.test(last)) return `${last.trim().slice(0, SHOWN_CHARS_MAX)} (${status})`;
  return `${status}; ${lastLogLines(lines)}`;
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

/** npm prints the fields of an error, its message, and then general advice. Only the message is retained. */
function withoutNpmDetails(lines: readonly string[]): readonly string[] {
  const end = lines.findLastIndex((line) => NPM_ERROR.test(line)) + 1;
  const start = lines.findLastIndex((line, i) => i < end && !NPM_ERROR.test(line)) + 1;
  const message = lines.slice(start, end).find((line) => !NPM_ERROR_FIELD.test(line));
  return message === undefined ? lines : lines.toSpliced(start, end - start, message);
}

/** Node prints the source line with a caret under it, the error, its stack, and its own version. */
function nodeError(lines: readonly string[]): string | undefined {
  const footer = lines.findLastIndex((line) => NODE_FOOTER.test(line));
  const caret = lines.findLastIndex((line, i) => i < footer && NODE_CARET.test(line));
  // An error without a position in the source, as from JSON.parse, has no caret.
  const start = caret < 0 ? lines.findLastIndex((line) => /^\w*Error\b/.test(line)) : caret + 1;
  if (start < 0 || footer < Math.max(0, lines.length - SHOWN_LINES)) return undefined;
  const [error, ...rest] = lines.slice(start, footer).filter((line) => line.trim() !== '');
  if (error === undefined) return undefined;
  const frames = rest.flatMap((line) => NODE_FRAME.exec(line)?.[1] ?? []);
  const own = frames.filter((frame) => /:\d+:\d+/.test(frame) && !/(^|\()node:/.test(frame));
  const frame = own.find((each) => !each.includes('node_modules')) ?? own[0];
  return `uncaught ${error.trim()}${frame === undefined ? '' : `, at ${frame}`}`;
}

/** Python prints the frames, innermost last, and then the error. */
function pythonError(lines: readonly string[]): string | undefined {
  const index = lines.findLastIndex((line) => PYTHON_FRAME.test(line));
  const rest = lines.slice(index + 1).filter((line) => !line.startsWith(' '));
  if (index < 0 || rest.length !== 1) return undefined;
  const [, file, line] = PYTHON_FRAME.exec(lines[index]!)!;
  return `uncaught ${rest[0]}, at ${file}:${line}`;
}

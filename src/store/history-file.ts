/**
 * Reads JSON Lines histories, from faultline or any other tool. Reading is strict, because a verdict on a
 * misread history is worse than none: every error names the file, the line and the reason. The file is
 * streamed, so only the parsed history must fit in memory.
 */
import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';
import { fileChunks } from './file-chunks.ts';
import { isDirectoryError, isMissing } from './file-errors.ts';
import { HistoryBuilder } from './history-builder.ts';
import { LineError, NotJsonError } from './line-error.ts';
import { OpLineReader } from './op-line-reader.ts';
import { type ParsedOp, parseOpLine } from './op-parser.ts';
import { TextWindow } from './text-window.ts';

export interface HistoryFile {
  readonly history: History;
  /** The last line was torn by a crash and has been dropped. */
  readonly truncated: boolean;
}

/**
 * Reads a history file. Each line has `type`, `process`, `f` and `time` (nanoseconds), and may have `index`,
 * `key`, `value` and `error`. Throws `BadInputError` with code `malformed-history` or `no-such-file`.
 * A torn last line is dropped.
 */
export function readTornHistoryFile(path: string): HistoryFile {
  const builder = new HistoryBuilder();
  const window = new TextWindow(fileChunks(path));
  try {
    readOpLines(window, (op) => builder.add(op));
  } catch (thrown) {
    const isTorn = thrown instanceof NotJsonError && window.isUnended;
    if (!isTorn) throw inputError(thrown, { path, line: window.line });
    return { history: builder.history, truncated: true };
  } finally {
    window.close();
  }
  return { history: builder.history, truncated: false };
}

/**
 * Parses each line as an operation, skipping blank lines. Lines that the fast path cannot parse go to
 * `other`, so that a reader of other tools' histories can be more lenient. Throws `LineError`.
 */
export function readOpLines(
  window: TextWindow,
  take: (op: ParsedOp) => void,
  other: (line: string) => void = (line) => take(parseOpLine(line)),
): void {
  const reader = new OpLineReader();
  window.eachLine((start, end) => {
    const op = reader.read(window.text, start, end);
    if (op !== undefined) return take(op);
    const line = window.text.slice(start, end).trim();
    if (line !== '') other(line);
  });
}

/** Adds the file and line to an error from reading a history. */
export function inputError(thrown: unknown, { path, line }: { path: string; line: number }): unknown {
  if (thrown instanceof LineError) {
    return new BadInputError('malformed-history', `${path}, line ${line}: ${thrown.message}`);
  }
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  if (isMissing(cause)) return new BadInputError('no-such-file', `there is no history file ${path}`, thrown);
  if (!isDirectoryError(cause)) return thrown;
  return new BadInputError('no-such-file', `${path} is a directory; a history is a file`, thrown);
}

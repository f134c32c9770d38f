/**
 * Lines have at most 110 characters; the formatter does not wrap comments or strings. A line that holds a
 * user-facing message may be longer, so that the message stays searchable.
 */
import type { Project, Violation } from './project.ts';

const LINE_LENGTH_MAX = 110;
const MESSAGE_LINE_LENGTH_MAX = 140;

const MESSAGE = /(['"`]).{40,}\1/;
const COMMENT = /^\s*(\/\/|\/?\*)/;

export function lineLength(project: Project): Violation[] {
  return project.code.flatMap((source) =>
    source.lines.flatMap((text, i) => {
      const max = lengthMax(text);
      if (text.length <= max) return [];
      const problem = `has ${text.length} characters; the limit is ${max}`;
      return [{ file: source.path, line: i + 1, problem, fix: 'Break the line' }];
    }),
  );
}

/** A URL cannot be broken. */
function lengthMax(text: string): number {
  if (/https?:\/\//.test(text)) return Number.POSITIVE_INFINITY;
  return MESSAGE.test(text) && !COMMENT.test(text) ? MESSAGE_LINE_LENGTH_MAX : LINE_LENGTH_MAX;
}

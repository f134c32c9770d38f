/**
 * Why a line of a file is rejected. The reader adds the file name and line number. The message may quote the
 * file, so it is truncated and stripped of control characters.
 */
import { clipped } from '../core/wording.ts';

const MESSAGE_CHARS_MAX = 400;
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}]+/gu;

export class LineError extends Error {
  constructor(message: string) {
    super(clipped(message, MESSAGE_CHARS_MAX).replace(CONTROLS, ' '));
  }
}

/** Invalid JSON: the only error that is tolerated in a torn last line. */
export class NotJsonError extends LineError {}

/** The text ends inside a value. */
export class CutOffError extends LineError {}

/** Nesting limit for values, low enough for any recursive walk over them. */
export const DEPTH_MAX = 200;

const SHOWN_CHARS_MAX = 40;

/** The start of a text, for quoting in an error message. */
export function excerpt(text: string): string {
  return clipped(text, SHOWN_CHARS_MAX);
}

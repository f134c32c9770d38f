/**
 * Breaks the labels of the copies picture into lines of known width. The page sets each line's `textLength`
 * to that width, so no fallback font can make a label wider than the room that the layout gave it.
 */
import { clip } from '../format.ts';
import { TEXT_CHARS_MAX } from './scene.ts';

export interface Label {
  readonly lines: readonly { readonly text: string; readonly width: number }[];
  readonly width: number;
}

/** The width of a character in the monospace font of `copies.css`. */
const CHAR_PX = 7.2;
/** East Asian scripts and emoji take two columns. */
const WIDE = /[\u1100-\u11ff\u2e80-\u{10ffff}]/gu;

/** Breaks after a space, a slash or a hyphen where possible. */
export function labelOf(given: string, columnsMax: number): Label {
  const text = clip(given, 2 * TEXT_CHARS_MAX)
    .replace(/\s+/g, ' ')
    .trim();
  const pieces = text
    .split(/(?<=[ /-])/)
    .flatMap((word) => (columnsOf(word) > columnsMax ? [...word] : [word]));
  const texts: string[] = [];
  for (const piece of pieces) {
    const joined = `${texts.at(-1)}${piece}`;
    if (texts.length > 0 && columnsOf(joined.trimEnd()) <= columnsMax) texts[texts.length - 1] = joined;
    else texts.push(piece);
  }
  const lines = texts.map((line) => ({
    text: line.trim(),
    width: Math.ceil(columnsOf(line.trim()) * CHAR_PX),
  }));
  return { lines, width: Math.max(0, ...lines.map(({ width }) => width)) };
}

function columnsOf(text: string): number {
  return text.replace(WIDE, '..').length;
}

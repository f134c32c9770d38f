/** Finds the source of the frames of a simulated program, through the source maps of the user's build. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { mapToSource } from '../../catalog/user-stack.ts';
import type { StackFrame } from '../../core/stack.ts';
import { LinkedMap } from '../../runtimes/node/loader/source-maps.ts';
import { displayPath } from '../../text/format.ts';
import type { SourceFrame } from '../../views/steps.ts';
import { lineMapOf, locatorOf } from './source-locator.ts';

const CONTEXT_LINES = 6;
/** A bundle may be a single line. */
const LINE_LENGTH_MAX = 200;

export function sourceLocator(): (frame: StackFrame) => SourceFrame {
  const files = new Map<string, readonly string[]>();
  const maps = new Map<string, LinkedMap | undefined>();
  /** The frames of programs on `Env` are in compiled modules. */
  const authored = (compiled: StackFrame): StackFrame => {
    const frame = mapToSource(compiled);
    const file = frame.file.startsWith('file:') ? fileURLToPath(frame.file) : frame.file;
    if (!maps.has(file)) maps.set(file, LinkedMap.of(file, linesOf(file).join('\n')));
    const map = maps.get(file);
    if (map !== undefined) return { ...frame, file, ...map.locate(frame) };
    return { ...frame, ...locatorOf(lineMapOf(file), file)(frame.line, frame.column - 1) };
  };
  return (frame) => {
    const { file, line, name } = frame.file.startsWith('file:') ? authored(frame) : frame;
    if (!files.has(file)) files.set(file, linesOf(file));
    const firstLine = Math.max(1, line - CONTEXT_LINES);
    const lines = files
      .get(file)!
      .slice(firstLine - 1, line + CONTEXT_LINES)
      .map((text) => text.slice(0, LINE_LENGTH_MAX));
    return {
      file: displayPath(file),
      line,
      name,
      ...(lines.length > 0 && { excerpt: { firstLine, lines } }),
    };
  };
}

/** A program may have written the file to its simulated disk, and a source map may name a missing one. */
function linesOf(file: string): readonly string[] {
  try {
    return readFileSync(file, 'utf8').split(/\r?\n/);
  } catch {
    return [];
  }
}

/** Maps stack traces to the user's source files, and tells the user's errors from faultline's own. */
import { findSourceMap } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../core/errors.ts';
import { formatFrame, framesOf, type StackFrame } from '../core/stack.ts';
import { ROOT } from '../deployments/linux/package-root.ts';

const OWN_DIRECTORIES = ['src', 'dist/src'].map((name) => path.join(ROOT, name, path.sep));
const SUMMARY_FRAMES_MAX = 3;

/** Source files of all user modules loaded into this process. */
const userSources = new Set<string>();

export function addUserSources(files: readonly string[]): void {
  for (const file of files) userSources.add(file);
}

/** Whether the error was thrown in a user's source file, or in something called from one. */
export function hasUserFrame(thrown: unknown): boolean {
  return sourceFrames(thrown).some(({ file }) => userSources.has(file));
}

/** Whether faultline threw the error with no user code on the stack. */
export function isThrownByFaultline(thrown: unknown): boolean {
  const [innermost] = sourceFrames(thrown);
  return innermost !== undefined && isOwn(innermost) && !hasUserFrame(thrown);
}

/** The frames outside faultline, innermost first. */
export function userStack(thrown: unknown): string[] {
  return sourceFrames(thrown)
    .filter((frame) => !isOwn(frame))
    .map(formatRelative);
}

/** One line: the message, then the innermost frames in the user's source or, failing that, in a library. */
export function describeUserError(thrown: unknown): string {
  const inSource = sourceFrames(thrown).filter(({ file }) => userSources.has(file));
  const frames = inSource.length > 0 ? inSource.map(formatRelative) : userStack(thrown);
  const [message] = messageOf(thrown).split('\n');
  return [message, ...frames.slice(0, SUMMARY_FRAMES_MAX)].join(', at ');
}

function isOwn({ file }: StackFrame): boolean {
  return OWN_DIRECTORIES.some((directory) => file.startsWith(directory));
}

function formatRelative(frame: StackFrame): string {
  const relative = path.relative('', frame.file);
  return formatFrame(relative.startsWith('..') ? frame : { ...frame, file: relative });
}

function sourceFrames(thrown: unknown): StackFrame[] {
  return framesOf(thrown).map((frame) => {
    const mapped = mapToSource(frame);
    return mapped.file.startsWith('file:') ? { ...mapped, file: fileURLToPath(mapped.file) } : mapped;
  });
}

/** Node maps frames itself, unless a test runner has replaced `Error.prepareStackTrace`. */
export function mapToSource(frame: StackFrame): StackFrame {
  if (!frame.file.endsWith('module.mjs')) return frame;
  const entry = findSourceMap(frame.file)?.findEntry(frame.line - 1, frame.column - 1);
  if (entry === undefined || !('originalSource' in entry)) return frame;
  const { originalSource, originalLine, originalColumn } = entry;
  return { name: frame.name, file: originalSource, line: originalLine + 1, column: originalColumn + 1 };
}

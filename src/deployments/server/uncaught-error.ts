/** Finds the error that ended a program, in its log or in the value that it threw in the simulator. */

import { type CodePosition, positionText, shortPath } from '../../core/code-position.ts';
import {
  type ErrorFields,
  errorFields,
  type NamedPosition,
  thrownFields,
  withNestedError,
} from '../../core/crash.ts';
import { messageOf } from '../../core/errors.ts';
import { formatFrame, framesOf, type StackFrame } from '../../core/stack.ts';
import type { ProgramExit } from '../../runtimes/program-runtime.ts';

export interface UncaughtError {
  /** The line with the error's type and message. */
  readonly headline: string;
  /** The headline itself says that the program crashed, as `panic: nil map` does. */
  readonly isPanic?: boolean;
  readonly position: string | undefined;
  /** Why no handler received the error, if the runtime says so. */
  readonly origin?: string | undefined;
  readonly fields: ErrorFields;
}

const NODE_FOOTER = /^Node\.js v\d/;
/** A wrapper, such as npm, may add lines after the footer. */
const NODE_FOOTER_LINES = 3;
const NODE_CARET = /^\s*\^+\s*$/;
const NODE_EMISSION = /^Emitted 'error' event(?: on (.*) instance)? at:$/m;
/** Node indents a nested error, and puts the name of its property before it, except in a list. */
const NODE_NESTED = /^( +)(?:(?:\[\w+\]|[\w$]+): )?([\w$]+)(?: \[\w+\])?(: .*)$/;
const NODE_FRAME = /^\s+(at|\.\.\.) /;
const PYTHON_CHAIN = /^(The above exception was the direct cause|During handling of the above exception)/;
const PYTHON_FRAME = /^ {2}File "(.+)", line (\d+)(?:, in (.+))?/;
const PYTHON_RUNTIME = /^<frozen |\/lib(64)?\/python\d[\d.]*\/(?!(site|dist)-packages\/)/;
const PANIC = /^(panic: |fatal error: |thread '.*' panicked at |Exception in thread )/;
const GO_FRAME = /^\s+(.+\.go):(\d+)( |$)/;
/** The first elements of the import paths of Go's standard library, and the built-in `panic`. */
const GO_RUNTIME = new Set(
  `archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar
  flag fmt go hash html image index internal io iter log maps math mime net os panic path plugin reflect
  regexp runtime slices sort strconv strings sync syscall testing text time unicode unique weak`.split(/\s+/),
);
const JAVA_FRAME = /^\s+at (?:\S*\/)?([^\s/(]+)\((.+:\d+)\)/;
/** `TypeError [ERR_X]: message`, `pkg.KeyError: message`, `panic: message`, or a class alone. */
const CLASS_AND_MESSAGE = /^(?:Exception in thread ".*?" )?(fatal error|[\w.$]+)(?: \[\w+\])?(?:: (.*)|:?$)/;
/** Before Rust 1.73, the message came before the position. Since then, it is on the next line. */
const RUST_PANIC = /^thread '.*' (?:\(\d+\) )?panicked at (?:'(.*)', )?(.+):(\d+):\d+:?$/;
const JAVA_CAUSE = 'Caused by: ';
const JAVA_RUNTIME = /^(javax?|jdk|sun|com\.sun)\./;

export function loggedError(lines: readonly string[]): UncaughtError | undefined {
  return nodeError(lines) ?? pythonError(lines) ?? panicError(lines);
}

/** The positions have no directory, because the trace must not depend on where the project is. */
export function thrownError({ error, isRejection, emissionStack = '' }: ProgramExit): UncaughtError {
  const userPosition = (frame: StackFrame): string => formatFrame({ ...frame, file: shortPath(frame.file) });
  const position = positionText(framesOf(error), userPosition);
  return {
    headline: `${error instanceof Error ? `${error.name}: ` : ''}${messageOf(error).split('\n')[0]}`,
    position,
    fields: thrownFields(error),
    origin:
      missingListenerText(emissionStack, position, userPosition) ??
      (isRejection ? 'a promise rejection was unhandled' : undefined),
  };
}

function missingListenerText(
  stack: string,
  errorPosition: string | undefined,
  userPosition: (frame: StackFrame) => string,
): string | undefined {
  const emission = NODE_EMISSION.exec(stack);
  if (emission === null) return undefined;
  const position = positionText(framesOf({ stack: stack.slice(emission.index) }), userPosition);
  const where = position === undefined || position === errorPosition ? '' : ` (emitted at ${position})`;
  return `an 'error' event on ${emission[1] || 'EventEmitter'} had no listener${where}`;
}

/** Node prints the source line with a caret under it, the error, its stack, and its own version. */
function nodeError(lines: readonly string[]): UncaughtError | undefined {
  const footer = lines.findLastIndex((line) => NODE_FOOTER.test(line));
  const caret = lines.findLastIndex((line, i) => i < footer && NODE_CARET.test(line));
  // An error without a position in the source, as from JSON.parse, has no caret.
  const start = caret < 0 ? lines.findLastIndex((line) => /^\w*Error\b/.test(line)) : caret + 1;
  if (start < 0 || footer < Math.max(0, lines.length - NODE_FOOTER_LINES)) return undefined;
  const [headline, ...rest] = lines.slice(start, footer).filter((line) => line.trim() !== '');
  if (headline === undefined) return undefined;
  // The error's fields open on the line of its last frame.
  const stack = rest.map((line) => line.replace(/ \{$/, '')).join('\n');
  // The stacks of an emission or a cause may follow, and their frames have not called those of the error.
  const stacks = stack.split(/\n(?!\s+(?:at|\.\.\.) )/).map((part) => framesOf({ stack: part }));
  const frames = stacks.find((each) => each.length > 0) ?? [];
  const position = positionText(frames, formatFrame);
  const origin = missingListenerText(stack, position, formatFrame);
  const fields = withNestedError(headlineFields(headline.trim(), frames), nodeNestedError(rest));
  return { headline: headline.trim(), position, origin, fields };
}

/** The heading of the first stack among those that are indented most. */
function nodeNestedError(lines: readonly string[]): string | undefined {
  const headings = lines.flatMap((line, i) => {
    const match = NODE_NESTED.exec(line);
    // The message of an error may have several lines, and any other property has no stack.
    const next = lines.slice(i + 1).find((each) => NODE_FRAME.test(each) || NODE_NESTED.test(each));
    return match !== null && NODE_FRAME.test(next ?? '') && next!.startsWith(`${match[1]}    `)
      ? [match]
      : [];
  });
  const [innermost] = headings.sort((a, b) => b[1]!.length - a[1]!.length);
  return innermost && innermost[2]! + innermost[3]!;
}

function headlineFields(headline: string, stack: readonly NamedPosition[]): ErrorFields {
  const [, errorClass, message = ''] = CLASS_AND_MESSAGE.exec(headline) ?? [];
  return errorFields(errorClass, errorClass === undefined ? headline : message, stack);
}

/** Python prints the frames, innermost last, and then the error. Chained errors come before them. */
function pythonError(lines: readonly string[]): UncaughtError | undefined {
  const end = lines.findLastIndex((line) => PYTHON_FRAME.test(line)) + 1;
  const rest = lines.slice(end).filter((line) => !line.startsWith(' '));
  if (end === 0 || rest.length !== 1) return undefined;
  const start = lines.findLastIndex((line, i) => i < end && !line.startsWith(' ')) + 1;
  const frames = lines
    .slice(start, end)
    .flatMap((line) => parsedPosition(PYTHON_FRAME, line) ?? [])
    .reverse();
  const own = frames.filter(({ file }) => !PYTHON_RUNTIME.test(file));
  const [headline, shown] = [rest[0]!, own.length > 0 ? own : frames];
  const fields = withNestedError(
    headlineFields(headline, shown),
    pythonNestedError(lines.slice(0, start - 1)),
  );
  return { headline, position: positionText(shown, fullPosition), fields };
}

/** The first error of the chain that ends with these lines. The log may have earlier chains too. */
function pythonNestedError(log: readonly string[]): string | undefined {
  const lines = log.filter((line) => line.trim() !== '');
  if (!PYTHON_CHAIN.test(lines.at(-1) ?? '')) return undefined;
  const end = lines.findLastIndex((line) => PYTHON_FRAME.test(line)) + 1;
  const start = lines.findLastIndex((line, i) => i < end && !line.startsWith(' '));
  const headline = lines.slice(end, -1).find((line) => !line.startsWith(' '));
  return pythonNestedError(lines.slice(0, Math.max(0, start))) ?? headline;
}

/** Rust has the position in the headline. */
function panicError(lines: readonly string[]): UncaughtError | undefined {
  const index = lines.findLastIndex((line) => PANIC.test(line));
  if (index < 0) return undefined;
  const [headline, trace] = [lines[index]!, lines.slice(index + 1)];
  const [go, java] = [goFrames(trace), javaFrames(trace)];
  const position =
    positionText(go, fullPosition) ?? (java.map(({ text }) => text).join(', called from ') || undefined);
  const fields = rustPanic(lines.slice(index)) ?? headlineFields(headline, [...go, ...java.slice(-1)]);
  const cause = trace.findLast((line) => line.startsWith(JAVA_CAUSE))?.slice(JAVA_CAUSE.length);
  return { headline, isPanic: true, position, fields: withNestedError(fields, cause) };
}

/** A panic of Rust ends with a note about backtraces, which is the same for all panics. */
export function rustPanic(lines: readonly string[]): ErrorFields | undefined {
  const index = lines.findLastIndex((line) => RUST_PANIC.test(line));
  if (index < 0) return undefined;
  const [, message = lines[index + 1] ?? '', file = '', line] = RUST_PANIC.exec(lines[index]!)!;
  return errorFields('panic', message, [{ file, line: Number(line) }]);
}

/** The failing goroutine comes first. A frame has a line with its function, and then one with its file. */
function goFrames(trace: readonly string[]): NamedPosition[] {
  const [start, end] = trace.flatMap((line, i) => (/^(goroutine \d|created by )/.test(line) ? i : []));
  if (start === undefined) return [];
  return trace.slice(start, end).flatMap((line, i, lines) => {
    const root = /^[\w.-]+(?=\/)|^\w+/.exec(lines[i - 1] ?? '')?.[0] ?? '';
    const position = GO_RUNTIME.has(root) ? undefined : parsedPosition(GO_FRAME, line);
    return position === undefined ? [] : { ...position, name: lines[i - 1]?.replace(/\([^()]*\)$/, '') };
  });
}

/**
 * The innermost frame, and the user's if that is another one. A Java frame does not name its JAR, so the
 * user's code is taken to share the domain of `main`.
 */
function javaFrames(trace: readonly string[]): (NamedPosition & { readonly text: string })[] {
  const cause = trace.findIndex((line) => /^\s*(Caused by|Suppressed): /.test(line));
  const frames = trace.slice(0, cause < 0 ? undefined : cause).flatMap((line) => {
    const [, method, source = ''] = JAVA_FRAME.exec(line) ?? [];
    if (method === undefined || JAVA_RUNTIME.test(method)) return [];
    return {
      name: method,
      file: source.replace(/:\d+$/, ''),
      line: Number(source.split(':').at(-1)),
      text: `${method} (${source})`,
      domain: method.split('.').slice(0, -2).slice(0, 2).join(),
    };
  });
  const main = frames.find(({ name }) => name.endsWith('.main'));
  const own = frames.findIndex(({ domain }) => domain === main?.domain);
  return frames.filter((_, i) => i === 0 || i === own);
}

function parsedPosition(pattern: RegExp, text: string): NamedPosition | undefined {
  const [, file, line, name] = pattern.exec(text) ?? [];
  return file === undefined ? undefined : { file, line: Number(line), name };
}

function fullPosition({ file, line }: CodePosition): string {
  return `${file}:${line}`;
}

/** Parses V8 stack traces. */

export interface StackFrame {
  /** The function's name; empty at the top level of a module and for anonymous functions. */
  readonly name: string;
  /** A path or a `file:` URL. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

const FRAME = /^\s+at (?:async )?(?:(.*?) \()?(.+?):(\d+):(\d+)\)?$/;

/** The frames of an error, innermost first, without Node's internal frames. */
export function framesOf(thrown: unknown): StackFrame[] {
  const stack = (thrown as { stack?: unknown } | null | undefined)?.stack;
  if (typeof stack !== 'string') return [];
  return stack.split('\n').flatMap((text) => {
    const [, name = '', file, line, column] = FRAME.exec(text) ?? [];
    if (file === undefined || file.startsWith('node:')) return [];
    return [{ name, file, line: Number(line), column: Number(column) }];
  });
}

export function formatFrame({ name, file, line, column }: StackFrame): string {
  const position = `${file}:${line}:${column}`;
  return name === '' || name.endsWith('<anonymous>') ? position : `${name} (${position})`;
}

/** An error whose stack has up to `framesMax` frames of the caller, whatever the process's limit is. */
export function captureStack(framesMax: number): Error {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = framesMax;
  const probe = new Error();
  Error.captureStackTrace(probe, captureStack);
  Error.stackTraceLimit = limit;
  return probe;
}

/** The frames of the caller as V8 has them, without source maps. */
export function callSites(sitesMax: number): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: unknown } = {};
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = sitesMax;
  Error.captureStackTrace(holder, callSites);
  const { stack } = holder;
  Error.prepareStackTrace = prepareStackTrace;
  Error.stackTraceLimit = stackTraceLimit;
  // V8 does not call the hook from within itself, as when a program's own hook logs.
  return Array.isArray(stack) ? stack : [];
}

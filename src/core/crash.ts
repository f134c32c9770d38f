/** Why a program ended, as data, and what identifies that crash in other runs. */
import { isInPackage, shortPath } from './code-position.ts';
import { messageOf } from './errors.ts';
import { framesOf } from './stack.ts';

export interface CrashFrame {
  /** Omitted for an anonymous function. */
  readonly function?: string;
  /** The file's name, or its path inside a package. */
  readonly file: string;
  readonly line: number;
}

/** How a program ended, and the error that it reported. */
export interface Crash {
  /**
   * `handler`: a handler of an `Env` program threw. `exception` and `panic`: the program's runtime reported
   * one. `error-line`: the last log line reports an error. `status`: the program reported no error.
   */
  readonly source: 'handler' | 'exception' | 'panic' | 'error-line' | 'status';
  /** Such as `TypeError`, `java.io.IOException` or `panic`. */
  readonly errorClass?: string;
  /** The first line of the error's message, or else the program's last words. */
  readonly message?: string;
  /** The innermost frame of the user's code, or else the innermost frame. */
  readonly frame?: CrashFrame;
  /** The class and the first line of the innermost error that this one wraps. */
  readonly nestedError?: string;
  readonly exitCode?: number;
  readonly signal?: string;
  /** The Compose service that the program belongs to. */
  readonly service?: string;
  /** The program's own words about its end: the heading of its error, or else its last log lines. */
  readonly output: readonly string[];
}

/** The simulator ends a process whose event throws. This error ends it with a crash that is already known. */
export class CrashError extends Error {
  readonly crash: Crash;

  constructor(reason: string, crash: Crash, stack = '') {
    super(reason);
    this.crash = crash;
    this.stack = stack;
  }
}

const CRASH_CHARS_MAX = 600;
/** Node prints no deeper level of an uncaught error, and errors may refer to each other. */
const NESTING_MAX = 5;

/** The crash of an `Env` program that has thrown this value. */
export function handlerCrash(thrown: unknown): Crash {
  if (thrown instanceof CrashError) return thrown.crash;
  return { source: 'handler', ...thrownFields(thrown), output: [messageOf(thrown)] };
}

export type ErrorFields = Pick<Crash, 'errorClass' | 'message' | 'frame' | 'nestedError'>;

export function thrownFields(thrown: unknown): ErrorFields {
  const errorClass = thrown instanceof Error ? String(thrown.name) : undefined;
  return withNestedError(errorFields(errorClass, messageOf(thrown), framesOf(thrown)), nestedErrorOf(thrown));
}

/** The headline of the innermost error in a property of this one, such as `cause` or `errors`. */
export function nestedErrorOf(thrown: unknown): string | undefined {
  let level = thrown instanceof Error ? [thrown] : [];
  let innermost: Error | undefined;
  const seen = new Set(level);
  for (let depth = 0; depth < NESTING_MAX; depth++) {
    // A getter would run the program's code, so only stored values are read.
    level = level
      .flatMap((error) => Object.values(Object.getOwnPropertyDescriptors(error)))
      .flatMap(({ value }): unknown => value)
      .filter((value): value is Error => value instanceof Error && !seen.has(value));
    for (const error of level) seen.add(error);
    innermost = level[0] ?? innermost;
  }
  return innermost && `${innermost.name}: ${innermost.message}`;
}

/** A wrapper that repeats the message of its nested error needs no second quote of it. */
export function withNestedError(fields: ErrorFields, headline: string | undefined): ErrorFields {
  const nestedError = errorFields(undefined, headline ?? '').message?.replace(/:$/, '');
  const isRepeated = fields.message?.includes(nestedError?.replace(/^\S+: /, '') ?? '');
  return nestedError === undefined || isRepeated ? fields : { ...fields, nestedError };
}

/** Empty, or the words that follow the description of a crash. */
export function nestedErrorSuffix(crash: Crash | undefined): string {
  return crash?.nestedError === undefined ? '' : `; caused by ${crash.nestedError}`;
}

export interface NamedPosition {
  readonly name?: string | undefined;
  readonly file: string;
  readonly line: number;
}

/** `stack` starts with the innermost frame. */
export function errorFields(
  errorClass: string | undefined,
  text: string,
  stack: readonly NamedPosition[] = [],
): ErrorFields {
  const message = text.trim().split('\n')[0]!.trimEnd().slice(0, CRASH_CHARS_MAX);
  const top = stack.find((frame) => !isInPackage(frame)) ?? stack[0];
  const name = functionName(top?.name ?? '');
  return {
    ...(errorClass && { errorClass }),
    ...(message && { message }),
    ...(top && { frame: { ...(name && { function: name }), file: shortPath(top.file), line: top.line } }),
  };
}

/** `Server.handle [as _handler]` is `handle`, because the receiver and the alias depend on the caller. */
export function functionName(qualified: string): string {
  const name = qualified
    .replace(/ \[as .*/, '')
    .split(/[. ]/)
    .at(-1)!;
  return name.startsWith('<') ? '' : name;
}

export function statusFields(exit: {
  readonly code: number | null;
  readonly signal?: string | null;
}): Pick<Crash, 'exitCode' | 'signal'> {
  return exit.signal ? { signal: exit.signal } : exit.code === null ? {} : { exitCode: exit.code };
}

/**
 * Equal for one crash under another seed, on another node, and after an edit that moves its line. It has the
 * class, the templates of the message and of a nested error, and the function and file of the frame; or else
 * the exit status.
 */
export function crashIdentity(crash: Crash): string {
  const { errorClass, message = '', frame, nestedError, exitCode, signal } = crash;
  // A build changes a file's extension, and a bundler may put a hash into its name.
  const file = frame?.file.replace(/\.\w+$/, '').replace(/(?<=[-.@])\w*\d\w*/g, '#');
  const status = errorClass === undefined && frame === undefined ? (signal ?? exitCode) : undefined;
  const nested = nestedError === undefined ? [] : [messageTemplate(nestedError)];
  return JSON.stringify([errorClass, messageTemplate(message), frame?.function, file, status, ...nested]);
}

/** An apostrophe inside a word opens no quotation. */
const QUOTED = /"([^"]*)"|(?<!\w)'([^']*)'(?!\w)/g;
const WITH_DIGIT = /[\w-]*\d[\w-]*/g;
const COMPOUND_NAME = /^([a-z]+(_[a-z]+\d*)+|[A-Z]+(_[A-Z]+\d*)+|[A-Za-z][a-z]+([A-Z][a-z]+)+)$/;
const SCHEMA_NOUN = /\b(relation|table|column|constraint|index) $/;

/**
 * `user "ann" with id 17 violates "users_email_key"` becomes `user # with id # violates "users_email_key"`.
 * Values are masked, and names stay. A value is a word with a digit, or quoted text that is not a name.
 */
export function messageTemplate(message: string): string {
  const names = quotedNames(message);
  return message
    .replace(QUOTED, (quoted) => (names.includes(quoted) ? quoted.replace(/\d+/g, '#') : '#'))
    .replace(WITH_DIGIT, '#')
    .replace(/#(\W*#)+/g, '#');
}

/**
 * The names in a message, with their quotes: identifiers of several words, those after a noun of a database
 * schema, and any identifier in single quotes, as in V8's `reading 'id'`.
 */
export function quotedNames(message: string): string[] {
  return [...message.matchAll(QUOTED)].flatMap(({ 0: quoted, 1: double, 2: single, index }) => {
    const isName =
      COMPOUND_NAME.test(double ?? single!) ||
      SCHEMA_NOUN.test(message.slice(0, index)) ||
      /^[A-Za-z_$]+$/.test(single ?? '');
    return isName ? quoted : [];
  });
}

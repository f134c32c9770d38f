/**
 * The call stack of the running program, for the action log. Node and libraries often make a system call in
 * a later tick or event than the user's code that asked for it. Such a call inherits the stack that
 * scheduled it.
 */
import { fileURLToPath } from 'node:url';
import type { CallStack } from '../../core/program-action.ts';
import type { StackFrame } from '../../core/stack.ts';
import { authoredLocation, isProgramFile, sourcePosition, WRAPPER } from './loader/compile.ts';
import { fileOf } from './loader/module-id.ts';

/** Libraries put many frames between the user's code and the call. */
const SITES_MAX = 48;
const FRAMES_MAX = 8;
const OWN_DIRECTORY = fileURLToPath(new URL('../..', import.meta.url));
const IN_PACKAGE = /[\\/]node_modules[\\/]/;

export class CallStacks {
  /** That of the code which scheduled the running callback. */
  inherited: CallStack = [];
  readonly #frames = new Map<string, StackFrame>();
  readonly #outside: <T>(fn: () => T) => T;

  /** `outside` runs code that reads the real disk. */
  constructor(outside: <T>(fn: () => T) => T) {
    this.#outside = outside;
  }

  /** The user's frames. Only if there are none, even inherited, those of packages. */
  current(): CallStack {
    const sites = callSites().filter((site) => {
      const file = site.getFileName() ?? '';
      const isWrapper = (site.getLineNumber() ?? 0) < 1 || site.getFunctionName() === WRAPPER;
      return isProgramFile(file) && !isWrapper && !file.startsWith(OWN_DIRECTORY);
    });
    const own = sites.filter((site) => !IN_PACKAGE.test(site.getFileName()!));
    const inheritsOwn = this.inherited.length > 0 && !IN_PACKAGE.test(this.inherited[0]!.file);
    if (own.length === 0 && (inheritsOwn || sites.length === 0)) return this.inherited;
    return (own.length > 0 ? own : sites).slice(0, FRAMES_MAX).map((site) => this.#frameOf(site));
  }

  /** Makes `fn` inherit the present stack. */
  bind<A extends unknown[]>(fn: (...args: A) => void): (...args: A) => void {
    const stack = this.current();
    return (...args) => {
      const outer = this.inherited;
      this.inherited = stack;
      try {
        fn(...args);
      } finally {
        this.inherited = outer;
      }
    };
  }

  #frameOf(site: NodeJS.CallSite): StackFrame {
    const [id, evaluatedLine, evaluatedColumn] = [
      site.getFileName()!,
      site.getLineNumber()!,
      site.getColumnNumber()!,
    ];
    const key = `${id}:${evaluatedLine}:${evaluatedColumn}`;
    if (!this.#frames.has(key)) {
      const [line, column] = sourcePosition(id, evaluatedLine, evaluatedColumn);
      const authored = this.#outside(() => authoredLocation({ file: id, line, column }));
      this.#frames.set(key, { ...authored, file: fileOf(authored.file), name: site.getFunctionName() ?? '' });
    }
    return this.#frames.get(key)!;
  }
}

function callSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: unknown } = {};
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = SITES_MAX;
  Error.captureStackTrace(holder, callSites);
  const { stack } = holder;
  Error.prepareStackTrace = prepareStackTrace;
  Error.stackTraceLimit = stackTraceLimit;
  // V8 does not call the hook from within itself, as when a program's own hook logs.
  return Array.isArray(stack) ? stack : [];
}

/**
 * The call stack of the running program, for the action log. Node and libraries often make a system call in
 * a later tick or event than the user's code that asked for it. Such a call inherits the stack that
 * scheduled it.
 */
import { fileURLToPath } from 'node:url';
import type { CallStack } from '../../core/program-action.ts';
import { callSites, type StackFrame } from '../../core/stack.ts';
import type { OperationTracker } from '../../sim/operation-tracker.ts';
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
  readonly operations: OperationTracker;
  readonly #frames = new Map<string, StackFrame>();
  readonly #outside: <T>(fn: () => T) => T;

  /** `outside` runs code that reads the real disk. */
  constructor(outside: <T>(fn: () => T) => T, operations: OperationTracker) {
    this.operations = operations;
    this.#outside = outside;
  }

  /** The user's frames. Only if there are none, even inherited, those of packages. */
  current(): CallStack {
    const sites = callSites(SITES_MAX).filter((site) => {
      const file = site.getFileName() ?? '';
      const isWrapper = (site.getLineNumber() ?? 0) < 1 || site.getFunctionName() === WRAPPER;
      return isProgramFile(file) && !isWrapper && !file.startsWith(OWN_DIRECTORY);
    });
    const own = sites.filter((site) => !IN_PACKAGE.test(site.getFileName()!));
    const inheritsOwn = this.inherited.length > 0 && !IN_PACKAGE.test(this.inherited[0]!.file);
    if (own.length === 0 && (inheritsOwn || sites.length === 0)) return this.inherited;
    return (own.length > 0 ? own : sites).slice(0, FRAMES_MAX).map((site) => this.#frameOf(site));
  }

  /** Makes `fn` inherit the present stack and operation. */
  bind<A extends unknown[]>(fn: (...args: A) => void): (...args: A) => void {
    const stack = this.current();
    const context = this.operations.current;
    return (...args) => {
      const [outer, outerContext] = [this.inherited, this.operations.current];
      this.operations.current = context;
      this.inherited = stack;
      try {
        fn(...args);
      } finally {
        this.inherited = outer;
        this.operations.current = outerContext;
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

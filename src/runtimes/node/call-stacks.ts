/**
 * The call stack of the running program, for the action log. Node and libraries often make a system call in
 * a later tick or event than the user's code that asked for it. Such a call inherits the stack that
 * scheduled it.
 */
import { fileURLToPath } from 'node:url';
import { packageName } from '../../core/code-position.ts';
import type { CallStack } from '../../core/program-action.ts';
import { callSites, type StackFrame } from '../../core/stack.ts';
import type { OperationTracker } from '../../sim/operation-tracker.ts';
import { authoredLocation, isProgramFile, sourcePosition, WRAPPER } from './loader/compile.ts';
import { fileOf } from './loader/module-id.ts';

/** Libraries put many frames between the user's code and the call. */
const SITES_MAX = 48;
const FRAMES_MAX = 8;
/** Before the line at which the operation waits. */
const PACKAGE_FRAMES_MAX = 3;
/** A driver's frames must leave room for those of the ORM or the job queue above it. */
const FRAMES_PER_PACKAGE = 2;
const OWN_DIRECTORY = fileURLToPath(new URL('../..', import.meta.url));
const IN_PACKAGE = /[\\/]node_modules[\\/]/;
const CHAINING = new Set<string | null>(['then', 'catch', 'finally']);

export class CallStacks {
  /** That of the code which scheduled the running callback. */
  inherited: CallStack = [];
  readonly operations: OperationTracker;
  readonly #frames = new Map<string, StackFrame>();
  readonly #outside: <T>(fn: () => T) => T;
  readonly #running: () => object | null;
  /** For each program and operation, the user's frames that have last created a promise. */
  readonly #waiting = new WeakMap<object, Map<number, readonly NodeJS.CallSite[]>>();

  /** `outside` runs code that reads the real disk, and `running` returns the program whose turn it is. */
  constructor(outside: <T>(fn: () => T) => T, operations: OperationTracker, running: () => object | null) {
    this.#running = running;
    this.operations = operations;
    this.#outside = outside;
  }

  /**
   * The user's frames. If there are none, even inherited, those of packages, and then the line at which the
   * operation waits: `pg` queues a query until its connection is ready, and sends it from a callback.
   */
  current(): CallStack {
    const sites = callSites(SITES_MAX).filter(isProgramSite);
    const own = sites.filter(isOwn);
    const inheritsOwn = this.inherited.length > 0 && !IN_PACKAGE.test(this.inherited[0]!.file);
    if (own.length === 0 && (inheritsOwn || sites.length === 0)) return this.inherited;
    const waiting = this.#waitingOfProgram()?.get(this.operations.current?.operation ?? -1);
    if (own.length === 0 && waiting === undefined) return this.#packageFrames(sites);
    const shown = own.length > 0 ? own : [...sites.slice(0, PACKAGE_FRAMES_MAX), ...waiting!];
    return shown.slice(0, FRAMES_MAX).map((site) => this.#frameOf(site));
  }

  /** The stack of a package's background work continues with that of the code which scheduled it. */
  #packageFrames(sites: readonly NodeJS.CallSite[]): CallStack {
    const counts = new Map<string, number>();
    const fits = (file: string): boolean => {
      const name = packageName({ file });
      counts.set(name, (counts.get(name) ?? 0) + 1);
      return IN_PACKAGE.test(file) && counts.get(name)! <= FRAMES_PER_PACKAGE;
    };
    const running = sites.filter((site) => fits(site.getFileName()!)).map((site) => this.#frameOf(site));
    return [...running, ...this.inherited.filter(({ file }) => fits(file))].slice(0, FRAMES_MAX);
  }

  /** Call when a promise is created. */
  onPromise(): void {
    const operation = this.operations.current?.operation;
    const waiting = this.#waitingOfProgram();
    if (operation === undefined || waiting === undefined) return;
    const sites = callSites(SITES_MAX);
    const own = sites.filter((site) => isProgramSite(site) && isOwn(site));
    // The `.then` after a call of many lines only continues it, so the operation still waits at the call.
    const callee = sites[sites.indexOf(own[0]!) - 1];
    const isChained = callee?.getTypeName() === 'Promise' && CHAINING.has(callee.getFunctionName());
    if (isChained && waiting.has(operation)) return;
    const previous = waiting.get(operation) ?? [];
    // Each caller of a suspended function awaits it in turn, but the innermost line says the most.
    const caller = own.length < previous.length ? previous.at(-own.length) : undefined;
    const isCaller =
      caller?.getFileName() === own[0]?.getFileName() && caller?.getLineNumber() === own[0]?.getLineNumber();
    if (own.length > 0 && !isCaller) waiting.set(operation, own);
  }

  #waitingOfProgram(): Map<number, readonly NodeJS.CallSite[]> | undefined {
    const program = this.#running();
    if (program === null) return undefined;
    if (!this.#waiting.has(program)) this.#waiting.set(program, new Map());
    return this.#waiting.get(program);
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

function isProgramSite(site: NodeJS.CallSite): boolean {
  const file = site.getFileName() ?? '';
  const isWrapper = (site.getLineNumber() ?? 0) < 1 || site.getFunctionName() === WRAPPER;
  return isProgramFile(file) && !isWrapper && !file.startsWith(OWN_DIRECTORY);
}

function isOwn(site: NodeJS.CallSite): boolean {
  return !IN_PACKAGE.test(site.getFileName()!);
}

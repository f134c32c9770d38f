/**
 * Detects a program that has reached past the simulated modules, for example through
 * `new Function('return this')()`, to the real clock, randomness, timers, network or disk.
 */
import { createHook } from 'node:async_hooks';
import fs from 'node:fs';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { captureStack } from '../../core/stack.ts';
import type { Patches } from './patches.ts';
import { callerPosition } from './stack-trace.ts';

/** Asynchronous resources that complete on the real event loop. */
const REAL_RESOURCE = /^(Timeout|Immediate|WORKER|MESSAGEPORT|FSREQ\w+|FILEHANDLE\w*)$/;
const REAL_HANDLE = /^(FSEVENT|TCP\w*|PIPE\w*|UDP\w*|PROCESS|GET\w+REQ|QUERY)WRAP$/;

/** A program gets these modules only by reaching past the simulated ones. */
const SIMULATED_MODULE = /\bnode:(internal\/)?(fs|net|dgram|dns|timers|child_process|worker_threads)\b/;
const NODE_FRAME = /[ (]node:/;

const TRAPS: readonly (readonly [object, string, string])[] = [
  [Date, 'Date.', 'now'],
  [Math, 'Math.', 'random'],
  [performance, 'performance.', 'now'],
  [crypto, 'crypto.', 'getRandomValues'],
  [crypto, 'crypto.', 'randomUUID'],
  [globalThis, '', 'fetch'],
  [globalThis, '', 'setTimeout'],
  [globalThis, '', 'setInterval'],
  [globalThis, '', 'setImmediate'],
];

/** graceful-fs wraps the real `fs.closeSync`, and stores the original function under this key. */
const UNWRAPPED = Symbol.for('graceful-fs.previous');

export interface LeakObserver {
  /** Whether a program is running. */
  isWatching(): boolean;
  onLeak(error: FaultlineError): void;
}

export class LeakDetector {
  readonly #observer: LeakObserver;
  readonly #hook = createHook({
    init: (_id, type) => {
      if (type === 'PROMISE' || type === 'TickObject' || !this.#observer.isWatching()) return;
      if (REAL_RESOURCE.test(type) || REAL_HANDLE.test(type)) this.#report(`a real ${type} was created`);
    },
  });

  constructor(observer: LeakObserver) {
    this.#observer = observer;
  }

  start(patches: Patches): void {
    for (const [holder, prefix, name] of TRAPS) {
      const real = (holder as Record<string, (...args: unknown[]) => unknown>)[name]!;
      const trap = (...args: unknown[]): unknown => {
        if (this.#observer.isWatching()) throw this.#report(`the real ${prefix}${name} was called`);
        return real.apply(holder, args);
      };
      patches.set(holder, name, Object.setPrototypeOf(trap, real));
    }
    // The target's module may have loaded graceful-fs, whose wrapper reads the clock whenever faultline
    // reads a real file for a program.
    const closeSync: unknown = Reflect.get(fs.closeSync, UNWRAPPED);
    if (closeSync !== undefined) patches.set(fs, 'closeSync', closeSync);
    this.#hook.enable();
  }

  stop(): void {
    this.#hook.disable();
  }

  #report(what: string): FaultlineError {
    const probe = captureStack(50);
    const where = callerPosition(probe);
    const api = nodeApiOf(probe);
    const error =
      api === undefined || (where !== undefined && SIMULATED_MODULE.test(api))
        ? new FaultlineError(
            'nondeterminism',
            `${what}${where === undefined ? '' : ` at ${where}`}, so the run would not replay`,
          )
        : new BadInputError(
            'not-simulated',
            `Node's ${api}${where === undefined ? '' : `, used at ${where},`} is not simulated: ${what}`,
          );
    this.#observer.onLeak(error);
    return error;
  }
}

/** The outermost of Node's own frames on top of the stack: the function that the program called, if any. */
function nodeApiOf(probe: Error): string | undefined {
  const frames = probe.stack!.split('\n').slice(1);
  const end = frames.findIndex((frame) => !NODE_FRAME.test(frame));
  return frames
    .slice(0, end === -1 ? undefined : end)
    .findLast((frame) => !/node:(internal\/(process|async_hooks|timers)|async_hooks|events|vm)/.test(frame))
    ?.replace(/^\s*at |:\d+:\d+/g, '');
}

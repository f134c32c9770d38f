/**
 * Detects a program that has reached past the simulated modules, for example through
 * `new Function('return this')()`, to the real clock, randomness, timers, network or disk.
 */
import { createHook } from 'node:async_hooks';
import { FaultlineError } from '../../core/errors.ts';
import { captureStack } from '../../core/stack.ts';
import type { Patches } from './patches.ts';
import { callerPosition } from './stack-trace.ts';

/** Asynchronous resources that complete on the real event loop. */
const REAL_RESOURCE = /^(Timeout|Immediate|WORKER|MESSAGEPORT|FSREQ\w+|FILEHANDLE\w*)$/;
const REAL_HANDLE = /^(FSEVENT|TCP\w*|PIPE\w*|UDP\w*|PROCESS|GET\w+REQ|QUERY)WRAP$/;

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
    this.#hook.enable();
  }

  stop(): void {
    this.#hook.disable();
  }

  #report(what: string): FaultlineError {
    const probe = captureStack(50);
    const where = callerPosition(probe) ?? probe.stack!.split('\n').slice(1).join(',').replace(/\s+/g, ' ');
    const message = `${what} at ${where}, so the run would not replay; use --on local`;
    const error = new FaultlineError('nondeterminism', message);
    this.#observer.onLeak(error);
    return error;
  }
}

/** Work that Node does on its thread pool is computed at once and completes in a later event. */
import type { NodeHost } from '../host.ts';
import { checkCallback } from './timers.ts';

const JOB_NS = 50_000;

/** Calls `done` in a later event, and keeps the program alive until then. */
export function afterJob(host: NodeHost, done: () => void): void {
  const handle = host.handle();
  const complete = (): void => {
    handle.close();
    done();
  };
  host.pollRace.onWork(host.later(JOB_NS, complete), complete);
}

/** The callback form of a synchronous function. Invalid arguments are thrown, as in Node. */
export function withCallback(
  host: NodeHost,
  compute: (...args: never[]) => unknown,
): (...args: unknown[]) => void {
  return (...args) => {
    const callback = args.pop() as (error: unknown, result?: unknown) => void;
    checkCallback(callback);
    try {
      const result = compute(...(args as never[]));
      afterJob(host, () => callback(null, result));
    } catch (error) {
      if (/^ERR_(INVALID|OUT_OF_RANGE|CRYPTO_INVALID)/.test(Object(error).code)) throw error;
      afterJob(host, () => callback(error));
    }
  };
}

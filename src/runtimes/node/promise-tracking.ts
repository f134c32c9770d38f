/** Carries the client operation across the `await`s of Node programs, while a run is being recorded. */
import { promiseHooks } from 'node:v8';
import type { OperationContext } from '../../sim/operation-tracker.ts';
import type { CallStacks } from './call-stacks.ts';

/** Returns a function that ends the tracking. */
export function trackPromises(stacks: CallStacks): () => void {
  const { operations } = stacks;
  let outer: OperationContext | undefined;
  const stop = promiseHooks.createHook({
    init: (promise) => {
      operations.save(promise);
      stacks.onPromise();
    },
    before: (promise) => {
      outer = operations.current;
      operations.resume(promise);
    },
    after: () => {
      operations.current = outer;
    },
  });
  return () => stop();
}

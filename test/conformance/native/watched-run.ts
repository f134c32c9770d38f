/** Runs a command with and without breakpoints, and checks that both runs are the same. */
import { expect } from 'vitest';
import { FunctionWatch } from '../../../src/core/function-watch.ts';
import { inWorld } from './guest.ts';

export function watchedRun(words) {
  const watch = new FunctionWatch({ unreached: {} });
  const [watched, plain] = [watch, undefined].map((each) =>
    inWorld({}, (guests) => {
      if (each !== undefined) guests.runtime.watchFunctions(each, []);
      return { ...guests.run(words), traceHash: guests.world.trace.hash };
    }),
  );
  expect(watched).toEqual(plain);
  expect(watched.exit).toEqual({ code: 0, signal: null });
  const unreached = watch.programs.flatMap(({ program, ran }) =>
    program.functions.filter((_, i) => !ran.includes(i)),
  );
  return {
    stdout: watched.stdout,
    programs: watch.programs.map(({ program }) => program.file),
    unreached,
    neverRan: unreached.map(({ name }) => name),
  };
}

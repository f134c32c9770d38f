import { expect, it } from 'vitest';
import { TASKS, type TaskEnv } from './tasks.ts';

it.each(Object.keys(TASKS))('the task %s fails at once on a malformed input', (task) => {
  const timers: [ms: number, fn: () => void][] = [];
  const env: TaskEnv = {
    after(ms, fn) {
      timers.push([ms, fn]);
      return { cancel() {} };
    },
    log() {},
  };
  const outcomes: boolean[] = [];
  TASKS[task]!(env, { token: 1, job: 'a', task, input: 'x', failures: 0 }, (isDone) => outcomes.push(isDone));
  expect(new Set(timers.map(([ms]) => ms))).toEqual(new Set([0]));
  for (const [, fn] of timers) fn();
  expect(outcomes).toEqual([false]);
});

/**
 * The tasks that workers can run. A task reports its outcome when it finishes, unless it is stopped first.
 */
import type { Env } from '../../../src/index.ts';
import type { Assignment } from '../messages.ts';

/** The environment that a worker gives a task. Its timers never fire once the job has been taken away. */
export type TaskEnv = Pick<Env<never>, 'after' | 'log'>;

/** Calls `ended` once, and never after being stopped. Returns a function that stops the task. */
export type Task = (env: TaskEnv, job: Assignment, ended: (isDone: boolean) => void) => () => void;

export type Tasks = Readonly<Record<string, Task>>;

/** Simulates work. The input is the duration in milliseconds and the number of initial attempts that fail. */
const work: Task = (env, { input, failures }, ended) => {
  const [ms, failing = 0] = input.split(' ').map(Number);
  const isValid = ms !== undefined && ms >= 0 && failing >= 0;
  const timer = env.after(isValid ? ms : 0, () => ended(isValid && failures >= failing));
  return () => timer.cancel();
};

/** Like `work`, but logs an `acts` event at the start, halfway through and at the end. */
const witnessed: Task = (env, job, ended) => {
  const act = () => env.log({ name: 'acts', job: job.job, token: job.token });
  act();
  // A malformed input must not become a delay of NaN.
  const halfMs = Number.parseInt(job.input, 10) / 2 || 0;
  const half = env.after(halfMs, act);
  const stop = work(env, job, (isDone) => {
    act();
    ended(isDone);
  });
  return () => {
    half.cancel();
    stop();
  };
};

export const TASKS: Tasks = { work, witnessed };

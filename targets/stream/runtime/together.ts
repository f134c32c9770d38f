/** Starts all the tasks, and calls `done` when the last has finished. */
export function together(tasks: readonly ((done: () => void) => void)[], done: () => void): void {
  let left = tasks.length;
  if (left === 0) done();
  for (const task of tasks) task(() => --left === 0 && done());
}

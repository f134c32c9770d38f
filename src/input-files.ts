/**
 * Observes which real files a run reads. The readers include functions that a user's module calls, which get
 * no context from the engine, so the observer belongs to the process. No run reads its state.
 */

let observed: Set<string> | undefined;

/** Call when a file is used for a run, even if its content comes from a cache. */
export function noteInput(file: string): void {
  observed?.add(file);
}

/** Adds the files that `action` uses to `files`. Only one action can be observed at a time. */
export async function observeInputs<T>(files: Set<string>, action: () => Promise<T>): Promise<T> {
  observed = files;
  try {
    return await action();
  } finally {
    observed = undefined;
  }
}

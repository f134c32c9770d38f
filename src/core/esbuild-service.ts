/**
 * esbuild compiles in a child process, which Ctrl-C ends with the rest of the terminal's process group.
 * faultline continues after Ctrl-C to store its results, and may then have to start that process again.
 */

/** Whether esbuild has failed without a complaint about the source. */
export function isServiceFailure(error: unknown): boolean {
  return !Array.isArray((error as { errors?: unknown } | null)?.errors);
}

/** The wait for the last output of a process that has exited. A child of it may be holding its pipes open. */

const PIPES_MS_MAX = 200;

/**
 * Calls `close` when the pipes have had time to end. Timers run before input is read, so on a busy machine
 * the output may still be unread then; one more turn of the event loop reads it.
 */
export function afterPipesDrain(close: () => void): NodeJS.Timeout {
  return setTimeout(() => setImmediate(close), PIPES_MS_MAX);
}

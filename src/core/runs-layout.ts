/** The names that identify faultline's own output. The store writes it, and the simulator hides it. */

/** The default parent of run directories, relative to the working directory. */
export const RUNS_DIR = 'runs';
/** In the directory of the runs. */
export const SUITES_DIR = 'suites';
/** In the directory of the runs: a real cluster that is not stored, such as that of a client's check. */
export const UNSTORED_RUN_PREFIX = 'unstored-run-';

/** In the directory of a suite. */
export const SUITE_FILES = {
  head: 'suite.json',
  results: 'results.jsonl',
  baseline: 'previous.json',
  triage: 'triage.json',
  failures: 'failures',
  runs: RUNS_DIR,
  outcome: 'outcome.json',
  page: 'index.html',
} as const;

/** The name of a run or a suite begins with the time of its start. */
export function isRunName(name: string): boolean {
  return /^\d{8}T\d{6}\.\d{3}Z-/.test(name);
}

/** What a command returns, in the current process or from a child process. */
import type { Case } from '../text/results/case.ts';

/** The result of a command. It prints its text itself; the JSON is printed for `--json`. */
export interface CommandOutcome {
  readonly exitCode: number;
  /** Documented in docs/reference/json.md; `version` and `command` are prepended. */
  readonly json: Readonly<Record<string, unknown>>;
  /** What was checked, for `--results`. */
  readonly cases?: readonly Case[];
  /** Replaces the list of cases in Markdown results. */
  readonly markdown?: string;
}

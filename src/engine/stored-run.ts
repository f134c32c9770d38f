/** The plan of a stored run, and how much of the run is there. */
import { type Plan, planOf } from '../core/plan.ts';
import { planOfRun } from '../run/plan-of-run.ts';
import { readPlan, type StoredRun } from '../store/stored-run.ts';
import { displayPath, moment, plural } from '../text/format.ts';

/** The operations of the run; if the control process died, as far as they were recorded. */
export function planOfStored({ dir, history, scenario, result }: StoredRun): Plan {
  const plan = readPlan(dir);
  if (plan !== null) return plan;
  if (result === null) return planOf(history, scenario.concurrency);
  return planOfRun({ history, durationMs: result.durationMs }, scenario);
}

/** Describes an unfinished run; undefined for a finished one. */
export function incompleteness({ dir, history, result, truncated }: StoredRun): string | undefined {
  if (result !== null) return undefined;
  const endNs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1);
  const torn = truncated ? '; a truncated last line is ignored' : '';
  const there = `${plural(history.length, 'line')} of its history, up to ${moment(endNs)}`;
  return `${displayPath(dir)} did not finish; read ${there}${torn}`;
}

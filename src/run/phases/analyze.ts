/**
 * The last phase of a run: derive the verdict from the record. A live run, a stored run and a run in progress
 * all use this function, so they cannot disagree.
 */
import type { EnvironmentMask } from '../../clients/environment-mask.ts';
import { type LeaderPeriod, loggedLeaderships } from '../../core/failover/leadership.ts';
import { withLikelyCause } from '../../core/verdict/leading-anomaly.ts';
import type { Reasoned } from '../../core/verdict/reason.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { type CheckedRun, checkAssertions, checkRun } from '../checks.ts';
import { withExcuses } from '../excuses/excuses.ts';
import { observedFailovers, type RunFailovers } from '../failover-notes.ts';
import { observedRecoveryNotes } from '../recovery-bounds.ts';
import { type RunRecord, verdictOfRun } from '../verdict.ts';

export interface CollectedRecord extends CheckedRun {
  /** What only the cluster could know, such as a node's exit or a hang. It overrides a check of that name. */
  readonly observed: readonly CheckResult[];
  /** The results of an earlier analysis. Each stands unless this analysis repeats its check. */
  readonly earlier?: readonly CheckResult[];
  /** A live run does not retain all of its logs, and reads their role events as they come. */
  readonly loggedLeaders?: readonly LeaderPeriod[];
  /** What limits the meaning of an invalid verdict, or of any other. */
  caveat?(isInvalid: boolean): CheckResult | undefined;
  /** Hides the user's secrets in the results. A stored record is already masked. */
  readonly mask?: EnvironmentMask;
}

export type Analysis = RunRecord & Reasoned & RunFailovers;

export function analyze(record: CollectedRecord): Analysis {
  const { scenario, history, faults, observed, earlier = [] } = record;
  const masked = <T>(data: T): T => record.mask?.messages(data) ?? data;
  const ofHistory = except(checkRun(record), observed);
  const ofLogs = checkAssertions(record, [...ofHistory, ...observed]);
  const checked = [...ofHistory, ...ofLogs];
  const fresh = [...ofHistory, ...observed, ...ofLogs];
  const found = [...fresh, ...except(earlier, fresh)];
  const caveat = record.caveat?.(found.some(({ valid }) => valid === false));
  const excused = withExcuses(caveat === undefined ? found : [...found, caveat], { ...record, checked });
  const results = withLikelyCause(excused, history);
  const run = { scenario, history, faults, ...masked({ results, evidence: record.evidence }) };
  const failovers = observedFailovers(run, record.loggedLeaders ?? loggedLeaderships(record.logs ?? []));
  return { ...run, ...verdictOfRun(run), ...masked({ ...observedRecoveryNotes(run), ...failovers }) };
}

function except(results: readonly CheckResult[], others: readonly CheckResult[]): CheckResult[] {
  return results.filter(({ checker }) => !others.some((other) => other.checker === checker));
}

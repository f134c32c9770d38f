/** Runs the checkers over the history of a run. `verdict.ts` turns their results into the verdict. */

import type { LogLine } from '../core/cluster.ts';
import { messageOf } from '../core/errors.ts';
import { lastLeaders } from '../core/failover/leadership.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import type { History } from '../core/history/history.ts';
import { isSimulated, type Scenario } from '../core/scenario.ts';
import { withDeclaredTraits, withServingNodes } from '../core/verdict/anomalies.ts';
import type { Checker } from '../core/verdict/checker.ts';
import { asAuxiliary, unknownIfVacuous } from '../core/verdict/examined.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { Counts } from '../core/verdict/run-result.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { withoutUnconfirmedReads } from './excuses/unconfirmed-reads.ts';

/** Search steps before a checker gives up with "unknown". */
export const STEPS_MAX = 20_000_000;

export interface CheckInput {
  /** Omitted for a bare history. */
  readonly scenario?: Pick<Scenario, 'on'>;
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  /** The node logs, if they were retained. */
  readonly logs?: readonly LogLine[] | undefined;
  readonly evidence?: RunEvidence;
}

export function runCheckers(
  checkers: readonly Checker[],
  { scenario, history, faults, logs, evidence }: CheckInput,
): CheckResult[] {
  const isCutShort = evidence?.interrupted === true || evidence?.incomplete !== undefined;
  const mayBeOverloaded = scenario !== undefined && !isSimulated(scenario);
  const context = {
    faults,
    stepsMax: STEPS_MAX,
    isCutShort,
    mayBeOverloaded,
    ...(evidence?.followsLeader && { followedNodes: lastLeaders(evidence.leaderships) }),
    ...(logs === undefined ? {} : { logs }),
  };
  const hasMainChecker = checkers.some(({ isAuxiliary }) => !isAuxiliary);
  return checkers.map((checker) => {
    const check = (checked: History): CheckResult =>
      checkSafely(checker, () => withServingNodes(checker.check(checked, context), checked));
    const own = evidence?.followsLeader
      ? withoutUnconfirmedReads(check(history), history, evidence.leaderships ?? [], check)
      : check(history);
    return checker.isAuxiliary && hasMainChecker ? asAuxiliary(own) : own;
  });
}

/**
 * False if the checkers would only distract from the cause: the system never started, a node ended the run,
 * or an external server never responded, in which case its client may be at fault.
 */
export function isCheckable({ notReady, isAborted, isExternal }: RunEvidence, counts: Counts): boolean {
  return notReady === undefined && !isAborted && !(isExternal && counts.ok === 0);
}

/** A checker that throws yields "unknown", with the error as the reason. So does a vacuous check. */
export function checkSafely(checker: Checker, check: () => CheckResult): CheckResult {
  try {
    return unknownIfVacuous(withDeclaredTraits(check(), checker.anomalyTraits));
  } catch (error) {
    const summary = `the checker itself failed: ${messageOf(error)}`;
    return { checker: checker.name, valid: 'unknown', summary, anomalies: [] };
  }
}

export function countOutcomes(history: History): Counts {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) && history.typeAt(i) === 'invoke') counts[history.outcomeOf(i)]++;
  }
  return counts;
}

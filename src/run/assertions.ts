/** Assertions are checked in every run that reports any, whatever its workload. */
import type { Catalog } from '../catalog.ts';
import { parseAssertionLine } from '../core/assertion.ts';
import type { LogLine } from '../core/cluster.ts';
import type { History } from '../core/history.ts';
import type { Time } from '../core/time.ts';
import { mergeVerdicts } from '../core/verdict.ts';
import { withAssertionSink } from '../env/assertions/ambient.ts';
import { loggingTo } from '../env/assertions/reporter.ts';
import { type Analysis, checkSafely, STEPS_MAX } from './analysis.ts';

const CHECKER = 'assertions';

export interface AssertionSource {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly catalog: Catalog;
}

/**
 * Adds the result of the assertion checker, if the logs contain an assertion. A violation counts even if the
 * system never became ready or no operation succeeded.
 */
export async function withAssertions(analysis: Analysis, source: AssertionSource): Promise<Analysis> {
  const { history, logs, catalog } = source;
  if (analysis.results.some(({ checker }) => checker === CHECKER)) return analysis;
  if (!logs.some(({ text }) => parseAssertionLine(text) !== undefined)) return analysis;
  const checker = (await catalog.find('checker', CHECKER)).plugin.create({});
  const context = { faults: analysis.faults, stepsMax: STEPS_MAX, logs };
  const result = checkSafely(checker, () => checker.check(history, context));
  const reason = `${CHECKER}: ${result.anomalies[0]?.message ?? result.summary}`;
  const { reasons } = analysis;
  const withReason = result.valid === false ? [reason, ...reasons] : [...reasons, reason];
  return {
    ...analysis,
    valid: mergeVerdicts([analysis.valid, result.valid]),
    validIgnoringIdle: mergeVerdicts([analysis.validIgnoringIdle, result.valid]),
    reasons: result.valid === true ? reasons : withReason,
    results: result.valid === false ? [result, ...analysis.results] : [...analysis.results, result],
  };
}

/** Runs `fn` so that assertions in a server target's clients, which run in this process, reach `log`. */
export function withClientAssertions<T>(time: Time, log: (line: LogLine) => void, fn: () => T): T {
  return withAssertionSink(
    loggingTo((event) => log({ node: 'client', timeNs: time.nowNs(), text: JSON.stringify(event) })),
    fn,
  );
}

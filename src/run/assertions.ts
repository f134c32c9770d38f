/** Assertions are checked in every run that reports any, whatever its workload. */
import type { Catalog } from '../catalog.ts';
import { parseAssertionLine } from '../core/assertion.ts';
import { CLIENT_LOG, type LogLine } from '../core/log-line.ts';
import type { Time } from '../core/time.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { withAssertionSink } from '../env/assertions/ambient.ts';
import { loggingTo } from '../env/assertions/reporter.ts';
import { type CheckInput, runCheckers } from './analysis.ts';

const CHECKER = 'assertions';

/**
 * The result of the assertion checker, if the logs contain an assertion and `results` lack it. A violation
 * counts even if the system never became ready or no operation succeeded.
 */
export async function assertionResults(
  results: readonly CheckResult[],
  input: CheckInput,
  catalog: Catalog,
): Promise<CheckResult[]> {
  if (results.some(({ checker }) => checker === CHECKER)) return [];
  if (!input.logs?.some(({ text }) => parseAssertionLine(text) !== undefined)) return [];
  return runCheckers([await assertionChecker(catalog)], input);
}

export async function assertionChecker(catalog: Catalog): Promise<Checker> {
  return (await catalog.find('checker', CHECKER)).plugin.create({});
}

/** Runs `fn` so that assertions in a server target's clients, which run in this process, reach `log`. */
export function withClientAssertions<T>(time: Time, log: (line: LogLine) => void, fn: () => T): T {
  return withAssertionSink(
    loggingTo((event) => log({ node: CLIENT_LOG, timeNs: time.nowNs(), text: JSON.stringify(event) })),
    fn,
  );
}

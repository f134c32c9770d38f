/**
 * Complements vitest's minimal reporter, which prints only failures. This one prints the progress, the
 * skipped tests and the totals. It also stores each file's result at once, if `FAULTLINE_RESULTS` names a
 * directory.
 */
import path from 'node:path';
import type { Reporter, SerializedError, TestModule, TestSpecification, Vitest } from 'vitest/node';
import { formatTotals, sumResults, writeResult } from './results.mjs';

const PROGRESS_LINES = 10;

export class ResultsReporter implements Reporter {
  readonly #directory = process.env.FAULTLINE_RESULTS;
  readonly #results = new Map<string, object>();
  #vitest!: Vitest;
  #endedCount = 0;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#results.clear();
    this.#endedCount = 0;
    for (const { moduleId } of files) this.#record({ file: this.#fileName(moduleId), isPending: true });
  }

  onTestModuleEnd(module: TestModule): void {
    const file = this.#fileName(module.moduleId);
    const tests = (state) => [...module.children.allTests(state)];
    const title = ({ fullName }) => `${file} > ${fullName}`;
    const failures = [
      ...toFailures(file, module.errors()),
      ...[...module.children.allSuites()].flatMap((suite) => toFailures(title(suite), suite.errors())),
      ...tests('failed').flatMap((test) => toFailures(title(test), test.result().errors!)),
    ];
    // A name filter skips tests on request, and a failed hook skips the tests that depend on it.
    const isExplained = this.#vitest.config.testNamePattern !== undefined || failures.length > 0;
    const skipped = isExplained ? [] : tests('skipped');
    this.#record({
      file,
      durationMs: Math.round(module.diagnostic().collectDuration + module.diagnostic().duration),
      passed: tests('passed').length,
      skipped: skipped.map((test) => [title(test), test.result().note].filter(Boolean).join(': ')),
      failures,
    });
    const total = this.#results.size;
    if (++this.#endedCount % Math.ceil(total / PROGRESS_LINES) === 0 && total > PROGRESS_LINES)
      this.#vitest.logger.log(`${this.#endedCount} of ${total} files have run`);
  }

  onTestRunEnd(_modules: readonly TestModule[], unhandledErrors: readonly SerializedError[]): void {
    const file = `an unhandled error in the run of process ${process.pid}`;
    const failures = toFailures(file, unhandledErrors);
    if (failures.length > 0) this.#record({ file, durationMs: 0, passed: 0, skipped: [], failures });
    const sum = sumResults([...this.#results.values()]);
    for (const name of sum.skipped) this.#vitest.logger.log(`skipped: ${name}`);
    this.#vitest.logger.log(formatTotals(sum));
  }

  #record<Result extends { readonly file: string }>(result: Result): void {
    this.#results.set(result.file, result);
    if (this.#directory) writeResult(this.#directory, result);
  }

  #fileName(moduleId: string): string {
    return path.relative(this.#vitest.config.root, moduleId);
  }
}

function toFailures(title: string, errors: readonly SerializedError[]): { title: string; message: string }[] {
  const message = errors
    .flatMap((error) => [error.stack ?? error.message, error.diff ?? []].flat())
    .join('\n');
  return errors.length === 0 ? [] : [{ title, message }];
}

/**
 * Prints the last line of a CI run, `N passed, N failed`, from vitest's JSON reports, one per tier. A failure
 * outside any test (build, lint, a test file that does not load, a tier that never ran) counts as a failed
 * test, so the line never looks better than the run was. The failures come just before it, because a
 * truncated log lacks those of the earlier tiers.
 *
 * Usage: node tally.mjs REPORT EXIT_CODE [REPORT EXIT_CODE ...]
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const FAILURES_MAX = 10;
const MESSAGE_CHARS_MAX = 1500;

function failuresOf({ name, status, message, assertionResults }) {
  if (status !== 'failed') return [];
  const file = path.relative('.', name);
  const tests = assertionResults.filter((test) => test.status === 'failed');
  if (tests.length === 0) return [{ title: file, message }];
  return tests.map((test) => ({ title: `${file} > ${test.fullName}`, message: test.failureMessages[0] }));
}

function countTier(file, exitCode) {
  const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const files = report.testResults ?? [];
  const unloaded = files.filter((each) => each.status === 'failed' && each.assertionResults.length === 0);
  const passed = report.numPassedTests ?? 0;
  const skipped = (report.numPendingTests ?? 0) + (report.numTodoTests ?? 0);
  const failed = (report.numFailedTests ?? 0) + unloaded.length;
  const wentWrong = exitCode !== 0 || passed === 0;
  const failures = files.flatMap(failuresOf);
  if (failed === 0 && wentWrong) {
    failures.push({ title: path.basename(file), message: `outside any test, with exit code ${exitCode}` });
    return { passed, skipped, failed: 1, failures };
  }
  return { passed, skipped, failed, failures };
}

const args = process.argv.slice(2);
const tiers = [];
for (let i = 0; i < args.length; i += 2) tiers.push(countTier(args[i], Number(args[i + 1])));
const total = (field) => tiers.reduce((sum, tier) => sum + tier[field], 0);

for (const { title, message = '' } of tiers.flatMap((tier) => tier.failures).slice(0, FAILURES_MAX))
  console.log(`!!! FAILED ${title}\n${message.slice(0, MESSAGE_CHARS_MAX)}`);
if (total('skipped') > 0) console.log(`${total('skipped')} skipped`);
console.log(`${total('passed')} passed, ${total('failed')} failed`);
process.exitCode = total('failed') > 0 ? 1 : 0;

/**
 * Prints the last line of a CI run, `N passed, N failed`. The line never looks better than the run was: a
 * failed step, a run without tests and a test that skipped itself for lack of a program all count as
 * failures.
 *
 * Usage: node tally.mjs RESULTS_DIRECTORY [FAILED_STEP ...]
 */
import { NOT_INSTALLABLE } from '../test/programs.mjs';
import { formatTotals, printFailures, readResults, sumResults } from '../test/setup/results.mjs';

const [directory, ...failedSteps] = process.argv.slice(2);
const { passed, skipped, failures } = sumResults(readResults(directory));

// A failed test also fails its step, which must not count a second time.
if (failures.length === 0)
  failures.push(...failedSteps.map((title) => ({ title, message: 'The step failed outside any test.' })));
if (failures.length === 0 && passed === 0) failures.push({ title: 'the run', message: 'No test ran.' });

const excused = skipped.filter((name) => NOT_INSTALLABLE.some((reason) => reason.test(name)));
for (const title of skipped.filter((name) => !excused.includes(name)))
  failures.push({ title, message: 'The test was skipped. Declare what it needs in test/programs.mjs.' });

printFailures(failures);
if (failedSteps.length > 0) console.log(`failed steps: ${failedSteps.join(', ')}`);
if (excused.length > 0) console.log(`${excused.length} skipped`);
console.log(formatTotals({ passed, failures, skipped: [] }));
process.exitCode = failures.length > 0 ? 1 : 0;

/**
 * A directory of test results, with one JSON file for each test file. A result is `{ file, isPending: true }`
 * until the file has ended, and then `{ file, durationMs, passed, skipped, failures }`. `passed` is a count,
 * `skipped` has the names of tests, and each failure has a `title` and a `message`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export function writeResult(directory, result) {
  mkdirSync(directory, { recursive: true });
  const file = path.join(directory, `${encodeURIComponent(result.file)}.json`);
  // An interrupted run must not leave half a result.
  writeFileSync(`${file}.new`, JSON.stringify(result));
  renameSync(`${file}.new`, file);
}

export function readResults(directory) {
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith('.json')) : [];
  return names.sort().map((name) => JSON.parse(readFileSync(path.join(directory, name), 'utf8')));
}

/** A file that has not ended counts as one failure. */
export function sumResults(results) {
  const ended = results.filter(({ isPending }) => !isPending);
  const pending = results.filter(({ isPending }) => isPending);
  return {
    passed: ended.reduce((sum, { passed }) => sum + passed, 0),
    skipped: ended.flatMap(({ skipped }) => skipped),
    failures: [
      ...ended.flatMap(({ failures }) => failures),
      ...pending.map(({ file }) => ({ title: file, message: 'The file has not run to its end.' })),
    ],
  };
}

export function formatTotals({ passed, skipped, failures }) {
  return `${passed} passed, ${failures.length} failed${skipped.length > 0 ? `, ${skipped.length} skipped` : ''}`;
}

const FAILURES_MAX = 10;
const MESSAGE_CHARS_MAX = 1500;

/** The end of a long log repeats its first failures, because the earlier part may have been cut off. */
export function printFailures(failures) {
  for (const { title, message } of failures.slice(0, FAILURES_MAX))
    console.log(`!!! FAILED ${title}\n${message.slice(0, MESSAGE_CHARS_MAX)}`);
}

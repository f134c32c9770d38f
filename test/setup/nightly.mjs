/**
 * `npm run test:all`: runs every case of every tier. The result of each file is stored under the commit, and
 * the command runs only the files that have none yet. A failure stays, so a second run cannot hide a flaky
 * test.
 *
 * With `--directory`, the command only prints where the results of the working tree are stored.
 */
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { formatTotals, printFailures, readResults, sumResults, writeResult } from './results.mjs';

const VITEST = path.resolve(import.meta.dirname, '../../node_modules/vitest/vitest.mjs');

/**
 * The lanes run side by side, and a file belongs to the first one that matches it. Tests in real time mostly
 * wait, so the tests that compute use the cores meanwhile, at a lower priority.
 */
const LANES = [
  // This lane runs alone, before the others. The test of the benchmarks writes into dist/, and Chromium
  // aborts its requests whenever another test adds a network interface.
  { files: [/^test\/package\/benchmarks\./], takes: opensBrowser, workers: '1', niceness: '0' },
  // Each of these files runs so many servers that two of them would starve each other.
  {
    files: [
      /^test\/(kubernetes\/.*|cluster\/.*|e2e\/(findings|controls))\.nightly\./,
      /^test\/(deployments\/docker-bugs|maelstrom\/local)\./,
    ],
    workers: '1',
    niceness: '0',
  },
  {
    files: [
      /\.realtime\./,
      /^test\/(deployments|compose)\/(?!simulated).*\.nightly\./,
      /^test\/(clients\/definite-failures|cli\/explain-real|e2e\/real-liveness)\.nightly\./,
    ],
    workers: '1',
    niceness: '0',
  },
  { files: [/./], workers: '100%', niceness: '6' },
];

function opensBrowser(file) {
  return /from '[./]+\/browser\/chromium\.ts'/.test(readFileSync(file, 'utf8'));
}

function outputOf(program, ...args) {
  return execFileSync(program, args, { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY });
}

/** A working tree with changes has results of its own, because they say nothing about the commit. */
function resultsDirectory() {
  const commit = outputOf('git', 'rev-parse', '--short=12', 'HEAD').trim();
  const untracked = outputOf('git', 'ls-files', '-z', '--others', '--exclude-standard')
    .split('\0')
    .slice(0, -1);
  const diff = outputOf('git', 'diff', '--binary', 'HEAD');
  const hash = createHash('sha1').update(diff);
  for (const file of untracked) hash.update(file).update(outputOf('git', 'hash-object', '--', file));
  const isClean = diff === '' && untracked.length === 0;
  return path.resolve(
    '.cache/results',
    isClean ? commit : `${commit}-changed-${hash.digest('hex').slice(0, 8)}`,
  );
}

/** Resolves to whether vitest succeeded. */
async function runLane({ workers, niceness }, files) {
  if (files.length === 0) return true;
  // vitest takes a relative path for a substring, which other files may contain too.
  const vitest = [VITEST, 'run', `--maxWorkers=${workers}`, ...files.map((file) => path.resolve(file))];
  const child = spawn('nice', ['-n', niceness, process.execPath, ...vitest], { stdio: 'inherit' });
  const [code] = await once(child, 'exit');
  return code === 0;
}

async function runRemaining(directory) {
  process.env.FAULTLINE_TESTS = 'all';
  process.env.FAULTLINE_RESULTS = directory;
  const listed = JSON.parse(outputOf(process.execPath, VITEST, 'list', '--filesOnly', '--json'));
  const ended = new Set(readResults(directory).flatMap(({ file, isPending }) => (isPending ? [] : [file])));
  const remaining = listed.map(({ file }) => path.relative('.', file)).filter((file) => !ended.has(file));
  console.log(
    `${remaining.length} of ${listed.length} files have no result yet in ${path.relative('.', directory)}`,
  );
  for (const file of remaining) writeResult(directory, { file, isPending: true });

  const laneOf = (file) =>
    LANES.find(({ files, takes }) => takes?.(file) || files.some((pattern) => pattern.test(file)));
  const filesOf = (lane) => remaining.filter((file) => laneOf(file) === lane);
  const [first, ...others] = LANES.map((lane) => () => runLane(lane, filesOf(lane)));
  const successes = [await first(), ...(await Promise.all(others.map((start) => start())))];
  const sum = sumResults(readResults(directory));
  printFailures(sum.failures);
  console.log(formatTotals(sum));
  if (sum.failures.length > 0 || successes.includes(false)) process.exitCode = 1;
}

const args = process.argv.slice(2).join(' ');
if (args === '') await runRemaining(resultsDirectory());
else if (args === '--directory') console.log(resultsDirectory());
else {
  console.error(
    'test:all takes no arguments. To run one file in full: FAULTLINE_TESTS=all npx vitest run FILE',
  );
  process.exitCode = 2;
}

/** The last line of a CI run never looks better than the run was. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';

const SCRIPT = fileURLToPath(new URL('../../.ci/tally.mjs', import.meta.url));
const directory = mkdtempSync(path.join(tmpdir(), 'faultline-tally-'));
afterAll(() => rmSync(directory, { recursive: true }));

type Tier = readonly [report: object | undefined, exitCode: number];

/** The tally's output and exit code, given the report and exit code of each tier. */
function tallyOf(...tiers: Tier[]) {
  const args = tiers.flatMap(([report, exitCode], i) => {
    const file = path.join(directory, report === undefined ? 'none.json' : `report-${i}.json`);
    if (report !== undefined) writeFileSync(file, JSON.stringify(report));
    return [file, String(exitCode)];
  });
  const { stdout, status } = spawnSync(process.execPath, [SCRIPT, ...args]);
  return [stdout.toString(), status];
}

const tally = (...tier: Tier) => tallyOf(tier);

const outside = (file, exitCode) => `!!! FAILED ${file}\noutside any test, with exit code ${exitCode}\n`;

const GREEN = { numPassedTests: 12, numFailedTests: 0, numPendingTests: 0, numTodoTests: 0, testResults: [] };

describe('the tally of a CI run', () => {
  it('counts what passed, failed and was skipped', () => {
    expect(tally(GREEN, 0)).toEqual(['12 passed, 0 failed\n', 0]);
    expect(tally({ ...GREEN, numFailedTests: 2 }, 1)).toEqual(['12 passed, 2 failed\n', 1]);
    expect(tally({ ...GREEN, numPendingTests: 3 }, 0)).toEqual(['3 skipped\n12 passed, 0 failed\n', 0]);
  });

  it('adds up the tiers, and counts one that never ran', () => {
    expect(tallyOf([GREEN, 0], [GREEN, 0])).toEqual(['24 passed, 0 failed\n', 0]);
    expect(tallyOf([{ ...GREEN, numFailedTests: 2 }, 1], [GREEN, 0])).toEqual(['24 passed, 2 failed\n', 1]);
    expect(tallyOf([GREEN, 0], [undefined, 1])).toEqual([
      `${outside('none.json', 1)}12 passed, 1 failed\n`,
      1,
    ]);
  });

  it('counts a test file that does not load', () => {
    const testResults = [
      { name: 'a.test.ts', status: 'failed', message: 'no such module', assertionResults: [] },
      { status: 'passed', assertionResults: [{}] },
    ];
    expect(tally({ ...GREEN, testResults }, 1)).toEqual([
      '!!! FAILED a.test.ts\nno such module\n12 passed, 1 failed\n',
      1,
    ]);
  });

  it('repeats the failures of an earlier tier', () => {
    const assertionResults = [
      { fullName: 'reads', status: 'passed', failureMessages: [] },
      { fullName: 'writes', status: 'failed', failureMessages: ['expected 1 to be 2'] },
    ];
    const testResults = [{ name: path.resolve('a.test.ts'), status: 'failed', assertionResults }];
    expect(tallyOf([{ ...GREEN, numFailedTests: 1, testResults }, 1], [GREEN, 0])).toEqual([
      '!!! FAILED a.test.ts > writes\nexpected 1 to be 2\n24 passed, 1 failed\n',
      1,
    ]);
  });

  it('counts a failure outside of the tests, and tests that never ran', () => {
    expect(tally(GREEN, 1)).toEqual([`${outside('report-0.json', 1)}12 passed, 1 failed\n`, 1]);
    expect(tally(undefined, 254)).toEqual([`${outside('none.json', 254)}0 passed, 1 failed\n`, 1]);
    expect(tally(undefined, 0)).toEqual([`${outside('none.json', 0)}0 passed, 1 failed\n`, 1]);
    expect(tally({ ...GREEN, numPassedTests: 0 }, 0)).toEqual([
      `${outside('report-0.json', 0)}0 passed, 1 failed\n`,
      1,
    ]);
  });
});

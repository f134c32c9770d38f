/** The last line of a CI run never looks better than the run was, and the nightly tier resumes. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readResults, writeResult } from '../setup/results.mjs';
import { scratchDirectory } from '../setup/scratch.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const GREEN = { passed: 12, skipped: [], failures: [] };

function runScript(script, args, cwd) {
  const argv = [path.join(ROOT, script), ...args];
  const { stdout, status } = spawnSync(process.execPath, argv, { cwd, encoding: 'utf8' });
  return [stdout, status];
}

function tally(results, ...failedSteps) {
  const directory = scratchDirectory('faultline-tally-');
  for (const [i, result] of results.entries()) writeResult(directory, { file: `test/${i}.ts`, ...result });
  return runScript('.ci/tally.mjs', [directory, ...failedSteps]);
}

describe('the tally of a CI run', () => {
  it('sums the files', () => expect(tally([GREEN, GREEN])).toEqual(['24 passed, 0 failed\n', 0]));

  it('repeats a failed test, and does not count its step too', () => {
    const red = { ...GREEN, failures: [{ title: 'a > b', message: 'wrong' }] };
    expect(tally([red, GREEN], 'test')).toEqual([
      '!!! FAILED a > b\nwrong\nfailed steps: test\n24 passed, 1 failed\n',
      1,
    ]);
  });

  it.each([
    ['a failed step', [GREEN], ['lint'], /FAILED lint\n.*12 passed, 1 failed\n$/s],
    ['a run without tests', [], [], /No test ran.\n0 passed, 1 failed\n$/],
    ['a file that did not end', [GREEN, { isPending: true }], [], /test\/1\.ts.*12 passed, 1 failed\n$/s],
    [
      'a test that lacks a program',
      [{ ...GREEN, skipped: ['needs ruby'] }],
      [],
      /programs\.mjs.\n12 passed, 1 failed/,
    ],
  ])('counts %s as a failure', (_, results, failedSteps, output) => {
    expect(tally(results, ...failedSteps)).toEqual([expect.stringMatching(output), 1]);
  });

  it('accepts a skip for what cannot be installed', () => {
    const skipped = ['NOT TESTED, needs the corpus "elle"'];
    expect(tally([{ ...GREEN, skipped }])).toEqual(['1 skipped\n12 passed, 0 failed\n', 0]);
  });
});

it('the nightly tier runs only the files without a result for the commit, and keeps its failures', () => {
  const project = scratchDirectory('faultline-nightly-');
  const logged = (name, body) => `require('node:fs').appendFileSync('ran', '${name}'); ${body}`;
  const files = {
    '.gitignore': '.cache\nnode_modules\nran\n',
    'vitest.config.mjs': `
      import { ResultsReporter } from '${ROOT}/test/setup/results-reporter.ts';
      export default { test: { globals: true, reporters: [new ResultsReporter()] } };`,
    'a.test.js': logged('a', "it('passes', () => {});"),
    'b.test.js': logged('b', "it('fails', () => expect(1).toBe(2));"),
    'c.test.js': logged('c', "throw new Error('does not load');"),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(project, name), text);
  const commit = 'git init -q && git add . && git -c user.name=t -c user.email=t@t.invalid commit -qm first';
  execFileSync('sh', ['-c', commit], { cwd: project });
  const nightly = (...args) => runScript('test/setup/nightly.mjs', args, project);
  const directory = () => nightly('--directory')[0].trim();
  const ending = [expect.stringMatching(/b\.test\.js > fails.*does not load.*\n1 passed, 2 failed\n$/s), 1];

  expect(nightly()).toEqual(ending);
  // An interruption leaves this record.
  writeResult(directory(), { file: 'a.test.js', isPending: true });
  expect(nightly()).toEqual(ending);
  expect([...readFileSync(path.join(project, 'ran'), 'utf8')].sort().join('')).toBe('aabc');

  appendFileSync(path.join(project, 'b.test.js'), '\n');
  expect(readResults(directory())).toEqual([]);
});

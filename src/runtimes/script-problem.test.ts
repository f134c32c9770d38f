import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { pretendInstalled } from '../../test/setup/pretended-host.ts';
import { exitProblem } from './script-problem.ts';

function problemAfter(line: string, files: Record<string, object> = {}, code = 127) {
  const project = mkdtempSync(path.join(tmpdir(), 'script-problem-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  for (const [name, json] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(project, name)), { recursive: true });
    writeFileSync(path.join(project, name), JSON.stringify(json), { mode: 0o755 });
  }
  const lines = ['sh: 1: optional: not found', line, 'npm error code 127'];
  return exitProblem(code, lines, { words: ['npm', 'start'], PATH: '/bin', projects: [project] });
}

it.each([
  'sh: 1: kv: not found',
  'run.sh: 2: exec: kv: not found',
  'run.sh: line 2: kv: command not found',
  '/usr/bin/env: ‘kv’: No such file or directory',
])('"%s" names what to install, but only with status 127', (line) => {
  expect(problemAfter(line)?.toInstall).toBe('kv');
  expect(problemAfter(line, {}, 1)).toBeUndefined();
});

it.each(['source', '[[', './typo', '--port', 'kv\r'])('%j cannot be installed', (name) => {
  expect(problemAfter(`sh: 1: ${name}: not found`)).toBeUndefined();
});

it('a program that exists elsewhere needs another PATH and no installation', () => {
  const expected = { reason: expect.stringMatching(/\/db is not in the script's PATH/) };
  expect(problemAfter('sh: 1: db: not found', { 'node_modules/.bin/db': {} })).toEqual(expected);
  expect(problemAfter('sh: 1: db: not found', { db: {} })).toEqual(expected);
  pretendInstalled('db');
  expect(problemAfter('sh: 1: db: not found')).toEqual(expected);
});

it.each([
  ['watcher', /^the dependencies of /],
  ['locked', /^the dependencies of /],
  ['other', /^other$/],
])('%s in a package without its dependencies', (name, toInstall) => {
  const problem = problemAfter(`sh: 1: ${name}: not found`, {
    'package.json': { dependencies: { '@a/cli': '1' }, devDependencies: { watcher: '1' } },
    'package-lock.json': { packages: { 'node_modules/@a/cli': { bin: { locked: 'cli.js' } } } },
  });
  expect(problem?.toInstall).toMatch(toInstall);
  expect(problem?.reason).toContain('npm install');
});

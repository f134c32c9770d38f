/** `check` of a file runs from a bundle, which must behave as the separate modules do. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isStandalone } from '../../src/cli/standalone.ts';
import { COMMAND, User } from './user.ts';

const STALE = path.join(import.meta.dirname, '../fixtures/histories/csv/history.csv');

/** The URLs of the scripts and modules that a command compiles, whichever loader reads them. */
async function loadedBy(args: readonly string[], exitCode: number): Promise<string[]> {
  const user = new User({
    'observer.cjs': `const session = new (require('node:inspector').Session)();
      session.connect();
      session.post('Debugger.enable');
      session.on('Debugger.scriptParsed', ({ params }) =>
        require('node:fs').appendFileSync('loaded', params.url + '\\n'));`,
  });
  const argv = ['--require', './observer.cjs', COMMAND, ...args];
  expect((await execa(process.execPath, argv, { cwd: user.dir, reject: false })).exitCode).toBe(exitCode);
  return user
    .read('loaded')
    .split('\n')
    .filter((url) => url.startsWith('file:'));
}

describe('the bundle', () => {
  it('gives the same result and report; --debug runs without it', async () => {
    const user = new User();
    const { elapsedMs: _, ...bundled } = await user.runJson(`check ${STALE}`);
    expect(user.read('runs/history.csv.report.html')).toContain('<svg');
    expect(await user.runJson(`check ${STALE} --debug`)).toMatchObject({ ...bundled, exitCode: 1 });
  });

  it('loads no module from outside itself', async () => {
    const files = await loadedBy(['check', STALE, '--no-report'], 1);
    expect(files.filter((url) => !url.includes('/dist/bundle/'))).toEqual([pathToFileURL(COMMAND).href]);
  });

  it('declares constants with const, so that V8 can fold them', () => {
    const code = readFileSync(path.join(COMMAND, '../../bundle/standalone.js'), 'utf8');
    expect(/(\w+) [\w$]+=Buffer\.from\(.#jepsen\.history\.Op/.exec(code)?.[1]).toBe('const');
  });

  it('has no module that finds files relative to its own place', () => {
    const code = readFileSync(path.join(COMMAND, '../../bundle/standalone.js'), 'utf8');
    const relative = [...code.matchAll(/new URL\(.(\.[^`'"]*).,import\.meta\.url/g)].map(([, url]) => url);
    // The catalog's root, which is `dist` from both places.
    expect(relative).toEqual(['..']);
    expect(code).not.toMatch(/import\.meta\.(dir|file)name(?!")/);
  });

  it('holds the libraries of a report', async () => {
    const files = await loadedBy(['check', STALE, '--debug'], 1);
    expect(files.filter((url) => /\/bundle\/(yargs|d3-node)\.js$/.test(url))).toHaveLength(2);
    expect(files.filter((url) => /node_modules\/(yargs|d3)/.test(url))).toEqual([]);
  });

  it('lets `list` describe the targets without loading one', async () => {
    const files = await loadedBy(['list', 'targets'], 0);
    expect(files.filter((url) => /dist\/(targets|workloads|checkers)\//.test(url))).toEqual([]);
  });

  it("is not used where a user's module may be loaded", async () => {
    const run = new User({ 'scenario.json': '{}', 'history.edn': '' }).dir;
    expect(await isStandalone(['check', STALE, '--checker', 'linearizable'])).toBe(true);
    for (const args of [
      [STALE, '--checker', './mine.ts'],
      [STALE, '--module', './mine.ts'],
      [STALE, 'latest'],
      [run],
    ])
      expect(await isStandalone(['check', ...args]), args.join(' ')).toBe(false);
  });
});

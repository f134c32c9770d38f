import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';

const BUILT = new URL('../../../dist/src/deployments/user-files/user-files.js', import.meta.url);
/** Waits until the last program of the pipeline has written, and so has opened its files. */
const PROGRAM = `
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { UserFiles } from ${JSON.stringify(BUILT.href)};
console.log('started');
while (!statSync('console', { throwIfNoEntry: false })?.size) await new Promise((go) => setTimeout(go, 5));
const files = new UserFiles(process.cwd(), [], '');
writeFileSync('result', readdirSync('.').filter((name) => files.isOwnOutput(name)).join());`;

it.skipIf(process.platform !== 'linux').each([
  ['a redirection', 'run >console'],
  ['tee', 'run 2>&1 | tee console'],
  ['a longer pipeline', 'run | cat | cat >>console'],
  ['a reader that also has a database open', 'run | tee console 3<>db'],
  ['tee, while an unrelated process writes a file', 'mkfifo f; cat >>db <f & run 4>f | tee console'],
])('only the file of %s is taken for own output (needs Linux)', (_, command) => {
  const cwd = mkdtempSync(`${tmpdir()}/faultline-output-`);
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(`${cwd}/program.mjs`, PROGRAM);
  execFileSync('sh', ['-c', `run() { "$0" program.mjs; }; ${command}`, process.execPath], { cwd });
  expect(readFileSync(`${cwd}/result`, 'utf8')).toBe('console');
});

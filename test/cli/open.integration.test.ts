/** `open` and `report --open` with a fake opener, which is the only program in the PATH. */
import { chmodSync, existsSync, realpathSync, rmSync, symlinkSync, utimesSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { InProcessUser } from './in-process.ts';

const user = new InProcessUser();
/** A shell would expand this name. */
const RUNS = '$(false);runs';
let report = '';

beforeAll(async () => {
  const { run } = await user.runJson(`test raft -t 1 --rate 20 -s 1 --no-report --runs ${RUNS}`);
  report = path.join(realpathSync(run), 'report.html');
});
afterEach(() => void vi.unstubAllEnvs());

function installOpener(script: string): void {
  for (const name of ['bin/open', 'bin/xdg-open']) {
    user.write(name, `#!/bin/sh\n${script}\n`);
    chmodSync(path.join(user.dir, name), 0o755);
  }
  vi.stubEnv('PATH', path.join(user.dir, 'bin'));
}

it.each(['open', 'report latest --open'])('%s renders the report, and passes its path', async (words) => {
  for (const file of [report, path.join(user.dir, 'opened')]) rmSync(file, { force: true });
  installOpener('echo "$#:$1" > opened');
  expect(await user.runJson(`${words} --runs ${RUNS}`)).toMatchObject({ exitCode: 0, report, opened: true });
  await expect.poll(() => user.read('opened')).toBe(`1:${report}\n`);
  expect(existsSync(report)).toBe(true);
});

it('opens the page of a suite, by its directory or its path', async () => {
  user.write(
    's.yaml',
    'tests: [{ targets: raft, workloads: register, nemeses: none, time-limit: 1, seeds: 1 }]',
  );
  await user.run('suite s.yaml --out night -j 1');
  installOpener('exit 0');
  for (const name of ['night', 'night/index.html'])
    expect(await user.runJson(`open ${name}`)).toMatchObject({
      page: expect.stringMatching(/night.index\.html$/),
    });
  expect((await user.runJson(`open --runs ${RUNS}`)).page).toMatch(/night.index\.html$/);
  // Without an argument, a later run takes the place of the suite.
  utimesSync(path.join(user.dir, 'night/index.html'), 1, 1);
  expect(await user.runJson(`open --runs ${RUNS}`)).toMatchObject({ report });
});

it('prints the path and the reason if the opener fails', async () => {
  installOpener('exit 3');
  // The wait for a failure must not end first on a busy machine.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal);
  const { stdout, stderr } = await user.run(`open --runs ${RUNS}`).finally(() => timeout.mockRestore());
  expect([stdout, stderr]).toEqual([
    expect.stringContaining('report.html'),
    expect.stringContaining('open ended with exit code 3'),
  ]);
});

it('does not open a link that leaves the run', async () => {
  installOpener('exit 0');
  rmSync(report, { force: true });
  symlinkSync(path.join(user.dir, 'bin/open'), report);
  const { error } = await user.runJson(`open --runs ${RUNS}`).finally(() => rmSync(report));
  expect(error?.code).toBe('unsafe-path');
});

it('prints the path and the reason if there is no opener', async () => {
  vi.stubEnv('PATH', path.join(user.dir, 'nothing'));
  const { exitCode, stdout, stderr } = await user.run(`open --runs ${RUNS}`);
  expect(stderr).toContain('open is not installed; open the report in a browser');
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('report.html')]);
});

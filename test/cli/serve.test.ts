/** `faultline serve`: serves until it is stopped, or exports a static site. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

const user = new InProcessUser();

beforeAll(async () => {
  await user.run('test raft -t 2 -s 1 --no-report');
});

describe('serve', () => {
  it('serves until Ctrl-C, which is not an error', async () => {
    const serving = user.start('serve --listen 0 --json');
    const [said] = (await once(serving.stderr, 'data')) as [Buffer];
    const url = /http:\S+\//.exec(said.toString())![0];
    const page = await (await fetch(`${url}index.json`)).json();
    expect(page).toMatchObject({ page: 'runs', selection: { total: 1 } });
    serving.kill('SIGINT');
    const { exitCode, stdout } = await serving;
    expect({ exitCode, ...JSON.parse(stdout) }).toEqual({
      exitCode: 0,
      version: 1,
      command: 'serve',
      url,
      runs: 1,
    });
  });

  it('--export writes a site with all files of the runs', async () => {
    const { site, runs, exitCode } = await user.runJson('serve --export site');
    expect({ site, runs, exitCode }).toEqual({
      site: path.join(user.dir, 'site', 'index.html'),
      runs: 1,
      exitCode: 0,
    });
    const [name] = user.runs();
    for (const file of ['index.html', 'index.json', 'history.jsonl']) {
      expect(existsSync(path.join(user.dir, 'site', 'runs', name!, file)), file).toBe(true);
    }
  });

  it('rejects invalid options', async () => {
    expect((await user.run('serve --listen here')).stderr).toMatch(/--listen takes a port such as/);
    expect((await user.run('serve --export site --runs nowhere')).stderr).toMatch(
      /there are no runs in nowhere/,
    );
  });
});

/** `faultline serve` as a process that listens until it is stopped. */
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

it('it serves until Ctrl-C, which is not an error', async () => {
  const user = new InProcessUser();
  await user.run('test raft -t 1 -r 20 -s 1 --no-report');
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

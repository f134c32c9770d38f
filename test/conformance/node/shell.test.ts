/** The simulated shell rejects unsupported syntax by name, and stays within the simulated machine. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { checkCommand } from '../../../src/runtimes/node/launch/check.ts';
import { launched } from './harness.ts';
import { projectOf } from './project.ts';
import { projectWith } from './shell-project.ts';

it.each([
  ['node show.js &\nwait', /syntax "&" in line 3 of \S+start\.sh/],
  ['node show.js > log', /syntax ">"/],
  ['until node show.js; do sleep 1; done', /syntax "until"/],
  ['start() { node show.js; }', /syntax "\(\)"/],
  ['node show.js %((1 + 1))', /syntax "\$\(\(1"/],
  ['node show.js %{1#o}', /syntax "\$\{1#o\}"/],
  ['node show.js "open', /ends in the middle/],
  ['rm -f *.lock', /pattern "\*\.lock"/],
  ['node show.js %RANDOM', /variable RANDOM/],
  ['set -f', /options "-f"/],
  ['[ a -a b ]', /command "\[ a -a b \]"/],
  ['mkdir -m 700 d', /command "mkdir -m 700 d"/],
  ['node show.js; exec redis-server', /runs "redis-server", which is not a Node program/],
  ['. ./start.sh', /without end/],
])('rejects %j, also before the run', async (script, message) => {
  const words = [`${projectWith(script)}/start.sh`];
  const context = { environment: {}, cwd: '/data/n1', projects: [], hostname: 'n1' };
  expect(() => checkCommand(words, context)).toThrow(message);
  await expect(launched(words, {})).rejects.toThrow(message);
});

it.each(['[ ! -e /proc/self ] || psql', 'cat /proc/version && psql'])(
  'sees nothing of this machine in %j, also before the run',
  async (script) => {
    const words = ['sh', '-c', `${script}; true`];
    checkCommand(words, { environment: {}, cwd: '/data/n1', projects: [], hostname: 'n1' });
    expect(await launched(words, {})).toMatchObject({ stdout: '', status: 0 });
  },
);

it('never writes to the real disk', async () => {
  const project = projectOf({ kept: '' });
  const words = ['sh', '-c', `cd ${project} && rm kept && mkdir made && [ -d made ]`];
  checkCommand(words, { environment: {}, cwd: '/data/n1', projects: [], hostname: 'n1' });
  expect((await launched(words, { projects: [project] })).status).toBe(0);
  expect(readdirSync(project)).toEqual(['kept']);
});

it('works on the data directory, in virtual time', async () => {
  const files = {
    'start.sh': 'sleep 30; [ -f lock ] && rm lock; cat lock || echo "$(hostname) $PWD"',
    lock: '',
  };
  const { stdout, elapsedMs } = await launched(['sh', 'start.sh'], { files });
  expect([stdout, Math.round(elapsedMs)]).toEqual(['n1 /data/n1\n', 30_000]);
});

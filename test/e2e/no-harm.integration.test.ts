/** Runs and installations beside the user's own servers, files and packages. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { installOn } from '../../src/deployments/linux/server/install.ts';
import netns from '../../src/deployments/netns.ts';
import { User } from '../cli/user.ts';
import { FREE_PORT, project } from './port-project.ts';

const noRoot = (await netns.available()).reason;
if (noRoot !== undefined) it.skip(`no harm: NOT TESTED, ${noRoot}`, () => {});

describe("the user's own server", () => {
  it.each(['first', 'second'])('on the %s port of a local node gets no request', async (position) => {
    let requests = 0;
    const own = createServer((_, response) => response.end(String(++requests)));
    onTestFinished(() => void own.close());
    await once(own.listen(0, '0.0.0.0'), 'listening');
    const { port } = own.address();
    const user = project(position === 'first' ? [port, FREE_PORT] : [FREE_PORT, port], { clientPort: port });
    const { exitCode, stderr } = await user.run('test ./t.mjs --on local -t 1 --no-report');
    expect(requests).toBe(0);
    expect(stderr).toContain(`port ${port} of node n1 is already in use`);
    expect(exitCode).toBe(254);
  });

  it.each([
    [1, false],
    [2, true],
  ])(
    'on 127.0.0.1 rejects a local run only if replicas use its port: %i nodes',
    async (nodes, isRejected) => {
      const own = createServer((_, response) => response.end());
      onTestFinished(() => void own.close());
      await once(own.listen(0, '127.0.0.1'), 'listening');
      const { port } = own.address();
      const { exitCode, stderr } = await project([port]).run(
        `test ./t.mjs --on local --nodes ${nodes} -t 0.2 --no-report`,
      );
      expect(stderr.includes(`listens on 127.0.0.1:${port}`), stderr).toBe(isRejected);
      expect(exitCode === 254).toBe(isRejected);
    },
  );
});

it.for([
  ['local', '../../../../settings.json'],
  ['netns', 'conf/../../../../../../settings.json'],
])("on %s, a node's files cannot name %s", async ([on, name], { skip }) => {
  skip(on === 'netns' && noRoot !== undefined, `NOT TESTED, ${noRoot}`);
  const user = project([FREE_PORT], { files: { [name]: 'theirs' } });
  const { exitCode, stderr } = await user.run(`test ./t.mjs --on ${on} -t 1 --no-report`);
  expect(user.read('settings.json')).toBe('mine');
  expect(stderr).toContain('must stay inside the data directory');
  expect(exitCode).toBe(254);
});

describe.skipIf(noRoot !== undefined)('an installation', () => {
  const entry = (name, version, rest) =>
    `Package: ${name}\nVersion: ${version}\nArchitecture: all\n${rest}\n\n`;

  /** What the real apt-get would do on a machine that has `own-db` 1, and a repository of these packages. */
  async function planOf(packages) {
    const { dir } = new User({
      status: entry('own-db', 1, 'Status: install ok installed'),
      Packages:
        entry('own-db', 2, 'Filename: a.deb\nSize: 1') +
        entry('own-db-tools', 1, 'Filename: b.deb\nSize: 1') +
        entry('rival-db', 1, 'Conflicts: own-db\nFilename: c.deb\nSize: 1'),
    });
    for (const name of ['bin', 'etc', 'lists/partial', 'cache'])
      mkdirSync(path.join(dir, name), { recursive: true });
    writeFileSync(path.join(dir, 'etc/sources.list'), `deb [trusted=yes] file:${dir} ./\n`);
    const directories = { Etc: 'etc', 'State::lists': 'lists', 'State::status': 'status', Cache: 'cache' };
    const config = Object.entries(directories).map(([key, name]) => `Dir::${key} "${dir}/${name}";\n`);
    writeFileSync(path.join(dir, 'apt.conf'), `${config.join('')}APT::Sandbox::User root;\n`);
    const apt = `[ "$1" = install ] && set -- --simulate "$@"\nAPT_CONFIG=${dir}/apt.conf exec /usr/bin/apt-get "$@"`;
    writeFileSync(path.join(dir, 'bin/apt-get'), `#!/bin/sh\n${apt}\n`, { mode: 0o755 });
    const sandbox = `set -e; mount -n -t tmpfs tmpfs /run; mount -n -t tmpfs tmpfs /usr/sbin
      PATH=$0/bin:/usr/bin:/bin exec "$@"`;
    let output = '';
    const run = async (text, args) => {
      const argv = ['--mount', 'sh', '-c', sandbox, dir, 'sh', '-c', text, 'sh', ...args];
      const { stdout, stderr } = await execa('unshare', argv, { reject: false });
      output += `${stdout}\n${stderr}\n`;
      return stdout;
    };
    const target = {
      kind: 'server',
      name: 'db',
      command: () => {},
      install: { programs: ['no-such-server'], packages },
    };
    await expect(installOn({ run }, 'the sandbox', { target })).rejects.toThrow('no-such-server');
    return output;
  }

  it("does not remove the user's server because of a conflict", async () => {
    const plan = await planOf(['rival-db']);
    expect(plan).not.toMatch(/^Remv/m);
    expect(plan).toContain('remove is disabled');
  });

  it('does not upgrade it', async () => {
    expect((await planOf(['own-db', 'own-db-tools'])).match(/^Inst \S+/gm)).toEqual(['Inst own-db-tools']);
  });
});

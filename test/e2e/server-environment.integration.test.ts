/** Installing an external server must not change what the machine starts. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { installOn, type Shell } from '../../src/deployments/linux/server/install.ts';
import netns from '../../src/deployments/netns.ts';
import postgres from '../../targets/external/postgres/index.ts';

const dir = mkdtempSync(path.join(tmpdir(), 'faultline-environment-'));
afterAll(() => rmSync(dir, { recursive: true }));

const { available, reason } = await netns.available();
if (!available) it.skip(`the environment of servers: NOT TESTED, ${reason}`, () => {});

describe.runIf(available)('as root', () => {
  it('an installation finds any PostgreSQL version, and enables no service at boot', async () => {
    const at = (name: string) => path.join(dir, name);
    for (const name of ['bin', 'lib', 'etc/rc2.d', 'etc/systemd/system/multi-user.target.wants'])
      mkdirSync(at(name), { recursive: true });
    const script = (name: string, text: string) =>
      writeFileSync(at(`bin/${name}`), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    script(
      'apt-get',
      `[ "$1" = install ] || exit 0
      install -D /bin/true /usr/lib/postgresql/99/bin/postgres
      ln -s /dev/null /etc/systemd/system/multi-user.target.wants/postgresql.service
      ln -s /dev/null /etc/rc2.d/S01postgresql`,
    );
    script('update-rc.d', '[ "$2" = disable ] && mv "/etc/rc2.d/S01$1" "/etc/rc2.d/K01$1"');
    await execa('ln', ['-s', '/dev/null', at('etc/systemd/system/multi-user.target.wants/ssh.service')]);
    await execa('ln', ['-s', '/dev/null', at('etc/rc2.d/S01ssh')]);

    // A private mount namespace in which everything that the installation writes to is a temporary directory.
    const sandbox = `set -e; mount -n --bind "$0/etc" /etc
      mount -n -t tmpfs tmpfs /run; mount -n -t tmpfs tmpfs /usr/sbin
      mount -n --bind "$0/lib" /usr/lib/postgresql; PATH=$0/bin:/usr/bin:/bin exec "$@"`;
    const shell: Shell = {
      run: async (text, args) =>
        (await execa('unshare', ['--mount', 'sh', '-c', sandbox, dir, 'sh', '-c', text, 'sh', ...args]))
          .stdout,
    };
    await installOn(shell, 'the sandbox', { target: { ...postgres, kind: 'server' } });
    expect(readdirSync(at('lib'))).toEqual(['99']);
    expect(readdirSync(at('etc/systemd/system/multi-user.target.wants'))).toEqual(['ssh.service']);
    expect(readdirSync(at('etc/rc2.d'))).toEqual(['K01postgresql', 'S01ssh']);
  });
});

/**
 * Installs a third-party server in containers and on hosts, from a directory, an archive, packages or an
 * image.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import { installHere } from '../../src/deployments/linux/server/install.ts';
import type { Installation } from '../../src/target/server-target.ts';
import etcd from '../../targets/external/etcd/index.ts';
import { faultline } from '../contract/faultline.ts';
import { SshHosts, whyNoHosts } from '../deployments/ssh-hosts.ts';
import { EXHAUSTIVE } from '../tiers.ts';

const EXAMPLE = fileURLToPath(new URL('../fixtures/http-kv', import.meta.url));
/** These tests build images. */
const TIMEOUT = { timeout: 600_000 };

const scratch = mkdtempSync(path.join(tmpdir(), 'faultline-installed-'));
const archive = path.join(scratch, 'server.tar.gz');
execFileSync('tar', ['-czf', archive, '-C', EXAMPLE, 'server.mjs']);
cpSync(path.join(EXAMPLE, 'my-server.ts'), path.join(scratch, 'my-server.ts'));
afterAll(() => rmSync(scratch, { recursive: true }));

const noEngine = (await docker.available()).reason;
const noHosts = await whyNoHosts();
for (const reason of [noEngine, noHosts])
  if (reason !== undefined) console.log(`servers elsewhere: NOT TESTED (${reason})`);

/** The guide's example, with a different installation method. */
function example(install: Installation): string {
  const file = path.join(scratch, 'target.ts');
  writeFileSync(
    file,
    `import own from './my-server.ts';\nexport default { ...own, install: ${JSON.stringify(install)} };`,
  );
  return file;
}

async function outputOf(target: string, words: string): Promise<string> {
  const { stdout, stderr } = await faultline([
    'test',
    target,
    ...`${words} --rate 100 --time-limit 4 --seed 1 --no-report`.split(' '),
  ]);
  return stdout + stderr;
}

describe('on this machine', () => {
  it.each([
    [{ from: archive }, /^VALID/],
    [
      { from: path.join(scratch, 'my-server.ts') },
      /install.from of my-server must name a directory or a tar archive/,
    ],
    [{ programs: ['no-such-server'] }, /no-such-server must be installed on this machine/],
  ])('installation %#', async (install, outcome) => {
    expect(await outputOf(example(install), '--on local')).toMatch(outcome);
  });
});

describe.skipIf(noEngine !== undefined)('in containers', () => {
  it('a server runs from an archive, in the image that it names', TIMEOUT, async () => {
    expect(await outputOf(example({ from: archive, image: 'node:20-bookworm-slim' }), '--on docker')).toMatch(
      /^VALID/,
    );
  });

  // Builds an image with apt.
  if (EXHAUSTIVE) {
    it('Redis comes from its package, and can write to the files that it was given', TIMEOUT, async () => {
      expect(await outputOf('redis-sentinel', '--on docker')).toMatch(/^VALID/);
    });
  }
});

describe.skipIf(noHosts !== undefined)('on hosts', () => {
  it('a directory is uploaded once, etcd is partitioned, and nothing is left behind', TIMEOUT, async () => {
    const there = await SshHosts.start(['n1', 'n2', 'n3']);
    try {
      const { names, privateKey, knownHosts } = there.hosts;
      const on = `--on ssh --ssh-private-key ${privateKey} --known-hosts ${knownHosts} --nodes`;
      for (let i = 0; i < 2; i++)
        expect(await outputOf(example({ from: EXAMPLE }), `${on} ${names[0]}`)).toMatch(/^VALID/);
      expect(there.installed(names[0]!).filter((name) => name.startsWith('server-'))).toHaveLength(1);
      const config = '--nemesis partition --nemesis-interval 1';
      // The hosts share this machine's programs, and reach nothing beyond it.
      await installHere({ target: { ...etcd, kind: 'server' } });
      expect(await outputOf('etcd', `${on} ${names.join(',')} ${config}`)).toMatch(/^VALID/);
      expect(there.leftovers()).toEqual([]);
    } finally {
      await there.close();
    }
  });
});

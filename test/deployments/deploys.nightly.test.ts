/** Deploys in containers and over SSH, and a rolling upgrade of the bundled systems from a release. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import docker from '../../src/deployments/docker.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { titled } from '../titled.ts';
import { installationTest, scheduled, shutdownTests } from './shutdown.ts';
import { SshHosts, whyNoHosts } from './ssh-hosts.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const RELEASE = '3f510be7';
const TIMEOUT_MS = 900_000;

const noEngine = (await docker.available()).reason;
const noHosts = await whyNoHosts();
const noRelease = await execa('git', ['cat-file', '-e', RELEASE], { cwd: ROOT }).then(
  () => undefined,
  () => `this checkout lacks the commit ${RELEASE}`,
);

describe.skipIf(noEngine)(titled('docker', noEngine), () => {
  shutdownTests('docker', ['close', 'keep-alive']);
  installationTest('docker');
});

describe.skipIf(noHosts)(titled('ssh', noHosts), () => {
  let hosts: SshHosts;
  beforeAll(async () => {
    hosts = await SshHosts.start(['n1', 'n2']);
    return () => hosts.close();
  }, TIMEOUT_MS);
  shutdownTests('ssh', ['close', 'keep-alive'], () => ({ hosts: hosts.hosts }));
  installationTest('ssh', () => ({ hosts: hosts.hosts }));
});

describe.skipIf(noEngine ?? noRelease)(titled(`from release ${RELEASE}`, noEngine ?? noRelease), () => {
  let installation: string;
  beforeAll(async () => {
    installation = mkdtempSync(path.join(tmpdir(), 'faultline-release-'));
    await execa('git', ['archive', RELEASE], { cwd: ROOT, encoding: 'buffer', buffer: false }).pipe('tar', [
      '-x',
      '-C',
      installation,
    ]);
    // It also builds.
    await execa('npm', ['ci', '--no-audit', '--no-fund'], { cwd: installation });
  }, TIMEOUT_MS);
  afterAll(() => rmSync(installation, { recursive: true, force: true }));

  it.each(['raft', 'kv', 'log'])(
    '%s is upgraded, rolled back and upgraded again under load',
    { timeout: TIMEOUT_MS },
    async (target) => {
      const catalog = new Catalog();
      const passes = ['upgrade', 'rollback', 'upgrade'];
      const schedule = scheduled(...passes.map((fault, i) => ({ fault, atS: 3 + 15 * i, forS: 15 })));
      const input = { target, on: 'docker', seed: 1, rate: 200, concurrency: '3n', timeLimitS: 48, schedule };
      const scenario = await resolveScenario({ ...input, nemesisOptions: { installation } }, catalog);
      const { valid, reasons, faults, counts } = await run({ scenario, catalog });
      expect(faults.flatMap(({ evidence }) => evidence.failed ?? [])).toEqual([]);
      expect(valid, reasons.join()).toBe(true);
      expect(counts.ok).toBeGreaterThan(200);
      expect(faults.flatMap(({ evidence }) => Object.values(evidence.version))).toEqual(
        passes.flatMap((f) =>
          Array(scenario.nodes).fill(f === 'upgrade' ? 'previous to current' : 'current to previous'),
        ),
      );
    },
  );
});

/**
 * The published anomalies of third-party servers are reproduced, and their controls are valid. Each is an
 * option file in `targets/external/NAME/findings` or `controls`.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import netns from '../../src/deployments/netns.ts';
import type { Installation } from '../../src/index.ts';
import { missingPrograms } from '../../src/runtimes/host-programs.ts';
import { faultline } from '../contract/faultline.ts';
import { isInstalled } from '../installed.ts';
import { EXHAUSTIVE } from '../tiers.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const RUN_MS_MAX = 240_000;

const catalog = new Catalog();
const workloads = new Set(catalog.names('workload'));
const servers = await catalog.all('server');
const inNamespaces = await netns.available();

/** A server's option files, each with its expected exit code. */
function filesOf(server: string): (readonly [file: string, exitCode: number])[] {
  const directories = { findings: 1, controls: 0 };
  return Object.entries(directories).flatMap(([directory, exitCode]) => {
    const own = path.join('targets/external', server, directory);
    const names = existsSync(path.join(ROOT, own)) ? readdirSync(path.join(ROOT, own)) : [];
    return names.map((name) => [path.join(own, name), exitCode] as const);
  });
}

/** Why this file cannot run here, if it cannot. */
function obstacleOf(file: string): string | undefined {
  const needsNamespaces = readFileSync(path.join(ROOT, file), 'utf8').includes('on: netns');
  return needsNamespaces && !inNamespaces.available ? inNamespaces.reason : undefined;
}

/** Why the server cannot run here: it is missing and cannot be installed. */
function reasonAgainst({ programs = [], packages = [] }: Installation): string | undefined {
  const missing = programs.filter((program) => !isInstalled(program));
  const canInstall =
    packages.length > 0 && process.getuid?.() === 0 && missingPrograms(['apt-get']).length === 0;
  return missing.length === 0 || canInstall ? undefined : `${missing.join(' and ')} cannot be installed here`;
}

describe.each(servers.map((server) => [server.name, server] as const))('server %s', (name, server) => {
  const files = filesOf(name);

  it('has a description, and supports only workloads that exist', () => {
    expect(server.summary).toMatch(/\w+ \w+/);
    expect(existsSync(path.join(ROOT, 'targets/external', name, 'README.md'))).toBe(true);
    for (const workload of Object.keys(server.clients)) expect(workloads).toContain(workload);
  });

  it('has findings and controls, all listed on the findings page', () => {
    const page = readFileSync(path.join(ROOT, 'docs/findings.md'), 'utf8');
    expect(new Set(files.map(([, exitCode]) => exitCode))).toEqual(new Set([0, 1]));
    for (const [file] of files) expect(page).toContain(path.basename(file));
  });

  // Only `test:all` and `test:findings` run the option files.
  if (!EXHAUSTIVE) return;

  const reason = reasonAgainst(server.install ?? {});
  if (reason !== undefined) {
    console.log(`the findings of ${name}: NOT TESTED (${reason})`);
    it.skip(`findings: NOT TESTED, ${reason}`, () => {});
    return;
  }

  for (const [file] of files.filter(([each]) => obstacleOf(each) !== undefined)) {
    console.log(`${file}: NOT TESTED (${obstacleOf(file)})`);
    it.skip(`${file}: NOT TESTED, ${obstacleOf(file)}`, () => {});
  }

  const possible = files.filter(([file]) => obstacleOf(file) === undefined);
  it.each(possible)('%s ends with %i', { timeout: RUN_MS_MAX }, async (file, exitCode) => {
    const answer = await faultline(['test', '--config', file, '--seed', '1', '--no-report']);
    expect(answer.exitCode, `${answer.stdout}${answer.stderr}`).toBe(exitCode);
  });
});

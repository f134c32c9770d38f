/**
 * Installs those programs of a tier (test/programs.mjs) that this machine lacks.
 *
 * Usage: node install.mjs TIER
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { requirementsOf } from '../test/programs.mjs';
import { condaPrefix, isDebian, privateDirectory, systemFiles } from './packages.mjs';

/** This script keeps packages from starting their services. */
const SERVICE_POLICY = '/usr/sbin/policy-rc.d';

function isMissing(requirement) {
  const directory = privateDirectory(requirement);
  return requirement.programs.some((program) =>
    directory ? !existsSync(path.join(directory, program)) : systemFiles(program).length === 0,
  );
}

function run(program, ...args) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const { status, error } = spawnSync(program, args, { env, stdio: ['ignore', 'ignore', 'inherit'] });
  if (error?.code === 'ENOENT')
    throw new Error(`install ${program}: the tests' programs are installed with it`);
  if (status !== 0) throw new Error(`"${program} ${args.join(' ')}" failed`);
}

function installFromDebian(packages) {
  const hasPolicy = existsSync(SERVICE_POLICY);
  if (!hasPolicy) writeFileSync(SERVICE_POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    run('apt-get', 'update');
    run('apt-get', 'install', '--yes', '--no-install-recommends', ...packages);
  } finally {
    if (!hasPolicy) rmSync(SERVICE_POLICY);
  }
}

function install(requirements) {
  for (const { conda } of requirements.filter((each) => each.conda)) {
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    run('micromamba', 'create', '--yes', '--quiet', '--prefix', condaPrefix(conda), ...channel, conda);
  }
  const packages = requirements.flatMap(({ debian = [] }) => debian);
  if (packages.length > 0) installFromDebian(packages);
  for (const each of requirements.filter(({ unstable }) => unstable))
    run(path.join(import.meta.dirname, 'unpack-unstable'), privateDirectory(each), ...each.unstable);
  const lacking = requirements.filter(isMissing).flatMap(({ programs }) => programs);
  if (lacking.length > 0)
    throw new Error(
      `install ${lacking.join(', ')}: the packages in test/programs.mjs did not provide them all`,
    );
}

try {
  const installable = requirementsOf(process.argv[2]).filter(({ unstable }) => !unstable || isDebian());
  install(installable.filter(isMissing));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

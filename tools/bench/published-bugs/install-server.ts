/** Installs the release of a server in `.cache`, without root and without changing the machine's packages. */
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { PROJECT } from '../../paths.ts';
import { type Release, SERVER_CASES, type ServerCase, type Version } from './case.ts';

const CACHE = path.join(PROJECT, '.cache/published-bugs');
const MICROMAMBA = 'create --yes --skip-run-link-scripts --override-channels --channel conda-forge';

/** Where and how a command runs one version of a case. */
export interface Installation {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** The options of faultline that every command of this version gets. */
  readonly args: readonly string[];
}

/** Debian's revision changes with each update, so a case pins only the upstream version. */
async function unpackDebianPackages({ packages, version }: Release, cwd: string): Promise<void> {
  await execa('apt-get', ['download', ...packages], { cwd });
  for (const archive of readdirSync(cwd)) {
    const { stdout: offered } = await execa('dpkg-deb', ['--field', archive, 'Version'], { cwd });
    if (!offered.replace(/^\d+:/, '').startsWith(`${version}-`))
      throw new Error(`a case needs version ${version}, but this release of Debian offers ${archive}`);
    await execa('dpkg-deb', ['--extract', archive, 'prefix'], { cwd });
  }
}

/** The directories that hold the programs of a release. Cases with the same release share them. */
async function programDirectories(release: Release): Promise<string[]> {
  const { registry, packages, version } = release;
  const cwd = path.join(CACHE, 'servers', [registry, ...packages, version].join('-'));
  const stamp = path.join(cwd, 'installed');
  if (!existsSync(stamp)) {
    rmSync(cwd, { recursive: true, force: true });
    mkdirSync(cwd, { recursive: true });
    const pins = packages.map((name) => `${name}==${version}`);
    if (registry === 'debian') await unpackDebianPackages(release, cwd);
    else await execa('micromamba', [...MICROMAMBA.split(' '), '--prefix', './prefix', ...pins], { cwd });
    writeFileSync(stamp, '');
  }
  const directories = registry === 'debian' ? ['usr/bin', 'usr/sbin'] : ['bin'];
  return directories.map((directory) => path.join(cwd, 'prefix', directory));
}

/** The release of a version, and the options that it needs. A safe setting runs the affected release. */
export function versionSetUp(bug: ServerCase, version: Version): { release: Release; args: string[] } {
  const chosen = bug[version];
  if (chosen === undefined) throw new Error(`${bug.name} has no fixed version and no safe setting`);
  if (!('set' in chosen)) return { release: chosen, args: [] };
  const args = Object.entries(chosen.set).flatMap((setting) => ['--set', setting.join('=')]);
  return { release: bug.affected, args };
}

/** A reproduce command already has `--nodes`, and a second one would make a list of hosts. */
export function withClusterSize({ nodes }: ServerCase, args: readonly string[]): readonly string[] {
  return nodes === undefined || args.includes('--nodes') ? args : [...args, '--nodes', String(nodes)];
}

/** The directory has the server's target as `target.yaml`, with the files beside it and those of the case. */
export async function installedServer(bug: ServerCase, version: Version): Promise<Installation> {
  const { release, args } = versionSetUp(bug, version);
  const programs = await programDirectories(release);
  const cwd = path.join(CACHE, version, bug.name);
  const target = path.join(PROJECT, bug.target);
  cpSync(path.dirname(target), cwd, { recursive: true });
  cpSync(target, path.join(cwd, 'target.yaml'));
  cpSync(path.join(SERVER_CASES, bug.name), cwd, { recursive: true });
  return { cwd, env: { PATH: [...programs, process.env.PATH].join(path.delimiter) }, args };
}

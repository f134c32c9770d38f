/** Installs a version of a case in `.cache`, apart from the project's dependencies and without any script. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { PROJECT } from '../../paths.ts';
import { CASES, type Case, type Version } from './case.ts';

const NPM = 'npm install --ignore-scripts --omit=optional --legacy-peer-deps --no-audit --no-fund';
const MICROMAMBA =
  'micromamba create --yes --skip-run-link-scripts --no-deps --override-channels --channel conda-forge';

function installCommand(bug: Case, version: Version): string[] {
  const packages = Object.entries({ ...bug.dependencies, [bug.package]: bug[version] });
  return bug.registry === 'npm'
    ? [...NPM.split(' '), '--before', bug.publishedBefore, ...packages.map((pin) => pin.join('@'))]
    : [...MICROMAMBA.split(' '), '--prefix', './conda', ...packages.map((pin) => pin.join('=='))];
}

/** Returns a directory with the files of the case and the packages of this version. */
export async function installedDirectory(bug: Case, version: Version): Promise<string> {
  const directory = path.join(PROJECT, '.cache/published-bugs', version, bug.name);
  const command = installCommand(bug, version);
  const stamp = path.join(directory, 'installed-with.txt');
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== command.join(' ')) {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    // Without a manifest here, npm would install into the enclosing project.
    writeFileSync(path.join(directory, 'package.json'), '{ "private": true }\n');
    await execa(command[0]!, command.slice(1), { cwd: directory });
    writeFileSync(stamp, command.join(' '));
  }
  cpSync(path.join(CASES, bug.name), directory, { recursive: true });
  cpSync(path.join(CASES, 'serve.mjs'), path.join(directory, '../serve.mjs'));
  return directory;
}

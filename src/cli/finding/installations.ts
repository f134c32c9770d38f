/**
 * Tells installed files from the user's own, and finds the packages that own them. Versions come from the
 * records of package managers, because running a program to ask for its version could have effects.
 */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { execaSync } from 'execa';
import { cacheDirectory } from '../../cache-directory.ts';
import type { FileDigest, HostLookup, NativeInput } from '../../core/fingerprint.ts';
import { ROOT } from '../../deployments/linux/package-root.ts';
import { fingerprintField } from '../../engine/fingerprint.ts';
import { findInPath } from '../../runtimes/host-programs.ts';
import { manifestFields } from '../../runtimes/package-manifest.ts';
import { isWithin, readText } from '../../store/contained-file.ts';
import { ancestors } from '../../store/scenario-modules.ts';
import type { Installation } from '../../target/server-target.ts';
import type { Version } from '../../views/finding.ts';

const SYSTEM_FILE = /^\/(usr|s?bin|lib\w*|etc|proc|sys|dev)\//;
const PACKAGE_DIRECTORY = /^.*?\/(node_modules|(site|dist)-packages)(?=\/)/;
const NPM_PACKAGE = /^.*\/node_modules\/(@[^/]+\/)?[^/]+/;
const ENVIRONMENT_MARKS = ['conda-meta', 'pyvenv.cfg'];
const LIBRARY = /\.(so(\.[\d.]+)?|node)$/;

export function isSystemFile(file: string): boolean {
  return SYSTEM_FILE.test(file);
}

/** The directory that a package manager or faultline has filled, if the file is in one. */
export function installationRoot(file: string, project: string): string | undefined {
  const own = [path.join(ROOT, 'dist'), path.dirname(cacheDirectory('prepared'))];
  const environment = ancestors(file).find((dir) =>
    ENVIRONMENT_MARKS.some((name) => existsSync(path.join(dir, name))),
  );
  return [environment, PACKAGE_DIRECTORY.exec(file)?.[0], own.find((dir) => isWithin(dir, file))].find(
    (dir) => dir !== undefined && !isWithin(dir, project),
  );
}

/** The versions of what a run has read and executed. */
export function usedVersions(
  read: readonly string[],
  native: readonly NativeInput[],
  images: readonly string[],
  declared: Installation,
  lookups: readonly HostLookup[] = [],
): Version[] {
  const files = fingerprintField(native.filter((each) => typeof each === 'string')).fingerprint?.files ?? [];
  const programs = files.filter((each) => !LIBRARY.test(each.path));
  // A program's name may be a link from another package, as `redis-server` is.
  const links = [
    ...(declared.programs ?? [])
      .flatMap((names) => names.split('|'))
      .flatMap((name) => findInPath(name) ?? []),
    ...linksTo(programs, lookups),
  ];
  const owners = debianOwners([...programs.map((each) => each.path), ...links]);
  const versions = [
    ...images.map((image): Version => {
      const [, name, version = 'latest'] = /^(.*?)(?:[:@]([^/]*))?$/s.exec(image)!;
      return { name: name!, version, source: 'image' };
    }),
    ...debianPackages([...new Set([...(declared.packages ?? []), ...owners.values()])]),
    ...programs
      .filter((each) => !owners.has(each.path))
      .map(
        ({ path: file, sha256 }): Version =>
          condaPackage(file) ?? {
            name: path.basename(file),
            version: `SHA-256 ${sha256}`,
            source: 'program',
          },
      ),
    ...withoutOwnCopies(matches(read, NPM_PACKAGE))
      .flatMap((dir) => recordedPackage(manifestFields(path.join(dir, 'package.json')), 'npm'))
      // faultline comes from its tarball. In the registry, its name could be anyone's package.
      .filter(({ name }) => name !== 'faultline'),
    ...matches(read, /^.*\/(site|dist)-packages(?=\/)/).flatMap((dir) => pythonPackages(dir, read)),
    ...matches(read, /(?<=\/gems\/)[^/]+-\d[^/]*(?=\/lib\/)/).map((name) => namedPackage(name, 'gem')),
  ];
  return [...new Map(versions.map((each) => [JSON.stringify(each), each])).values()];
}

/** The names of the packages that each loaded npm package declares that it uses. */
export function npmDependencies(read: readonly string[]): Map<string, string[]> {
  return new Map(
    matches(read, NPM_PACKAGE).map((dir) => {
      const { name, dependencies, peerDependencies } = manifestFields(path.join(dir, 'package.json'));
      return [String(name), [dependencies, peerDependencies].flatMap((each) => Object.keys(each ?? {}))];
    }),
  );
}

/** The paths that a run has looked up, and that lead to one of the programs. */
function linksTo(programs: readonly FileDigest[], lookups: readonly HostLookup[]): string[] {
  return lookups
    .map((each) => each.path)
    .filter((file) => existsSync(file) && programs.some((each) => each.path === realpathSync(file)));
}

/** faultline's clients may load another version of the project's driver, which would look like a conflict. */
function withoutOwnCopies(packages: readonly string[]): string[] {
  const nameOf = (dir: string): string => dir.split('/node_modules/').at(-1)!;
  const isOwn = (dir: string): boolean =>
    [ROOT, ...ancestors(ROOT)]
      .map((each) => path.join(each, 'node_modules', nameOf(dir)))
      .find(existsSync) === dir;
  const hasTwin = (dir: string): boolean =>
    packages.some((each) => each !== dir && nameOf(each) === nameOf(dir));
  return packages.filter((dir) => !(hasTwin(dir) && isOwn(dir)));
}

function matches(files: readonly string[], pattern: RegExp): string[] {
  return [...new Set(files.flatMap((file) => pattern.exec(file)?.[0] ?? []))].sort();
}

function recordedPackage(fields: Readonly<Record<string, unknown>>, source: Version['source']): Version[] {
  const { name, version } = fields;
  return typeof name === 'string' && typeof version === 'string' ? [{ name, version, source }] : [];
}

/** From a directory named `NAME-VERSION`. */
function namedPackage(directory: string, source: Version['source']): Version {
  const [, name = directory, version = 'unknown'] = /^(.*?)-(\d[^-]*)/.exec(directory) ?? [];
  return { name, version, source };
}

function pythonPackages(dir: string, read: readonly string[]): Version[] {
  const used = new Set(
    read
      // Python reads only the bytecode of a compiled module, which the package's record may lack.
      .map((file) => path.relative(dir, file).replace(/__pycache__\/([^/.]+)\.[^/]*pyc$/, '$1.py'))
      // A search for plug-ins reads the metadata of every installed package.
      .filter((file) => !file.includes('.dist-info/')),
  );
  const isUsed = (name: string): boolean =>
    (readText(path.join(dir, name, 'RECORD')) ?? '')
      .split('\n')
      .some((line) => used.has(line.split(',')[0]!));
  return readdirSync(dir)
    .filter((name) => name.endsWith('.dist-info') && isUsed(name))
    .map((name) => {
      const python = namedPackage(path.basename(name, '.dist-info'), 'pip');
      const conda = condaPackage(path.join(dir, name, 'RECORD'));
      return conda === undefined ? python : { ...conda, libraryName: python.name };
    });
}

function condaPackage(file: string): Version | undefined {
  const prefix = ancestors(file).find((dir) => existsSync(path.join(dir, 'conda-meta')));
  if (prefix === undefined) return undefined;
  const record = readdirSync(path.join(prefix, 'conda-meta'))
    .map((name) => manifestFields(path.join(prefix, 'conda-meta', name)))
    .find(({ files }) => Array.isArray(files) && files.includes(path.relative(prefix, file)));
  return record && recordedPackage(record, 'conda')[0];
}

/** Package names by file. A package may know a file of `/usr/bin` under `/bin`. */
function debianOwners(files: readonly string[]): Map<string, string> {
  const spellings = new Map<string, string>();
  for (const file of files.filter(isSystemFile))
    spellings.set(file, file).set(file.replace(/^\/usr/, ''), file);
  const owners = new Map<string, string>();
  for (const line of dpkgLines(['--search'], [...spellings.keys()])) {
    const [, name, file = ''] = /^([^\s:,]+)\S*: (.*)/.exec(line) ?? [];
    if (spellings.has(file)) owners.set(spellings.get(file)!, name!);
  }
  return owners;
}

/** Every system has the essential packages, such as the shell, so they are omitted. */
function debianPackages(names: readonly string[]): Version[] {
  const format = ['Package', 'Version', 'Essential'].map((field) => `\${${field}}`).join(' ');
  return dpkgLines(['--show', `--showformat=${format}\n`], names).flatMap((line) => {
    const [name, version, essential] = line.split(' ');
    return essential === 'yes' || version === '' ? [] : recordedPackage({ name, version }, 'Debian');
  });
}

/** Empty on a system without dpkg. */
function dpkgLines(options: readonly string[], operands: readonly string[]): string[] {
  if (operands.length === 0) return [];
  return (
    execaSync('dpkg-query', [...options, '--', ...operands], { reject: false }).stdout?.split('\n') ?? []
  );
}

/** Package manifests and lock files: which ones a finding has, and the commands that install from them. */
import path from 'node:path';
import { quoted } from '../../core/escaping/shell-word.ts';
import type { Version } from '../../views/finding.ts';
import { type NpmLock, withoutUnusedPackages } from './npm-lock.ts';

const NPM_FILES = ['package.json', 'package-lock.json', 'npm-shrinkwrap.json'];
export const MANIFESTS: readonly string[] = [
  ...NPM_FILES,
  'pnpm-lock.yaml',
  'pnpm-workspace.yaml',
  'yarn.lock',
  'requirements.txt',
  'pyproject.toml',
  'poetry.lock',
  'uv.lock',
  'Gemfile',
  'Gemfile.lock',
];
/** The address of a tarball in any npm registry. */
const REGISTRY_TARBALL = /^https?:\/\/.*\/-\/.*\.tgz$/;
const NPM = { install: 'npm install', add: 'npm install --no-save' };
const OTHER_MANAGERS = [
  { lock: 'pnpm-lock.yaml', install: 'pnpm install --no-frozen-lockfile', add: 'pnpm add --save-dev' },
  { lock: 'yarn.lock', install: 'yarn install', add: 'yarn add --dev' },
];

/**
 * The file without the sources that only the user can reach: the tarball of faultline, and the registry. npm
 * then takes the locked versions from the reader's registry.
 */
export function withoutOwnSources(file: string, text: string): string {
  if (!NPM_FILES.includes(path.basename(file))) return text;
  let isChanged = false;
  const reviver = (key: string, value: unknown): unknown => {
    const isOwn =
      /(^|\/)faultline$/.test(key) || (key === 'resolved' && REGISTRY_TARBALL.test(String(value)));
    isChanged ||= isOwn;
    return isOwn ? undefined : value;
  };
  try {
    const fields: NpmLock = JSON.parse(text, reviver);
    return isChanged ? `${JSON.stringify(withoutUnusedPackages(fields), null, 2)}\n` : text;
  } catch {
    // The package manager reports such a file itself.
    return text;
  }
}

/** `files` and `installations` are relative to the finding's directory. */
export function installCommands(
  files: readonly string[],
  installations: readonly string[],
  versions: readonly Version[],
  faultline: string,
): string[] {
  const specs = (wanted: Version['source'], separator?: string): string[] =>
    versions
      .filter(({ source }) => source === wanted)
      .map(({ name, version }) => quoted(separator ? name + separator + version : name));
  const command = (start: string, operands: readonly string[]): string[] =>
    operands.length === 0 ? [] : [`${start} ${operands.join(' ')}`];
  const managerIn = (dir: string): typeof NPM =>
    OTHER_MANAGERS.find(({ lock }) => files.includes(path.join(dir, lock))) ?? NPM;
  const packages = installations
    .filter((dir) => path.basename(dir) === 'node_modules')
    .map((dir) => path.dirname(dir))
    .filter((dir) => files.includes(path.join(dir, 'package.json')));
  const conda = command(
    'micromamba create --yes --prefix ./.conda --channel conda-forge',
    specs('conda', '='),
  );
  const venv = installations.find((dir) => /venv$/.test(dir)) ?? '.venv';
  const python = `python3 -m venv ${quoted(venv)} && . ${quoted(`./${venv}/bin/activate`)} && pip install`;
  const unlisted = packages.length === 0 ? specs('npm', '@') : [];
  return [
    // Debian's archive has only the newest version of a package.
    ...command('sudo apt-get install', specs('Debian')),
    ...conda.flatMap((line) => [line, 'export PATH="$PWD/.conda/bin:$PATH"']),
    ...command(python, specs('pip', '==')),
    ...command('gem install', specs('gem', ':')),
    ...packages
      .filter((dir) => dir !== '.')
      .map((dir) => `(cd ${quoted(`./${dir}`)} && ${managerIn(dir).install})`),
    // This also installs the dependencies of the top directory.
    ...command(managerIn('.').add, [quoted(`./faultline-${faultline}.tgz`), ...unlisted]),
  ];
}

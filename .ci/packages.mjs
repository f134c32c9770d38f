/** Queries Debian's package database, and locates the programs of test/programs.mjs. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const FIELDS = [
  'db:Status-Status',
  'Package',
  'binary:Package',
  'Essential',
  'Provides',
  'Pre-Depends',
  'Depends',
];

/** The files that a name or a path pattern stands for, among those of the system's packages. */
export function systemFiles(program) {
  const patterns = program.includes('/') ? program : `/usr/bin/${program} /usr/sbin/${program}`;
  return lines(execFileSync('sh', ['-c', `printf '%s\\n' ${patterns}`], { encoding: 'utf8' })).filter(
    existsSync,
  );
}

/** Each conda package has a prefix of its own, so that the versions of their libraries cannot conflict. */
export function condaPrefix(specification) {
  return path.resolve(import.meta.dirname, '../.cache/conda', specification.replace(/[^\w.]+/g, '-'));
}

/** Only Debian has the mirror and the keys for the packages of Debian unstable. */
export function isDebian() {
  return existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'));
}

/** The directory that holds a requirement's programs. Undefined if they are installed on the system. */
export function privateDirectory({ conda, unstable }) {
  if (conda) return path.join(condaPrefix(conda), 'bin');
  return unstable && path.resolve(import.meta.dirname, '../.cache/debian-unstable', unstable[0]);
}

/**
 * `names` includes the virtual packages that a package provides. Each dependency is a list of alternatives.
 */
export function installedPackages() {
  const format = `${FIELDS.map((field) => `\${${field}}`).join('\t')}\n`;
  const table = execFileSync('dpkg-query', ['--show', '--showformat', format], {
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return lines(table)
    .map((row) => row.split('\t'))
    .filter(([status]) => status === 'installed')
    .map(([, name, id, essential, provides, ...depends]) => ({
      names: [name, ...parseRelations(provides).flat()],
      isEssential: essential === 'yes',
      dependencies: depends.flatMap(parseRelations),
      // /bin, /sbin and /lib are links into /usr.
      files: lines(readFileSync(`/var/lib/dpkg/info/${id}.list`, 'utf8')).map((file) =>
        file.replace(/^\/(?=(s?bin|lib\w*)(\/|$))/, '/usr/'),
      ),
    }));
}

export function withDependencies(roots, installed) {
  const providers = (name) => installed.filter(({ names }) => names.includes(name));
  const found = new Set(roots);
  for (const { dependencies } of found) {
    for (const alternatives of dependencies) {
      const chosen = alternatives.map(providers).find((each) => each.length > 0) ?? [];
      for (const each of chosen) found.add(each);
    }
  }
  return found;
}

/** Turns `a (>= 1), b | c:any` into `[['a'], ['b', 'c']]`. */
function parseRelations(text) {
  const relations = text === '' ? [] : text.split(',');
  return relations.map((relation) => relation.split('|').map((each) => each.trim().split(/[ :]/)[0]));
}

function lines(text) {
  return text.split('\n').filter((line) => line !== '');
}

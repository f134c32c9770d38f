/** Removes the packages that nothing depends on from one of npm's lock files. */
import path from 'node:path';

const DEPENDENCY_FIELDS = [
  'dependencies',
  'devDependencies',
  'optionalDependencies',
  'peerDependencies',
] as const;

type LockedPackage = Partial<Record<(typeof DEPENDENCY_FIELDS)[number], object>> & {
  readonly link?: boolean;
  readonly resolved?: string;
};
/** The key is the package's directory, and is empty for the project. */
type Packages = Readonly<Record<string, LockedPackage>>;

export interface NpmLock {
  readonly lockfileVersion?: number;
  readonly packages?: Packages;
  readonly dependencies?: object;
}

/** Version 1 of the format does not say what the project itself depends on, so such a file stays as it is. */
export function withoutUnusedPackages(lock: NpmLock): NpmLock {
  // Version 2 is version 3 with a second copy of the tree, which only npm 6 reads.
  const { dependencies: _copy, packages, ...rest } = lock;
  if (packages?.[''] === undefined) return lock;
  const entries = Object.entries(packages);
  // The project has a link to each workspace, but need not depend on it.
  const used = new Set(['', ...entries.filter(([, { link }]) => link).map(([dir]) => dir)]);
  for (const dir of used) for (const each of dependenciesOf(dir, packages)) used.add(each);
  const retained = entries.filter(([dir]) => used.has(dir));
  if (retained.length === entries.length) return lock;
  return { ...rest, lockfileVersion: 3, packages: Object.fromEntries(retained) };
}

function dependenciesOf(dir: string, packages: Packages): string[] {
  const locked = packages[dir] ?? {};
  if (locked.link) return [locked.resolved ?? ''];
  const names = DEPENDENCY_FIELDS.flatMap((field) => Object.keys(locked[field] ?? {}));
  return names.flatMap((name) => resolved(name, dir, packages) ?? []);
}

/** Like Node, this takes the package from the nearest `node_modules` that has it. */
function resolved(name: string, dir: string, packages: Packages): string | undefined {
  const candidate = path.posix.join(dir, 'node_modules', name);
  if (Object.hasOwn(packages, candidate)) return candidate;
  const parent = path.posix.dirname(dir);
  return parent === dir ? undefined : resolved(name, parent, packages);
}

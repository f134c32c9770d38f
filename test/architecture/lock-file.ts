/**
 * A lock file must contain every transitive dependency, including those for other platforms. If one is
 * missing, because it was unavailable when the lock was written, `npm ci` fails on every machine.
 */
import type { Project, Source, Violation } from './project.ts';

interface Locked {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

export function lockFile(project: Project): Violation[] {
  return project.all.filter(({ path }) => path.endsWith('package-lock.json')).flatMap(unlockedIn);
}

function unlockedIn(source: Source): Violation[] {
  const { packages } = JSON.parse(source.text) as { packages: Readonly<Record<string, Locked>> };
  return Object.entries(packages).flatMap(([directory, { dependencies, optionalDependencies }]) =>
    Object.keys({ ...dependencies, ...optionalDependencies })
      .filter((name) => !isLocked(packages, directory, name))
      .map((name) => ({
        file: source.path,
        line: 0,
        problem: `${directory || 'the project'} depends on ${name}, which is not locked`,
        fix: 'Choose a version of which all parts can be had, and install it anew',
      })),
  );
}

/** Resolves as Node does: in the package's own node_modules, then in those of its ancestors. */
function isLocked(packages: Readonly<Record<string, Locked>>, directory: string, name: string): boolean {
  const parts = directory === '' ? [] : directory.split(/(?:^|\/)node_modules\//).slice(1);
  const prefixes = parts.map((_, i) => `node_modules/${parts.slice(0, i + 1).join('/node_modules/')}/`);
  return ['', ...prefixes].some((prefix) => `${prefix}node_modules/${name}` in packages);
}

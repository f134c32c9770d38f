/** On `local`, `{dir}` is the user's own directory. This names the files in it that change during a run. */
import { lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import type { Parts } from './assemble.ts';

const ENTRIES_MAX = 2000;
const NAMED_MAX = 5;
const SKIPPED = /^(\..*|node_modules|__pycache__|runs|suites|latest|\d{8}T\d{6}\.\d{3}Z-.*)$/;

export async function notingChangedFiles<T>(
  { target, deployment }: Parts,
  onNote: ((text: string) => void) | undefined,
  run: () => Promise<T>,
): Promise<T> {
  const directory = (target.plugin as Partial<ResolvedTarget>).resolvedFrom?.install?.from;
  if (directory === undefined || deployment.name !== 'local' || onNote === undefined) return run();
  const before = versionsIn(directory);
  try {
    return await run();
  } finally {
    const changed = changedFiles(before, versionsIn(directory));
    const more = changed.length > NAMED_MAX ? ` and ${changed.length - NAMED_MAX} more` : '';
    const names = changed.slice(0, NAMED_MAX).map((file) => path.relative('', file));
    if (changed.length > 0)
      onNote(
        `${names.join(', ')}${more} changed during the run; on local, {dir} is your directory, not a copy`,
      );
  }
}

export type Versions = ReadonlyMap<string, string>;

/** A listing that was cut short cannot show that a file is new or gone. */
export function changedFiles(before: Versions, after: Versions): string[] {
  const isWhole = Math.max(before.size, after.size) < ENTRIES_MAX;
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (file) => before.get(file) !== after.get(file) && (isWhole || (before.has(file) && after.has(file))),
  );
}

/** The size and time of each file, nearest first. A directory has an empty version. */
export function versionsIn(root: string): Versions {
  const versions = new Map([[root, '']]);
  for (const [directory, version] of versions) {
    if (version !== '') continue;
    try {
      for (const name of readdirSync(directory).filter((each) => !SKIPPED.test(each))) {
        if (versions.size >= ENTRIES_MAX) return versions;
        const stats = lstatSync(path.join(directory, name));
        versions.set(path.join(directory, name), stats.isDirectory() ? '' : `${stats.size} ${stats.mtimeMs}`);
      }
    } catch {
      // An archive, or a directory that cannot be read, has nothing to compare.
    }
  }
  return versions;
}

/** On `local`, `{dir}` is the user's own directory. This names the files in it that change during a run. */
import { lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';
import type { ResolvedTarget } from '../clients/resolve-target.ts';
import type { Parts } from './assemble.ts';

const ENTRIES_MAX = 2000;
const NAMED_MAX = 5;
const SKIPPED = /^(node_modules|__pycache__|runs|suites|latest|\d{8}T\d{6}\.\d{3}Z-.*)$/;
/** The entries that declare a directory to be a cache, a Python environment or a git directory. */
const TOOL_MARKERS = [['CACHEDIR.TAG'], ['pyvenv.cfg'], ['HEAD', 'objects', 'refs']] as const;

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
    const after = versionsIn(directory);
    const changed = changedFiles(before.visible, after.visible).concat(
      changedFiles(before.hidden, after.hidden),
    );
    const more = changed.length > NAMED_MAX ? ` and ${changed.length - NAMED_MAX} more` : '';
    const names = changed.slice(0, NAMED_MAX).map((file) => path.relative('', file));
    if (changed.length > 0)
      onNote(
        `${names.join(', ')}${more} changed during the run; on local, {dir} is your directory, not a copy`,
      );
  }
}

/** The size and time of each file. A directory has an empty version. */
type Versions = ReadonlyMap<string, string>;

/** A listing that was cut short cannot show that a file is new or gone. */
function changedFiles(before: Versions, after: Versions): string[] {
  const isWhole = Math.max(before.size, after.size) < ENTRIES_MAX;
  return [...new Set([...before.keys(), ...after.keys()])].filter(
    (file) => before.get(file) !== after.get(file) && (isWhole || (before.has(file) && after.has(file))),
  );
}

/** Directories are left out. */
export function newFiles(before: Versions, after: Versions): string[] {
  return changedFiles(before, after).filter((file) => !before.has(file) && after.get(file) !== '');
}

/** Hidden entries, and all below them, have a limit of their own, so a cache cannot displace other files. */
export function versionsIn(root: string): Readonly<Record<'visible' | 'hidden', Versions>> {
  const visible = new Map([[root, '']]);
  const hidden = new Map<string, string>();
  for (const versions of [visible, hidden])
    for (const [directory, version] of versions) {
      if (version !== '' || versions.size >= ENTRIES_MAX) continue;
      const names = namesIn(directory);
      if (versions === hidden && isToolDirectory(names)) continue;
      for (const name of names) {
        const listing = name.startsWith('.') ? hidden : versions;
        if (listing.size >= ENTRIES_MAX || SKIPPED.test(name)) continue;
        const file = path.join(directory, name);
        const found = fileVersion(file);
        if (found !== undefined) listing.set(file, found);
      }
    }
  return { visible, hidden };
}

/** Undefined if the file is gone or out of reach. */
export function fileVersion(file: string): string | undefined {
  try {
    const stats = lstatSync(file, { throwIfNoEntry: false });
    return stats && (stats.isDirectory() ? '' : `${stats.size} ${stats.mtimeMs}`);
  } catch {
    return undefined;
  }
}

/** The files directly in a directory. */
export function filesIn(directory: string): string[] {
  return namesIn(directory)
    .map((name) => path.join(directory, name))
    .filter((file) => Boolean(fileVersion(file)));
}

function isToolDirectory(names: readonly string[]): boolean {
  return TOOL_MARKERS.some((markers) => markers.every((marker) => names.includes(marker)));
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    // An archive, or a directory that cannot be read, has nothing to compare.
    return [];
  }
}

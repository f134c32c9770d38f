/** The size and time of the files below some roots, to find out later which of them have changed. */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import path from 'node:path';

const ENTRIES_MAX = 2000;
const SKIPPED = /^(node_modules|__pycache__|runs|suites|latest|\d{8}T\d{6}\.\d{3}Z-.*)$/;
/** The entries that declare a directory to be a cache, a Python environment or a git directory. */
const TOOL_MARKERS = [['CACHEDIR.TAG'], ['pyvenv.cfg'], ['HEAD', 'objects', 'refs']] as const;
/** faultline writes to the directory of a suite while the suite's runs go on. */
const SUITE_MARKERS = [['suite.json', 'results.jsonl']] as const;

export class Listing {
  /** The version of each entry. A directory has an empty one. */
  readonly #visible = new Map<string, string>();
  /** Hidden entries, and all below them, have their own limit, so a cache cannot displace other files. */
  readonly #hidden = new Map<string, string>();

  /** The first root is a directory. The others may be files, or be missing. */
  constructor([first, ...others]: readonly string[]) {
    this.#visible.set(first!, '');
    for (const root of others) add(this.#visible, root);
    for (const versions of [this.#visible, this.#hidden])
      for (const [directory, version] of versions) {
        if (version !== '' || versions.size >= ENTRIES_MAX) continue;
        const names = namesIn(directory);
        if (hasMarkers(names, versions === this.#hidden ? TOOL_MARKERS : SUITE_MARKERS)) continue;
        for (const name of names.filter((each) => !isSkipped(each)))
          add(name.startsWith('.') ? this.#hidden : versions, path.join(directory, name));
      }
  }

  /** Directories are left out. */
  get files(): string[] {
    return [...this.#visible, ...this.#hidden].filter(([, version]) => version !== '').map(([file]) => file);
  }

  isHidden(file: string): boolean {
    return this.#hidden.has(file);
  }

  has(file: string): boolean {
    return this.#visible.has(file) || this.#hidden.has(file);
  }

  /** The files that have changed or are gone. Each is looked up by its path, so no limit hides a deletion. */
  changedFiles(): string[] {
    return this.files.filter(
      (file) => fileVersion(file) !== (this.#visible.get(file) ?? this.#hidden.get(file)),
    );
  }

  /** A listing that was cut short cannot show that a file is new. */
  newFilesIn(later: Listing): string[] {
    const isWhole = (file: string): boolean =>
      (later.isHidden(file) ? this.#hidden : this.#visible).size < ENTRIES_MAX;
    return later.files.filter((file) => !this.has(file) && isWhole(file));
  }
}

/** Whether a relative path leads through installed packages or faultline's own output. */
export function isSkipped(relative: string): boolean {
  return relative.split('/').some((name) => SKIPPED.test(name));
}

export function fileVersion(file: string): string | undefined {
  const stats = statsOf(file);
  return stats && (stats.isDirectory() ? '' : `${stats.size} ${stats.mtimeMs}`);
}

/** Undefined if the file is gone or out of reach. */
export function statsOf(file: string): Stats | undefined {
  try {
    return lstatSync(file, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

export function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    // An archive, or a directory that cannot be read, has nothing to compare.
    return [];
  }
}

function add(versions: Map<string, string>, file: string): void {
  const version = versions.size < ENTRIES_MAX ? fileVersion(file) : undefined;
  if (version !== undefined) versions.set(file, version);
}

function hasMarkers(names: readonly string[], choices: readonly (readonly string[])[]): boolean {
  return choices.some((markers) => markers.every((marker) => names.includes(marker)));
}

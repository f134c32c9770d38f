/**
 * The size and time of the files below some roots, to find out later which of them have changed.
 *
 * A listing is limited, and spends its entries by importance. Each tier has a limit of its own, so `venv/`
 * cannot displace `db.json`. Within a tier, the least crowded directory is listed first: in a project with 5
 * entries, the 3,000 files of `vendor/` have a crowding of 15,000, and a lone `var/lib/db` has 5.
 */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import path from 'node:path';
import { isRunName } from '../../core/runs-layout.ts';

export const ENTRIES_MAX = 2000;
const SKIPPED = /^(node_modules|__pycache__|unstored-run-.*|\d{8}T\d{6}\.\d{3}Z-.*)$/;
/** The entries that declare a directory to be a cache or a Python environment. */
const BUILD_MARKERS = [['CACHEDIR.TAG'], ['pyvenv.cfg']] as const;
/** The user's git may write at any time, and faultline writes to a suite's directory during its runs. */
const IGNORED_MARKERS = [
  ['HEAD', 'objects', 'refs'],
  ['suite.json', 'results.jsonl'],
] as const;

/** In the order of importance. `named` has the paths that the target names, and `built` has build output. */
const TIERS = ['named', 'visible', 'hidden', 'built'] as const;
export type Tier = (typeof TIERS)[number];

interface Standing {
  readonly tier: Tier;
  readonly isHidden: boolean;
  /** The product of the numbers of entries in the directories that lead to it. */
  readonly crowding: number;
}

interface Entry extends Standing {
  /** Empty for a directory. */
  readonly version: string;
}

/** A directory that is still to be listed, with the standing of its entries. */
interface Pending extends Standing {
  readonly directory: string;
  readonly names: readonly string[];
}

export class Listing {
  /** The symbolic links among the named and the visible entries. */
  readonly links: string[] = [];
  readonly #entries = new Map<string, Entry>();
  readonly #missing = new Set<string>();
  readonly #counts: Record<Tier, number> = { named: 0, visible: 0, hidden: 0, built: 0 };
  readonly #pending: Record<Tier, Pending[]> = { named: [], visible: [], hidden: [], built: [] };
  /** The directories that have entries which the listing lacks. */
  readonly #cutShort = new Map<string, Tier>();

  /** The first root is a directory. The other roots and the named paths may be files, or be missing. */
  constructor([first, ...others]: readonly string[], named: readonly string[] = []) {
    const top = { tier: 'visible', isHidden: false, crowding: 1 } as const;
    this.#entries.set(first!, { ...top, version: '' });
    this.#queue(first!, top);
    for (const each of named) {
      const isHidden = each.startsWith(`${first}/`) && each.slice(first!.length).includes('/.');
      this.#add(each, { tier: 'named', isHidden, crowding: 1 });
    }
    for (const root of others) this.#add(root, top);
    for (const tier of TIERS) while (this.#pending[tier].length > 0) this.#list(this.#takeNext(tier));
  }

  /** Directories are left out. */
  get files(): string[] {
    return [...this.#entries].filter(([, { version }]) => version !== '').map(([file]) => file);
  }

  /** The directories that the limit has cut short, except those of build output. */
  get incomplete(): string[] {
    return [...this.#cutShort].filter(([, tier]) => tier !== 'built').map(([directory]) => directory);
  }

  /** Undefined if the listing lacks the file. */
  standingOf(file: string): Standing | undefined {
    return this.#entries.get(file);
  }

  isHidden(file: string): boolean {
    return this.#entries.get(file)?.isHidden === true;
  }

  /** Whether the file is in a hidden directory of build output, such as `.pytest_cache`. */
  isToolCache(file: string): boolean {
    return this.isHidden(file) && this.#entries.get(file)!.tier === 'built';
  }

  has(file: string): boolean {
    return this.#entries.has(file);
  }

  /** The files that have changed or are gone. Each is looked up by its path, so no limit hides a deletion. */
  changedFiles(): string[] {
    return this.files.filter((file) => fileVersion(file) !== this.#entries.get(file)!.version);
  }

  newFilesIn(later: Listing): string[] {
    return later.files.filter((file) => !this.has(file) && this.#wasAbsent(file));
  }

  /** A directory that was cut short cannot show that a file is new. */
  #wasAbsent(file: string): boolean {
    const parent = path.dirname(file);
    if (this.#missing.has(file)) return true;
    if (this.has(parent)) return !this.#cutShort.has(parent);
    return parent !== file && this.#wasAbsent(parent);
  }

  #takeNext(tier: Tier): Pending {
    const pending = this.#pending[tier];
    // A full tier lists only hidden entries, so the order no longer matters.
    if (this.#counts[tier] >= ENTRIES_MAX) return pending.pop()!;
    const least = pending.reduce((best, each, i) => (each.crowding < pending[best]!.crowding ? i : best), 0);
    return pending.splice(least, 1)[0]!;
  }

  #list({ directory, names, ...standing }: Pending): void {
    const hidden: Standing = {
      tier: standing.tier === 'built' ? 'built' : 'hidden',
      isHidden: true,
      crowding: standing.crowding,
    };
    for (const name of names) {
      const [file, own] = [path.join(directory, name), name.startsWith('.') ? hidden : standing];
      if (this.#counts[own.tier] < ENTRIES_MAX) this.#add(file, own);
      else if (!this.has(file)) this.#cutShort.set(directory, own.tier);
    }
  }

  #add(file: string, standing: Standing): void {
    if (this.has(file)) return;
    const stats = statsOf(file);
    if (stats === undefined) return void this.#missing.add(file);
    this.#counts[standing.tier]++;
    this.#entries.set(file, { ...standing, version: versionOf(stats) });
    if (stats.isDirectory()) this.#queue(file, standing);
    if (stats.isSymbolicLink() && ['named', 'visible'].includes(standing.tier)) this.links.push(file);
  }

  #queue(directory: string, { tier: parentTier, isHidden, crowding }: Standing): void {
    const all = namesIn(directory);
    if (hasMarkers(all, IGNORED_MARKERS)) return;
    // A project may itself be a Python environment.
    const tier = this.#entries.size > 1 && isBuildOutput(all) ? 'built' : parentTier;
    const hasRuns = all.some(isRunName);
    const names = all.filter((name) => !isSkipped(name) && !(hasRuns && name === 'latest'));
    this.#pending[tier].push({ directory, names, tier, isHidden, crowding: crowding * names.length });
  }
}

/** Whether a directory with these entries declares itself to be a cache or a Python environment. */
export function isBuildOutput(names: readonly string[]): boolean {
  return hasMarkers(names, BUILD_MARKERS);
}

/** Whether a relative path leads through installed packages or faultline's own output. */
export function isSkipped(relative: string): boolean {
  return relative.split('/').some((name) => SKIPPED.test(name));
}

export function fileVersion(file: string): string | undefined {
  const stats = statsOf(file);
  return stats && versionOf(stats);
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

function versionOf(stats: Stats): string {
  return stats.isDirectory() ? '' : `${stats.size} ${stats.mtimeMs}`;
}

function hasMarkers(names: readonly string[], choices: readonly (readonly string[])[]): boolean {
  return choices.some((markers) => markers.every((marker) => names.includes(marker)));
}

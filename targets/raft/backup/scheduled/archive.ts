/**
 * The scheduled backups on a node's disk. Each file is in the format of `ctl backup`, so a copy of it can be
 * restored without the node. A *chain* is a full backup and the incremental ones that build on it.
 *
 *     backup-000003          a full backup
 *     backup-000003-000001   the first incremental backup after it
 *     backup.new             being written or verified
 */
import { numberedFile } from '../../../../src/index.ts';
import type { Extent } from '../backup-file.ts';

export const STAGED_FILE = 'backup.new';
const FILE = /^backup-(\d{6,15})(?:-(\d{6}))?$/;
/** A file name has room for this many incremental backups. */
export const INCREMENTALS_MAX = 999_999;

export interface Damage {
  readonly reason: string;
  /** False if a later attempt may succeed, as after a read error. */
  readonly isPermanent: boolean;
}

export interface StoredFile {
  readonly file: string;
  readonly bytes: number;
  /** Null if the header is corrupt. */
  readonly extent: Extent | null;
  readonly damage: Damage | null;
}

export interface Chain {
  readonly number: number;
  /** Oldest first. A backup that builds on a damaged or missing one is damaged too. */
  readonly backups: StoredFile[];
}

/** Position 0 is the full backup. */
export function fileOf(chain: number, position: number): string {
  const full = numberedFile('backup', chain);
  return position === 0 ? full : numberedFile(full, position);
}

export function isBackupFile(file: string): boolean {
  return FILE.test(file);
}

/** The files that a restore of this one reads, in order. */
export function filesUpTo(file: string): string[] {
  const [, chain, position = 0] = FILE.exec(file)!;
  return Array.from({ length: Number(position) + 1 }, (_, at) => fileOf(Number(chain), at));
}

export function isIntact({ backups }: Chain): boolean {
  return backups.every(({ damage }) => damage === null);
}

/** Groups files, sorted by name, into chains, oldest first. */
export function chainsOf(files: readonly StoredFile[]): Chain[] {
  const chains = new Map<number, Chain>();
  for (const stored of files) {
    const number = Number(FILE.exec(stored.file)![1]);
    const chain = chains.get(number) ?? { number, backups: [] };
    chains.set(number, chain);
    chain.backups.push({ ...stored, damage: stored.damage ?? linkDamage(chain, stored) });
  }
  return [...chains.values()].sort((a, b) => a.number - b.number);
}

/** Why an intact file cannot be restored as the next of the chain. */
function linkDamage({ number, backups }: Chain, { file, extent }: StoredFile): Damage | null {
  const broken = backups.find(({ damage }) => damage !== null);
  if (broken !== undefined)
    return { ...broken.damage!, reason: `it builds on ${broken.file}, which is damaged` };
  const expected = fileOf(number, backups.length);
  if (file !== expected) return { reason: `it builds on ${expected}, which is missing`, isPermanent: true };
  const { group, since } = extent!;
  const before = backups.at(-1)?.extent ?? { group, index: 0 };
  if (group === before.group && since === before.index) return null;
  return { reason: 'it belongs to another chain', isPermanent: true };
}

/**
 * The chains that retention deletes. Only intact ones count as retained, so damage never displaces a good
 * backup. The newest of those that are damaged but may still restore in part are kept beside them.
 */
export function expiredChains(chains: readonly Chain[], retained: number): Chain[] {
  const newestFirst = chains.toReversed();
  const intact = newestFirst.filter(isIntact).slice(0, retained);
  const oldest = intact.length < retained ? 0 : (intact.at(-1)?.number ?? Number.POSITIVE_INFINITY);
  const partial = newestFirst
    .filter((chain) => chain.number > oldest && !isIntact(chain) && !chain.backups[0]!.damage?.isPermanent)
    .slice(0, retained);
  return chains.filter((chain) => !intact.includes(chain) && !partial.includes(chain));
}

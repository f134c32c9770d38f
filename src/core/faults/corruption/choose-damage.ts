/**
 * Chooses the file and the bytes to corrupt, for simulated and real disks alike.
 *
 * Acknowledged data is where the load has changed the disk. If the load has changed 60 sectors of a log and
 * one of a gossip cache, a fault usually hits one of those 61 sectors. Otherwise it hits any file.
 */
import type { DiskDamage } from '../../cluster.ts';
import type { Random } from '../../random.ts';
import { type Corruption, corruptionOf } from './corruption.ts';
import { namesText } from './damaged-files.ts';
import type { ByteRange, Exposure } from './exposure.ts';
import type { FilePast } from './file-past.ts';
import { filePattern } from './file-pattern.ts';
import { bytesAt, type FileContent, SECTOR_BYTES } from './sectors.ts';

const LOAD_DATA_RATIO = 0.9;
const FLIPPED_BYTES_MAX = 8;
const FILES_LISTED_MAX = 20;

export interface Candidate {
  /** Relative to the data directory. */
  readonly path: string;
  readonly content: FileContent;
  readonly past: FilePast;
  exposure(damage: DiskDamage): Exposure;
}

export interface DamageRequest {
  readonly damage: DiskDamage;
  /** See `filePattern`. Default: any file. */
  readonly file?: string | undefined;
}

/** Why nothing can be corrupted. */
export interface NoDamage {
  readonly reason: string;
}

interface Exposed<F> extends Exposure {
  readonly file: F;
}

/** The caller applies the corruption to the file. */
export function chooseDamage<F extends Candidate>(
  files: readonly F[],
  { damage, file: pattern }: DamageRequest,
  random: Random,
): { readonly file: F; readonly corruption: Corruption } | NoDamage {
  const matches = pattern === undefined ? undefined : filePattern(pattern);
  const named = files.filter(({ path }) => matches?.(path) ?? true);
  const exposed = named.map((file) => ({ file, ...file.exposure(damage) }));
  const suitable = exposed.filter(({ ranges }) => ranges.length > 0);
  for (const choice of choices(suitable, damage, random)) {
    const corruption = CORRUPTERS[damage](choice, random);
    if (corruption !== undefined) return { file: choice.file, corruption };
  }
  if (files.length === 0) return { reason: 'the node has no files in its data directory' };
  if (named.length === 0) {
    const paths = namesText([...new Set(files.map(({ path }) => path))], FILES_LISTED_MAX);
    return { reason: `no file matches "${pattern}"; the files are ${paths}` };
  }
  const where = pattern === undefined ? 'any file' : `the files that match "${pattern}"`;
  return { reason: `"${damage}" in ${where} would change no data, or look like a torn write` };
}

/** A flip or a truncation succeeds with its first choice. Replacing a sector may change nothing. */
function* choices<F>(files: readonly Exposed<F>[], damage: DiskDamage, random: Random): Iterable<Exposed<F>> {
  const loaded = files.filter(({ loadRanges }) => loadRanges.length > 0);
  if (loaded.length > 0 && random.chance(LOAD_DATA_RATIO)) {
    const [chosen] = drawByWeight(loaded, ({ loadRanges }) => loadRanges.length, random);
    yield { ...chosen, ranges: chosen.loadRanges };
  }
  if (files.length === 0) return;
  yield* damage === 'flip' || damage === 'truncate' ? [random.pick(files)] : random.shuffle(files);
}

/** An item, and a uniform position within its weight. */
function drawByWeight<T>(items: readonly T[], weightOf: (item: T) => number, random: Random): [T, number] {
  let position = random.int(items.reduce((sum, item) => sum + weightOf(item), 0));
  let index = 0;
  for (; position >= weightOf(items[index]!); index++) position -= weightOf(items[index]!);
  return [items[index]!, position];
}

/** A few bytes from a random one on. Stored plans depend on a truncation drawing a length too. */
function drawBytes(ranges: readonly ByteRange[], random: Random): { offset: number; length: number } {
  const [{ from, to }, position] = drawByWeight(ranges, (range) => range.to - range.from, random);
  const offset = from + position;
  return { offset, length: Math.min(1 + random.int(FLIPPED_BYTES_MAX), to - offset) };
}

type Corrupter = (choice: Exposed<Candidate>, random: Random) => Corruption | undefined;

/** The last two leave a sector of plausible data, which a checksum within that sector cannot detect. */
const CORRUPTERS: Readonly<Record<DiskDamage, Corrupter>> = {
  flip({ file: { content }, ranges }, random) {
    const { offset, length } = drawBytes(ranges, random);
    const after = bytesAt(content, offset, length).map((byte) => byte ^ (1 + random.int(255)));
    return corruptionOf(content, offset, after);
  },
  truncate: ({ file, ranges }, random) => corruptionOf(file.content, drawBytes(ranges, random).offset),
  'misdirected-write'({ file: { content }, ranges, dataEnd }, random) {
    const sectors = Math.floor(dataEnd / SECTOR_BYTES);
    if (sectors < 2) return undefined;
    const shift = (1 + random.int(sectors - 1)) * SECTOR_BYTES;
    return replacedSector(content, ranges, random, (offset) =>
      bytesAt(content, (offset + shift) % (sectors * SECTOR_BYTES), SECTOR_BYTES),
    );
  },
  'lost-write'({ file: { content, past }, ranges, dataEnd }, random) {
    const corruption = replacedSector(content, ranges, random, (offset) => past.staleSector(offset));
    if (corruption !== undefined) past.retain(content, dataEnd);
    return corruption;
  },
};

/** Scans from a random sector for one that its replacement changes. Each range starts at a sector. */
function replacedSector(
  content: FileContent,
  ranges: readonly ByteRange[],
  random: Random,
  replacement: (offset: number) => Uint8Array | undefined,
): Corruption | undefined {
  const sectors: ByteRange[] = [];
  for (const { from, to } of ranges)
    for (let at = from; at < to; at += SECTOR_BYTES)
      sectors.push({ from: at, to: Math.min(to, at + SECTOR_BYTES) });
  const first = random.int(sectors.length);
  for (let i = 0; i < sectors.length; i++) {
    const { from, to } = sectors[(first + i) % sectors.length]!;
    const before = bytesAt(content, from, to - from);
    const after = replacement(from)?.subarray(0, before.length);
    if (after?.some((byte, at) => byte !== before[at])) return corruptionOf(content, from, after);
  }
  return undefined;
}

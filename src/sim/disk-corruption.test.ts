/** The shared selection, on the simulated disk of a server. */
import { describe, expect, it } from 'vitest';
import { damagedFilesOf, damagedFilesText } from '../core/faults/corruption/damaged-files.ts';
import { filePattern, problemWithFilePattern } from '../core/faults/corruption/file-pattern.ts';
import { SECTOR_BYTES } from '../core/faults/corruption/sectors.ts';
import { KeyedRandom } from '../core/random.ts';
import { DiskCorruption } from './disk-corruption.ts';
import { Inode } from './inode.ts';
import { Storage } from './storage.ts';

const KINDS = ['flip', 'truncate', 'misdirected-write', 'lost-write'] as const;

function disk() {
  const storage = Object.assign(new Storage(), { isStrict: true });
  const corruption = new DiskCorruption(storage);
  const random = new KeyedRandom(1, 'test');
  /** One write for each sector from `first` on, which it fills with that byte. */
  const write = (name: string, first: number, fills: readonly number[]) => {
    for (const [i, fill] of fills.entries())
      storage.fileOrNew(name).write((first + i) * SECTOR_BYTES, new Uint8Array(SECTOR_BYTES).fill(fill));
  };
  const damage = (kind, file?: string) => corruption.damage({ damage: kind, file }, random);
  /** Each is repaired before the next. */
  const many = (kind, file?: string) =>
    Array.from({ length: 200 }, () => {
      const hit = damage(kind, file);
      corruption.repair();
      return hit;
    });
  const sectorsHit = (kind) => new Set(many(kind).map(({ offset }) => Math.floor(offset / SECTOR_BYTES)));
  const fills = (name: string) => [
    ...storage
      .file(name)!
      .content()
      .filter((_, i) => i % SECTOR_BYTES === 0),
  ];
  return { storage, corruption, write, damage, many, sectorsHit, fills };
}

describe('the bytes that are hit', () => {
  it('in a preallocated log hold data, and precede its last write', () => {
    const { storage, write, sectorsHit, damage } = disk();
    storage.fileOrNew('wal').resize(100 * SECTOR_BYTES);
    write('wal', 0, [1, 2, 3, 4]);
    expect(sectorsHit('flip')).toEqual(new Set([0, 1, 2]));
    expect(sectorsHit('misdirected-write')).toEqual(new Set([0, 1, 2]));
    expect(damage('truncate').reason).toContain('look like a torn write');
  });

  it('in a file that is updated in place exclude holes, the last write and the end of the data', () => {
    const { write, sectorsHit } = disk();
    write('db', 0, [1, 2, 3, 0, 5, 6]);
    write('db', 1, [7]);
    expect(sectorsHit('flip')).toEqual(new Set([0, 2, 4]));
    expect(sectorsHit('truncate')).toEqual(new Set([2, 4]));
  });

  it('exclude the zeros at the end of a sector', () => {
    const { storage, write, many } = disk();
    storage.fileOrNew('db').write(0, Uint8Array.of(1, 2, 3));
    write('db', 1, [1]);
    expect(many('flip').every(({ offset, bytes }) => offset + bytes <= 3)).toBe(true);
  });

  it('of a misdirected write come from the data, and not from the padding', () => {
    const { storage, write, damage, fills } = disk();
    storage.fileOrNew('wal').resize(100 * SECTOR_BYTES);
    write('wal', 0, [1, 2]);
    damage('misdirected-write');
    expect(fills('wal').slice(0, 3)).toEqual([2, 2, 0]);
  });

  it('of a lost write revert to the start of the load, and then to the previous lost write', () => {
    const { corruption, write, damage, fills } = disk();
    write('db', 0, [1, 2, 3]);
    corruption.onLoadStart();
    for (const fill of [8, 9]) {
      const before = fills('db');
      write('db', 1, [fill, 3]);
      expect(damage('lost-write')).toEqual({ file: 'db', offset: SECTOR_BYTES, bytes: SECTOR_BYTES });
      expect(fills('db')).toEqual(before);
      expect(corruption.repair()).toEqual(['db']);
    }
    expect(damage('lost-write').reason).toContain('would change no data');
  });
});

it('a repair does not write into the padding of a log that the program has cut at the damage', () => {
  const { storage, corruption, write, damage, fills } = disk();
  write('wal', 0, [1, 2]);
  damage('lost-write');
  for (const size of [0, 2 * SECTOR_BYTES]) storage.file('wal')!.resize(size);
  expect(corruption.repair()).toEqual([]);
  expect(fills('wal')).toEqual([0, 0]);
});

describe('the file that is hit', () => {
  function loaded() {
    const made = disk();
    made.write('large/index', 0, Array(100).fill(1));
    made.corruption.onLoadStart();
    made.write('gossip', 0, [1, 2]);
    made.write('raft/db', 0, Array(40).fill(1));
    return made;
  }

  it('is mostly the one that the load has changed most, and sometimes any other', () => {
    const names = loaded()
      .many('flip')
      .map(({ file }) => file);
    expect(names.filter((name) => name === 'raft/db').length).toBeGreaterThan(150);
    expect(new Set(names).size).toBe(3);
  });

  it('matches the pattern', () => {
    const hits = loaded().many('flip', 'ind*');
    expect(new Set(hits.map(({ file }) => file))).toEqual(new Set(['large/index']));
  });

  it.each(KINDS)('is none for %s if nothing matches, and the reason lists the files', (kind) => {
    const reason = 'no file matches "*.blk"; the files are gossip, large/index, raft/db';
    expect(loaded().damage(kind, '*.blk')).toEqual({ reason });
  });

  it('is never outside the data directory', () => {
    const { storage, damage } = disk();
    const outside = new Inode();
    for (const offset of [0, 1]) outside.write(offset, Uint8Array.of(1));
    storage.annex = { entries: () => [['/tmp/log', outside]] };
    expect(damage('flip', 'log').reason).toContain('no files');
  });

  it('is named relative to its volume in a container', () => {
    const { storage, write, damage } = disk();
    storage.holdsVolumes = true;
    write('volume/raft/db', 0, [1, 2]);
    expect(damage('flip', 'raft/*').file).toBe('raft/db');
  });
});

it.each([
  ['raft.db', ['raft.db', 'a/b/raft.db'], ['raftxdb', 'old-raft.db']],
  ['*.blk', ['1.blk', 'msgs/1.blk'], ['1.blk.tmp']],
  ['wal', ['member/wal/0.log'], ['member/wallet']],
  ['./snap/*', ['snap/db'], ['member/snap/db']],
  ['a/**/[0-9]?', ['a/1x', 'a/b/c/1x'], ['a/xx']],
])('the pattern %s', (glob, matching, others) => {
  expect([...matching, ...others].filter(filePattern(glob))).toEqual(matching);
  expect(problemWithFilePattern(glob)).toBe(undefined);
});

it.each(['', '/etc/hosts', '../n2/*', '[z-a]'])('the pattern "%s" is rejected', (glob) => {
  expect(problemWithFilePattern(glob)).toContain('"file"');
});

it('a summary names a few files, the most often hit first, and escapes their names', () => {
  const names = ['b', 'a\n\u001b', 'b', 'c', 'd', 'e'];
  const faults = names.map((file) => ({ evidence: { damaged: { n1: { file } } } }));
  expect(damagedFilesText(damagedFilesOf(faults))).toBe('b (2), a\\n\\u001b (1), c (1), d (1) and 1 more');
});

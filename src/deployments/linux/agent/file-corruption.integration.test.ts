/** Which parts of a file are corrupted, which never are, and what a repair restores. */
import {
  appendFileSync,
  closeSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FileCorruption } from './file-corruption.ts';

const CONTENT = Buffer.alloc(20_000, 'x');
const SAFE_BYTES = 16 * 1024;

describe('corruption of files at rest', () => {
  let directory: string;
  let file: string;
  let corruption: FileCorruption;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'faultline-rot-'));
    file = join(directory, 'log');
    corruption = new FileCorruption(directory);
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  /** An atomic replace: the file is renamed once its content is complete. */
  async function writeAside(): Promise<void> {
    writeFileSync(`${file}.new`, CONTENT);
    // Kernel file timestamps have a granularity of a few milliseconds.
    await new Promise((resolve) => setTimeout(resolve, 50));
    renameSync(`${file}.new`, file);
  }

  it('avoids the tail of a file that is being written', () => {
    writeFileSync(file, CONTENT);
    for (let i = 0; i < 100; i++) {
      const damage = corruption.damage({ damage: 'flip' });
      expect(damage).toMatchObject({ file: 'log' });
      expect(damage.offset + damage.bytes).toBeLessThanOrEqual(CONTENT.length - SAFE_BYTES);
    }
    expect(readFileSync(file)).not.toEqual(CONTENT);
    expect(corruption.damage({ damage: 'truncate' })).toHaveProperty('reason');
    corruption.repair();
    expect(readFileSync(file)).toEqual(CONTENT);
  });

  it.each(['misdirected-write', 'lost-write'] as const)(
    '%s replaces one sector, away from the end',
    (kind) => {
      const content = Buffer.from(CONTENT.map((_, i) => 1 + Math.floor(i / 512)));
      writeFileSync(file, content);
      const { offset, bytes } = corruption.damage({ damage: kind });
      expect(offset % 512).toBe(0);
      expect(offset + bytes).toBeLessThanOrEqual(content.length - SAFE_BYTES);
      const corrupt = readFileSync(file);
      const fill = corrupt[offset]!;
      expect(fill).not.toBe(content[offset]);
      expect(fill === 0).toBe(kind === 'lost-write');
      expect(corrupt).toEqual(Buffer.from(content).fill(fill, offset, offset + bytes));
      expect(corruption.repair()).toEqual(['log']);
      expect(readFileSync(file)).toEqual(content);
    },
  );

  /** Overwrites sectors from `first` on, each with one of these bytes. The watch then takes a sample. */
  function write(first: number, fills: readonly number[], path = file): void {
    const fd = openSync(path, existsSync(path) ? 'r+' : 'w');
    for (const [i, fill] of fills.entries())
      writeSync(fd, Buffer.alloc(512, fill), 0, 512, (first + i) * 512);
    closeSync(fd);
    corruption.watch.sample(true);
  }

  function sectorsHit(kind): Set<number> {
    const offsets = Array.from({ length: 40 }, () => {
      const { offset } = corruption.damage({ damage: kind });
      corruption.repair();
      return offset;
    });
    return new Set(offsets.map((offset) => Math.floor(offset / 512)));
  }

  it('hits the data of a small preallocated log, before its last observed write', () => {
    write(0, [1, ...Array(100).fill(0)]);
    write(1, [2, 3]);
    expect(sectorsHit('flip')).toEqual(new Set([0]));
    expect(corruption.damage({ damage: 'truncate' })).toHaveProperty('reason');
  });

  it('truncates a file that is updated in place, behind its last write', () => {
    write(0, [1, 2, 3]);
    write(0, [4]);
    expect(sectorsHit('truncate')).toEqual(new Set([1]));
  });

  it('does not take a change of attributes for a rename', () => {
    write(0, [1, 2, 3]);
    utimesSync(file, 0, 0);
    expect(corruption.damage({ damage: 'truncate' })).toHaveProperty('reason');
  });

  it('a lost write reverts a sector to its content before the load', async () => {
    write(0, [1, 2, 3]);
    await corruption.watch.start();
    corruption.watch.stop();
    write(1, [8]);
    write(2, [9]);
    expect(corruption.damage({ damage: 'lost-write' })).toEqual({ file: 'log', offset: 512, bytes: 512 });
    expect(readFileSync(file)[512]).toBe(2);
  });

  it('matches a pattern, relative to a volume, and repairs a file that was renamed', () => {
    corruption = new FileCorruption(directory, true);
    mkdirSync(join(directory, '0/wal'), { recursive: true });
    for (const name of ['0/wal/a', '0/b']) writeFileSync(join(directory, name), CONTENT);
    expect(corruption.damage({ damage: 'flip', file: 'c' }).reason).toContain('the files are b, wal/a');
    expect(corruption.damage({ damage: 'flip', file: 'wal/*' }).file).toBe('wal/a');
    renameSync(join(directory, '0/wal/a'), join(directory, '0/c'));
    expect(corruption.repair()).toEqual(['c']);
    expect(readFileSync(join(directory, '0/c'))).toEqual(CONTENT);
  });

  it.each([
    ['a link to a file', (data) => symlinkSync(file, join(data, 'link'))],
    ['a link to a directory', (data) => symlinkSync(directory, join(data, 'link'))],
    ['a hard link', (data) => linkSync(file, join(data, 'link'))],
    ['a dangling link', (data) => symlinkSync('nowhere', join(data, 'link'))],
  ])('does not leave the data directory through %s', (_, link) => {
    const data = join(directory, 'data');
    mkdirSync(data);
    writeFileSync(file, CONTENT);
    link(data);
    expect(new FileCorruption(data).damage({ damage: 'flip' })).toHaveProperty('reason');
    expect(readFileSync(file)).toEqual(CONTENT);
  });

  it('hits a file whose hard links are all in the directory', () => {
    writeFileSync(file, CONTENT);
    linkSync(file, `${file}.snapshot`);
    expect(corruption.damage({ damage: 'flip' })).toHaveProperty('file');
  });

  it('skips a file that is too short', () => {
    writeFileSync(file, CONTENT.subarray(0, SAFE_BYTES));
    expect(corruption.damage({ damage: 'flip' })).toHaveProperty('reason');
  });

  it('repeatedly truncates a file that was renamed into place', async () => {
    await writeAside();
    for (let i = 0; i < 3; i++) {
      const { offset, bytes } = corruption.damage({ damage: 'truncate' });
      expect(offset + bytes).toBe(CONTENT.length);
      expect(readFileSync(file)).toEqual(CONTENT.subarray(0, offset));
      expect(corruption.repair()).toEqual(['log']);
      expect(readFileSync(file)).toEqual(CONTENT);
    }
  });

  it('does not overwrite what the program has written since', async () => {
    await writeAside();
    corruption.damage({ damage: 'truncate' });
    appendFileSync(file, 'new');
    const left = readFileSync(file);
    expect(corruption.repair()).toEqual([]);
    expect(readFileSync(file)).toEqual(left);
    corruption.damage({ damage: 'flip' });
    rmSync(file);
    expect(corruption.repair()).toEqual([]);
  });
});

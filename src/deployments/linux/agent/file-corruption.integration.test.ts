/** Which parts of a file are corrupted, which never are, and what a repair restores. */
import {
  appendFileSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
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
      const damage = corruption.damage('flip')!;
      expect(damage).toMatchObject({ file: 'log', bytes: 8 });
      expect(damage.offset).toBeLessThan(CONTENT.length - SAFE_BYTES);
    }
    expect(readFileSync(file)).not.toEqual(CONTENT);
    expect(corruption.damage('truncate')).toBe(null);
    corruption.repair();
    expect(readFileSync(file)).toEqual(CONTENT);
  });

  it.each(['misdirected-write', 'lost-write'] as const)(
    '%s replaces one sector, away from the end',
    (kind) => {
      const content = Buffer.from(CONTENT.map((_, i) => 1 + Math.floor(i / 512)));
      writeFileSync(file, content);
      const { offset, bytes } = corruption.damage(kind)!;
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

  it('a later lost write reverts to the content at the previous one', () => {
    writeFileSync(file, CONTENT);
    corruption.damage('lost-write');
    corruption.repair();
    writeFileSync(file, Buffer.from(CONTENT).fill('y', 512, 1024));
    expect(corruption.damage('lost-write')).toEqual({ file: 'log', offset: 512, bytes: 512 });
    expect(readFileSync(file)).toEqual(CONTENT);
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
    expect(new FileCorruption(data).damage('flip')).toBe(null);
    expect(readFileSync(file)).toEqual(CONTENT);
  });

  it('hits a file whose hard links are all in the directory', () => {
    writeFileSync(file, CONTENT);
    linkSync(file, `${file}.snapshot`);
    expect(corruption.damage('flip')).not.toBe(null);
  });

  it('skips a file that is too short', () => {
    writeFileSync(file, CONTENT.subarray(0, SAFE_BYTES));
    expect(corruption.damage('flip')).toBe(null);
  });

  it('repeatedly truncates a file that was renamed into place', async () => {
    await writeAside();
    for (let i = 0; i < 3; i++) {
      const { offset, bytes } = corruption.damage('truncate')!;
      expect(offset + bytes).toBe(CONTENT.length);
      expect(readFileSync(file)).toEqual(CONTENT.subarray(0, offset));
      expect(corruption.repair()).toEqual(['log']);
      expect(readFileSync(file)).toEqual(CONTENT);
    }
  });

  it('does not overwrite what the program has written since', async () => {
    await writeAside();
    corruption.damage('truncate');
    appendFileSync(file, 'new');
    const left = readFileSync(file);
    expect(corruption.repair()).toEqual([]);
    expect(readFileSync(file)).toEqual(left);
    corruption.damage('flip');
    rmSync(file);
    expect(corruption.repair()).toEqual([]);
  });
});

/**
 * Writes simulated disks to the real one. A program chooses the names, so nothing here follows or creates a
 * link, or replaces a file.
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import type { DiskEntry } from '../core/inspection.ts';
import { errnoOf, fileError, guarded } from './file-errors.ts';

/** Throws `BadInputError` unless `dir` is an empty directory or does not exist. */
export function checkEmpty(dir: string): void {
  try {
    if (readdirSync(dir).length === 0) return;
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return;
    if (errnoOf(thrown) !== 'ENOTDIR') throw fileError(thrown, { verb: 'read', path: dir });
  }
  throw new BadInputError('bad-option', `--disk needs a new or empty directory, which ${dir} is not`);
}

/** Writes one disk into a new directory in `dir`, and returns that. Symbolic links are omitted. */
export function writeDisk(dir: string, node: string, entries: readonly DiskEntry[]): string {
  const root = path.resolve(dir, fileNameOf(node));
  guarded({ verb: 'create', path: root }, () => {
    mkdirSync(path.dirname(root), { recursive: true });
    mkdirSync(root);
  });
  for (const entry of entries) {
    const file = path.join(root, ...entry.path.map(fileNameOf));
    guarded({ verb: 'write', path: file }, () => {
      if (entry.type === 'directory') mkdirSync(file);
      if (entry.type === 'file') writeFileSync(file, entry.content, { flag: 'wx' });
    });
  }
  return root;
}

/** The names of a program on `Env` are any strings. One that would be a path here is percent-encoded. */
function fileNameOf(name: string): string {
  const encoded = (text: string) => `%${text.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  if (/^\.{0,2}$/.test(name)) return name.replaceAll('.', encoded) || '%';
  return name.replace(process.platform === 'win32' ? /[/\\\0:]/g : /[/\0]/g, encoded);
}

/** Imports images from an OCI layout or a `docker save` archive, which needs no engine. */
import * as fs from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import type { Image } from './image.ts';
import { type ImportOptions, type ImportSource, importImages } from './import.ts';
import { directoryMembers, stagedMembers } from './members.ts';
import { normalizedReference } from './reference.ts';
import { chunksOf } from './tar.ts';

export { normalizedReference } from './reference.ts';

/** An archive is read again if its record has an earlier format, which lacks the digests. */
const RECORD_FORMAT = 2;

/** `images` comes from `importArchive`. A digest identifies an image under any name. */
export function findImage(images: ReadonlyMap<string, Image>, reference: string): Image | undefined {
  return images.get(normalizedReference(reference)) ?? images.get(reference.split('@')[1] ?? '');
}

/**
 * `file` is a tar, plain or compressed, or a directory. The keys of the result are normalized references; an
 * image without a name has its id as its key. The digests of its manifests are keys too.
 */
export async function importArchive(
  file: string,
  options: ImportOptions = {},
): Promise<ReadonlyMap<string, Image>> {
  const isDirectory = checkedStats(file).isDirectory();
  // The manifests of a directory name everything else in it by digest.
  const decisive = isDirectory
    ? ['manifest.json', 'index.json'].map((name) => path.join(file, name))
    : [file];
  const source: ImportSource = {
    name: file,
    key: fs.realpathSync(file),
    version: [RECORD_FORMAT, ...decisive.map(versionOf)].join(' '),
    async read(staging, storeAll) {
      if (isDirectory) return storeAll(directoryMembers(file));
      options.onProgress?.(`reading ${file}`);
      return storeAll(await stagedMembers(chunksOf(file), staging, options.signal));
    },
  };
  return importImages(source, options);
}

function checkedStats(file: string): fs.Stats {
  const rejection = (problem: string): BadInputError =>
    new BadInputError('bad-image', `cannot import ${file}: ${problem}`);
  if (!fs.existsSync(file)) throw rejection('the file does not exist');
  const stats = fs.statSync(file);
  if (!stats.isFile() && !stats.isDirectory()) throw rejection('it is neither a file nor a directory');
  if (stats.isFile() && stats.size === 0) throw rejection('the file is empty');
  try {
    fs.accessSync(file, fs.constants.R_OK | (stats.isDirectory() ? fs.constants.X_OK : 0));
  } catch {
    throw rejection('permission denied');
  }
  return stats;
}

/** Unlike the time of the last modification, that of the last change cannot be set back. */
function versionOf(file: string): string {
  const stats = fs.statSync(file, { bigint: true, throwIfNoEntry: false });
  return [stats?.ino, stats?.size, stats?.mtimeNs, stats?.ctimeNs].join('-');
}

/** Packs files for the machine of a node. */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

const ARCHIVE_BYTES_MAX = 512 * 1024 * 1024;

/** A tar.gz file. `names` are the arguments of `tar`, and may include options. */
export async function archiveOf(directory: string, names: readonly string[]): Promise<Buffer> {
  const options = { encoding: 'buffer', stripFinalNewline: false, maxBuffer: ARCHIVE_BYTES_MAX } as const;
  const { execa } = await import('execa');
  const { stdout } = await execa('tar', ['-ch', '-C', directory, ...names], options);
  // Level 1 gives most of the compression in a fraction of the time; the Node binary is about 100 MB.
  return promisify(gzip)(stdout, { level: 1 });
}

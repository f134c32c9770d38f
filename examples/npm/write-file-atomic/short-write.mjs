/**
 * Shows the truncation without faultline. Give it a directory on a file system with less than 1 MB free:
 *
 *   unshare -rm sh -c 'mount -t tmpfs -o size=256k none /mnt && node short-write.mjs /mnt'
 */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import writeFileAtomic from 'write-file-atomic';

const BYTES = 1_000_000;
const directory = mkdtempSync(join(process.argv[2], 'short-write-'));
const file = join(directory, 'file');
try {
  await writeFileAtomic(file, 'the old content');
  await writeFileAtomic(file, 'x'.repeat(BYTES));
  console.log(`the write succeeded, and the file has ${statSync(file).size} of ${BYTES} bytes`);
} finally {
  rmSync(directory, { recursive: true });
}

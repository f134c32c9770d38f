/** Replaces a file so that neither a power failure nor a full disk can damage it. The controls use it. */
import { open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';

export async function syncDirectory(path) {
  const directory = await open(path, 'r');
  await directory.sync().finally(() => directory.close());
}

/** Calls for the same file must not overlap. */
export async function writeDurably(path, text) {
  const file = await open(`${path}.new`, 'w');
  try {
    // Unlike `write`, `writeFile` continues after a short write, and so runs into the error.
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(`${path}.new`, path);
  await syncDirectory(dirname(path));
}

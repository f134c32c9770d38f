/** Finds and reads the files of a user's npm package. */

import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The first file of this name in or above one of the directories. */
export function nearest(
  name: string,
  directories: readonly string[],
  disk: { existsSync(file: string): boolean },
): string | undefined {
  for (let directory of directories)
    for (; directory !== path.dirname(directory); directory = path.dirname(directory))
      if (disk.existsSync(path.join(directory, name))) return path.join(directory, name);
  return undefined;
}

/** Empty if the file is absent or is not JSON. The package manager reports such a file itself. */
export function manifestFields(file: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')));
  } catch {
    return {};
  }
}

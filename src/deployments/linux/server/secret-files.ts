/** The `files` of a server that hold an `{env.NAME}`. Run directories get shared, so these must not stay. */
import { realpathSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ServerSpec } from './spec.ts';

export function removeSecretFiles({ dataDirectory, command }: ServerSpec): void {
  for (const name of command.secretFiles ?? []) {
    try {
      const file = join(realpathSync(dataDirectory), name);
      // The server may have replaced a directory with a link to files that are not the run's.
      if (realpathSync(dirname(file)) === dirname(file)) unlinkSync(file);
    } catch {
      // The server or a disk fault may have removed the file, and the rest of the cleanup must continue.
    }
  }
}

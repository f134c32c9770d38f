/** The directory of a real cluster that is not stored, such as that of a client's check. */
import { mkdirSync, mkdtempSync, rmdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { UNSTORED_RUN_PREFIX } from '../../core/runs-layout.ts';

export interface TemporaryRunDirectory {
  readonly path: string;
  remove(): void;
}

/** See `ClusterSpec.runsDir`. Without one that can be written to, the system's temporary directory serves. */
export function temporaryRunDirectory(runsDir: string | undefined): TemporaryRunDirectory {
  const { path, isParentNew } = besideRuns(runsDir) ?? {
    path: mkdtempSync(resolve(tmpdir(), 'faultline-')),
    isParentNew: false,
  };
  return {
    path,
    remove() {
      rmSync(path, { recursive: true, force: true });
      try {
        if (isParentNew) rmdirSync(dirname(path));
      } catch {
        // Another run has begun to use it.
      }
    },
  };
}

function besideRuns(runsDir: string | undefined): { path: string; isParentNew: boolean } | undefined {
  if (runsDir === undefined) return undefined;
  try {
    const isParentNew = mkdirSync(runsDir, { recursive: true }) !== undefined;
    return { path: mkdtempSync(join(resolve(runsDir), UNSTORED_RUN_PREFIX)), isParentNew };
  } catch {
    return undefined;
  }
}

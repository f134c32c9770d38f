/** Records the versions, platform and commit of a run, so that it can be reproduced years later. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Provenance } from '../core/verdict/run-result.ts';
import { faultlineVersion } from './version.ts';

/** Only for a hang: `git status` takes seconds in a large repository or on a busy disk. */
const GIT_TIMEOUT_MS = 30_000;

export async function provenanceOf(startedAt: Date): Promise<Provenance> {
  return {
    faultline: faultlineVersion(),
    node: process.version,
    platform: `${process.platform}-${process.arch}`,
    git: await commit(),
    startedAt: startedAt.toISOString(),
  };
}

/** Commit of the working directory; null outside of a repository, or without git. */
async function commit(): Promise<string | null> {
  // No process is started where git would fail anyway.
  if (process.env.GIT_DIR === undefined && !isInRepository(process.cwd())) return null;
  try {
    const head = await git('rev-parse', 'HEAD');
    return (await git('status', '--porcelain', '--untracked-files=no')) === '' ? head : `${head}-dirty`;
  } catch {
    return null;
  }
}

function isInRepository(dir: string): boolean {
  const parent = path.dirname(dir);
  return existsSync(path.join(dir, '.git')) || (parent !== dir && isInRepository(parent));
}

/** Not execa: loading that would be a noticeable part of a short run. */
async function git(...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('git', args, { timeout: GIT_TIMEOUT_MS, maxBuffer: Infinity });
  return stdout.trimEnd();
}

/** Resolves `install.from` to a local directory, from which the files are distributed to the nodes. */
import { mkdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { BadInputError, messageOf } from '../../../core/errors.ts';
import type { ServerTarget } from '../../../target/server-target.ts';
import { runCommand } from '../agent/run-command.ts';

const UNPACK_MS_MAX = 600_000;

/** An archive is unpacked into the run directory, which thereby records what was tested. */
export async function installDirectoryOf(
  { name, install }: ServerTarget,
  runDir: string,
): Promise<{ readonly installFolder?: string }> {
  if (install?.from === undefined) return {};
  const from = resolve(install.from);
  try {
    if (statSync(from).isDirectory()) return { installFolder: from };
    const installFolder = join(runDir, 'server');
    mkdirSync(installFolder);
    await runCommand(['tar', '-xf', from, '--no-same-owner', '-C', installFolder], {
      timeoutMs: UNPACK_MS_MAX,
    });
    return { installFolder };
  } catch (error) {
    const message = `install.from of ${name} must name a directory or a tar archive: ${messageOf(error)}`;
    throw new BadInputError('bad-installation', message);
  }
}

/** The commit and the machine that all figures of a page come from. */
import os from 'node:os';
import { BadInputError } from '../../src/core/errors.ts';
import { git } from '../../src/engine/bisect/repository.ts';
import { plural } from '../../src/text/format.ts';
import { PAGES } from './pages.ts';

export interface Origin {
  readonly commit: string;
  readonly machine: string;
  /** The host name distinguishes two machines of one type. The page does not show it. */
  readonly host: string;
}

/** Rejects a tree with changes. The pages may differ, because the command writes them. */
export async function currentOrigin(root: string): Promise<Origin> {
  // An untracked file counts, because plug-ins are discovered by directory.
  const status = await git(root, ['status', '--porcelain', '--untracked-files=all']);
  const isPage = (line: string): boolean => PAGES.some(({ file }) => file === line.slice(3));
  const changes = status.split('\n').filter((line) => line !== '' && !isPage(line));
  if (changes.length > 0)
    throw new BadInputError(
      'dirty-tree',
      `a page describes one commit, so commit or remove these changes:\n${changes.join('\n')}`,
    );
  const machine = [
    os.cpus()[0]?.model ?? os.arch(),
    plural(os.availableParallelism(), 'core'),
    `${Math.round(os.totalmem() / 2 ** 30)} GiB`,
    os.type(),
    `Node ${process.versions.node}`,
  ].join(', ');
  return { commit: await git(root, ['rev-parse', '--short=8', 'HEAD']), machine, host: os.hostname() };
}

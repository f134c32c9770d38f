/** Reads the user's git repository. Nothing here changes its work tree, its index or a ref. */
import { copyFileSync, existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { type Hunk, hunksOf } from '../../rca/bisect/hunks.ts';
import type { CommitGraph } from '../../rca/bisect.ts';
import type { CommitInfo } from '../../text/bisect.ts';

const REGULAR_FILE = /^100/;
/** A git hook sets these, and they would direct commands for the temporary worktree at the user's. */
export const WITHOUT_GIT_LOCATION = {
  GIT_DIR: undefined,
  GIT_WORK_TREE: undefined,
  GIT_INDEX_FILE: undefined,
};
const SNAPSHOT_AUTHOR = ['-c', 'user.name=faultline', '-c', 'user.email=faultline@localhost'];

interface GitOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Returns the exact output, one character per byte. */
  readonly isRaw?: boolean;
}

/** Runs git without the repository's hooks. */
export async function git(cwd: string, args: readonly string[], options: GitOptions = {}): Promise<string> {
  const { execa } = await import('execa');
  const { failed, code, stdout, stderr } = await execa('git', ['-c', 'core.hooksPath=/dev/null', ...args], {
    cwd,
    env: { ...WITHOUT_GIT_LOCATION, GIT_LITERAL_PATHSPECS: '1', GIT_OPTIONAL_LOCKS: '0', ...options.env },
    stdin: 'ignore',
    reject: false,
    encoding: 'buffer',
    stripFinalNewline: options.isRaw !== true,
    // Ctrl-C must not end git in the middle of a checkout.
    detached: true,
  });
  if (code === 'ENOENT') throw new BadInputError('no-git', 'install git: bisect needs it');
  if (failed)
    throw new FaultlineError('git-failed', `git ${args.join(' ')}: ${Buffer.from(stderr).toString()}`);
  return Buffer.from(stdout).toString(options.isRaw === true ? 'latin1' : 'utf8');
}

/** Null if git fails. */
async function tryGit(cwd: string, args: readonly string[]): Promise<string | null> {
  return git(cwd, args).catch((thrown) => {
    if (thrown instanceof BadInputError || !(thrown instanceof FaultlineError)) throw thrown;
    return null;
  });
}

export class Repository implements CommitGraph {
  readonly root: string;

  private constructor(root: string) {
    this.root = root;
  }

  static async at(dir: string): Promise<Repository> {
    const root = await tryGit(dir, ['rev-parse', '--show-toplevel']);
    if (root !== null) return new Repository(realpathSync(root));
    throw new BadInputError('no-repository', `${dir} is not in a git work tree; run bisect in your project`);
  }

  /** The hash of a commit; null if there is none of that name. */
  resolve(revision: string): Promise<string | null> {
    return tryGit(this.root, [
      'rev-parse',
      '--verify',
      '--quiet',
      '--end-of-options',
      `${revision}^{commit}`,
    ]);
  }

  async isAncestor(ancestor: string, commit: string): Promise<boolean> {
    return (await tryGit(this.root, ['merge-base', '--is-ancestor', ancestor, commit])) !== null;
  }

  /** HEAD; if tracked files have changed, an unreferenced commit on top of it that has the changes. */
  async snapshot(scratch: string): Promise<string> {
    const index = path.resolve(this.root, await git(this.root, ['rev-parse', '--git-path', 'index']));
    const env = { GIT_INDEX_FILE: path.join(scratch, 'index') };
    if (existsSync(index)) copyFileSync(index, env.GIT_INDEX_FILE);
    await git(this.root, ['add', '--update'], { env });
    const tree = await git(this.root, ['write-tree'], { env });
    const [head, headTree] = (await git(this.root, ['rev-parse', 'HEAD', 'HEAD^{tree}'])).split('\n');
    if (tree === headTree) return head!;
    const commit = ['commit-tree', '--no-gpg-sign', tree, '-p', head!, '-m', 'Uncommitted changes'];
    return git(this.root, [...SNAPSHOT_AUTHOR, ...commit]);
  }

  async info(commit: string): Promise<CommitInfo> {
    const args = ['log', '-1', '--no-show-signature', '--format=%an%x00%aI%x00%s', commit, '--'];
    const [author = '', date = '', subject = ''] = (await git(this.root, args)).split('\0');
    return { commit, author, date, subject };
  }

  async candidates(bad: string, good: readonly string[]): Promise<string[]> {
    const lines = await git(this.root, ['rev-list', '--bisect-all', bad, '--not', ...good, '--']);
    return lines.match(/^[0-9a-f]+/gm) ?? [];
  }

  async firstParent(commit: string): Promise<string> {
    const parent = await this.resolve(`${commit}^`);
    if (parent !== null) return parent;
    throw new BadInputError('root-commit', `the failure is already in ${commit}, which has no parent`);
  }

  async hunks(base: string, commit: string): Promise<Hunk[]> {
    const fields = (await git(this.root, ['diff-tree', '-r', '-z', '--no-renames', base, commit])).split(
      '\0',
    );
    const hunks: Hunk[] = [];
    for (let i = 0; i + 1 < fields.length; i += 2) {
      const [oldMode, newMode, before, after] = fields[i]!.slice(1).split(' ') as [
        string,
        string,
        string,
        string,
      ];
      const file = fields[i + 1]!;
      const isEdit = oldMode === newMode && REGULAR_FILE.test(oldMode);
      const edits = isEdit ? await this.#edits(file, before, after) : [];
      hunks.push(...(edits.length === 0 ? [{ file, lines: null }] : edits));
    }
    return hunks;
  }

  /** The content of a blob, one character per byte. */
  read(blob: string): Promise<string> {
    return git(this.root, ['cat-file', 'blob', blob], { isRaw: true });
  }

  async #edits(file: string, before: string, after: string): Promise<Hunk[]> {
    const plain = ['--no-color', '--no-ext-diff', '--no-textconv', '--inter-hunk-context=0'];
    const diff = await git(this.root, ['diff', '-U0', ...plain, before, after], { isRaw: true });
    return hunksOf(file, diff, await this.read(before), await this.read(after));
  }
}

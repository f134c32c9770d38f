/** Whatever a revision's build writes, the user's checkout and installed packages stay as they are. */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { git, Repository } from './repository.ts';
import { Worktree } from './worktree.ts';

const FILES = {
  '.gitignore': 'node_modules\n',
  'lib/index.js': 'mine',
  'node_modules/plain/index.js': 'mine',
  'node_modules/.pnpm/linked@1/index.js': 'mine',
  'chaos/own.js': 'mine',
};
const LINKS = {
  'node_modules/linked': '.pnpm/linked@1',
  'node_modules/workspace': '../lib',
  'chaos/lib': '../lib',
};

/** The first commit has no build script, and the second has this one. */
async function project(build) {
  const top = realpathSync(mkdtempSync(path.join(tmpdir(), 'worktree-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const root = path.join(top, 'project');
  const write = (name, text) => {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  };
  for (const [name, text] of Object.entries(FILES)) write(name, text);
  for (const [name, target] of Object.entries(LINKS)) symlinkSync(target, path.join(root, name));
  await git(root, ['init', '--quiet']);
  const commits = [];
  for (const scripts of [{}, { build }]) {
    write('package.json', JSON.stringify({ scripts }));
    await git(root, ['add', '.gitignore', 'lib', 'package.json']);
    await git(root, [
      '-c',
      'user.name=T',
      '-c',
      'user.email=t@localhost',
      'commit',
      '--no-gpg-sign',
      '-m',
      '.',
    ]);
    commits.push(await git(root, ['rev-parse', 'HEAD']));
  }
  const options = { scratch: top, cwd: '', build: undefined, keep: ['chaos'], modules: [] };
  return { root, commits, worktree: new Worktree({ repository: await Repository.at(root), ...options }) };
}

it('a build writes to copies of packages and kept files, also through their links', async () => {
  const files = ['plain', 'linked', 'workspace'].map((name) => `node_modules/${name}/index.js`);
  files.push('chaos/own.js', 'chaos/lib/index.js');
  const { root, commits, worktree } = await project(files.map((file) => `echo built >${file}`).join(' && '));
  const contents = (dir) => files.map((file) => readFileSync(path.join(dir, file), 'utf8'));
  for (const commit of commits) {
    await worktree.checkOut({ commit });
    expect(contents(worktree.root)).toEqual(files.map(() => 'mine'));
    expect(await worktree.build(new AbortController().signal)).toBe(null);
  }
  expect(contents(worktree.root)).toEqual(files.map(() => 'built\n'));
  await worktree.remove();
  expect(contents(root)).toEqual(files.map(() => 'mine'));
});

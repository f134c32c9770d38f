/** A suite in a git repository, whose state is part of the fingerprint of the code. */
import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { Project } from './project.ts';

const TEST = { seeds: 2, set: { defect: 'none' } };
const git = (project, words) =>
  execa('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...words.split(' ')], {
    cwd: project.dir,
  });

it('--resume tells two dirty states of a repository apart, and ignores results in it', async () => {
  const project = new Project().define({}, TEST);
  for (const words of ['init -q', 'add .', 'commit -q -m first']) await git(project, words);
  project.write('helper.mjs', '// one');
  await project.suite({ out: 'o' });
  project.write('junit.xml', '');
  project.write('o/bundle.js', '');
  expect((await project.suite({ out: 'o', resume: true })).outcome.valid).toBe(true);
  project.write('untracked.mjs', '');
  await expect(project.suite({ out: 'o', resume: true })).rejects.toThrow(/other code/);
  rmSync(project.path('untracked.mjs'));
  project.write('helper.mjs', '// two');
  await expect(project.suite({ out: 'o', resume: true })).rejects.toThrow(/other code/);
});

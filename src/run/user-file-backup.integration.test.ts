import { execSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { UserFiles } from '../deployments/user-files/user-files.ts';
import { UserFileBackup } from './user-file-backup.ts';

it.each([
  ['beside the project', 'project', 'link', '../shared'],
  ['beside the project, with a hidden name', 'project', '.link', '../shared'],
  ['inside the project', 'project', 'link', 'var'],
  ['beside a project that is itself linked', 'linked-project', 'link', '../shared'],
])('saves one copy through a link to a directory %s, which its command restores', async (...row) => {
  const [, project, link, linked] = row;
  const root = fs.mkdtempSync(`${tmpdir()}/faultline-restore-`);
  vi.stubEnv('TMPDIR', root);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    fs.rmSync(root, { recursive: true });
  });
  for (const name of ['shared', 'project/var']) fs.mkdirSync(`${root}/${name}`, { recursive: true });
  fs.symlinkSync('project', `${root}/linked-project`);
  fs.symlinkSync(linked, `${root}/project/${link}`);
  const files = [`${link}/db`, 'a.json'].map((name) => `${root}/${project}/${name}`);
  for (const file of files) fs.writeFileSync(file, 'mine');

  let note = '';
  await new UserFileBackup(new UserFiles(`${root}/${project}`, [], `server ${link}/db`)).during(
    async () => files.map((file) => fs.writeFileSync(file, '')),
    (text) => (note += text),
  );
  expect(note.match(/ is saved as /g)).toHaveLength(2);
  expect(note.split(' changed during')[0]!.split(', ')).toHaveLength(2);
  execSync(note.split('and run: ')[1]!);
  expect(files.map((file) => fs.readFileSync(file, 'utf8'))).toEqual(['mine', 'mine']);
  expect(fs.readlinkSync(`${root}/project/${link}`)).toBe(linked);
});

/** The action's upload fails as a whole for one file that an artifact cannot have. */
import { execFileSync } from 'node:child_process';
import { readdirSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { User } from '../cli/user.ts';

const PACK = fileURLToPath(new URL('../../.github/actions/suite/pack.sh', import.meta.url));

it("packs a node's files that an artifact cannot have, and leaves the others", () => {
  const data = 'night/runs/1/data/n1';
  const names = ['a:b.log', 'why?/inner', '"q"', '-<>|*', 'two\nlines', 'é'];
  const kept = [`${data}/plain [1].log`, 'night/runs/1/result.json'];
  const files = [...names.map((name) => `${data}/${name}`), ...kept];
  const { dir } = new User(Object.fromEntries(files.map((file) => [file, 'text'])));
  execFileSync('mkfifo', [`${dir}/${data}/fifo`]);
  symlinkSync('a:b.log', `${dir}/${data}/current`);
  // A cancelled job runs the script again.
  for (let i = 0; i < 2; i++) execFileSync('bash', [PACK, 'night', 'missing'], { cwd: dir });
  expect(readdirSync(`${dir}/${data}`)).toEqual(['plain [1].log']);
  expect(readdirSync(`${dir}/night`).sort()).toEqual(['packed-files-1.tar.gz', 'runs']);
  execFileSync('tar', ['-xzf', 'packed-files-1.tar.gz'], { cwd: `${dir}/night` });
  expect(readdirSync(`${dir}/${data}`)).toHaveLength(names.length + 3);
});

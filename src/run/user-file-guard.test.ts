import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { UserFileGuard } from './user-file-guard.ts';

let directory: string;
const at = (name: string): string => path.join(directory, name);

beforeEach(() => {
  directory = fs.mkdtempSync(path.join(tmpdir(), 'faultline-guard-'));
  fs.mkdirSync(at('.tmp'));
  vi.stubEnv('TMPDIR', at('.tmp'));
  for (const name of ['a.json', 'db', 'db-wal']) fs.writeFileSync(at(name), `old ${name}`);
  return () => {
    vi.unstubAllEnvs();
    fs.rmSync(directory, { recursive: true });
  };
});

function startedGuard(): UserFileGuard {
  const guard = new UserFileGuard(directory, []);
  guard.begin();
  return guard;
}

it('saves a deleted file, and a database together with its write-ahead log', () => {
  const guard = startedGuard();
  fs.rmSync(at('a.json'));
  fs.appendFileSync(at('db-wal'), 'new');
  const copies = guard
    .saveChangedFiles()
    .map((line) => fs.readFileSync(line.split(' saved as ')[1]!, 'utf8'));
  expect(copies).toEqual(['old a.json', 'old db', 'old db-wal']);
  expect(guard.saveChangedFiles()).toEqual([]);
});

it('leaves no copy if nothing has changed', () => {
  startedGuard().check('tests');
  expect(fs.readdirSync(at('.tmp'))).toEqual([]);
});

it('says which file was too large to save', () => {
  fs.truncateSync(at('a.json'), 65 * 2 ** 20);
  const guard = startedGuard();
  for (const name of ['a.json', 'db']) fs.writeFileSync(at(name), '');
  expect(() => guard.check('tests')).toThrow(/a\.json is not saved.*64 MiB.*db is saved as/s);
});

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { Catalog } from '../catalog.ts';
import { completeCopies, endCheck } from './later-copies.ts';
import { UserFileGuard } from './user-file-guard.ts';

let directory: string;
let notes: string[];
const at = (name: string): string => path.join(directory, name);

beforeEach(() => {
  notes = [];
  directory = fs.mkdtempSync(path.join(tmpdir(), 'faultline-guard-'));
  fs.mkdirSync(at('.tmp'));
  vi.stubEnv('TMPDIR', at('.tmp'));
  for (const name of ['a.json', 'db', 'db-wal']) fs.writeFileSync(at(name), `old ${name}`);
  return () => {
    vi.unstubAllEnvs();
    fs.rmSync(directory, { recursive: true });
  };
});

function write(names: readonly string[], content: string): void {
  for (const name of names) {
    fs.mkdirSync(path.dirname(at(name)), { recursive: true });
    fs.writeFileSync(at(name), content);
  }
}

function notedCopies(): string[] {
  return notes
    .flatMap((line) => line.split(' saved as ')[1] ?? [])
    .map((copy) => fs.readFileSync(copy, 'utf8'));
}

function startedGuard(): UserFileGuard {
  const guard = new UserFileGuard(directory, [], (text) => notes.push(text));
  guard.begin();
  return guard;
}

it('saves a deleted file, and a database together with its write-ahead log', () => {
  const guard = startedGuard();
  fs.rmSync(at('a.json'));
  fs.appendFileSync(at('db-wal'), 'new');
  guard.saveChangedFiles();
  guard.saveChangedFiles();
  expect(notedCopies()).toEqual(['old a.json', 'old db', 'old db-wal']);
});

it('saves every changed file of a database, also a log and a file that the start has replaced', () => {
  const names = ['store/a/CURRENT', 'store/b/CURRENT', 'store/a/1.log', 'store/a/MANIFEST', 'store/a/2.ldb'];
  for (const name of names) write([name], name);
  const guard = new UserFileGuard(directory, [], (text) => notes.push(text));
  fs.rmSync(at('store/a/MANIFEST'));
  guard.begin();
  write(names.slice(0, 3), '');
  expect(() => guard.check('client')).toThrow(
    /1\.log is saved.*MANIFEST is saved.*use \{data\}\/store instead.*mayChange: \["store"\]/s,
  );
  fs.rmSync(at('store/a/2.ldb'));
  guard.saveChangedFiles();
  expect(notedCopies()).toEqual(['store/a/2.ldb']);
});

/** The start of a store that rewrites some of its files, and continues in a new one. */
function guardOfOpenedStores(mayChange = []): UserFileGuard {
  const stores = ['data/users', 'data/notes'];
  for (const store of stores) write([`${store}/CURRENT`, `${store}/LOCK`, `${store}/3.log`], 'mine');
  const guard = new UserFileGuard(directory, mayChange, (text) => notes.push(text));
  for (const store of stores) {
    fs.rmSync(at(`${store}/3.log`));
    write([`${store}/CURRENT`, `${store}/6.log`], '');
  }
  guard.begin();
  return guard;
}

it('stops when a store writes to a file that its start has created', () => {
  const guard = guardOfOpenedStores();
  guard.check('set-up');
  write(['data/notes/6.log'], 'test');
  expect(() => guard.check('client')).toThrow(
    /directory \S*data\/notes has changed.*notes\/3\.log is saved.*To restore.*mayChange: \["data"\]/s,
  );
});

it('lets a store under mayChange write', () => {
  const guard = guardOfOpenedStores(['data']);
  write(['data/notes/6.log'], 'test');
  guard.check('client');
  guard.saveChangedFiles();
  expect(notes).toEqual([]);
});

it('completes the copies after a later run of the same command', () => {
  const catalog = new Catalog();
  endCheck(guardOfOpenedStores(), catalog);
  notes.length = 0;
  fs.rmSync(at('data/notes/LOCK'));
  completeCopies(new Catalog());
  expect(notedCopies()).toEqual([]);
  completeCopies(catalog);
  expect(notedCopies()).toEqual(['mine']);
});

it('saves what only the start has changed', () => {
  guardOfOpenedStores().saveChangedFiles();
  expect(notedCopies()).toEqual(['mine', 'mine', 'mine', 'mine']);
});

it.each([
  ['a directory', ['data/CURRENT', 'data/LOCK'], [], 'data/6.log'],
  ['a database', ['data/db'], ['data/seed.sql'], 'data/db-wal'],
  ['a file beside the log', ['config.json'], [], 'server.log'],
])('does not stop if the start has reset %s', (_, reset, kept, written) => {
  write([...reset, ...kept], 'mine');
  const guard = new UserFileGuard(directory, [], () => {});
  for (const name of reset) {
    write(['new'], '');
    fs.renameSync(at('new'), at(name));
  }
  write([written], '');
  guard.begin();
  write([written], 'test');
  expect(() => guard.check('client')).not.toThrow();
});

it('lists the files that have appeared beside a changed one, also after the stop', () => {
  write(['store/db'], 'mine');
  const guard = startedGuard();
  write(['store/db', 'store/db-wal', 'unrelated/new'], 'test');
  guard.saveChangedFiles();
  write(['store/db-shm'], 'test');
  guard.saveChangedFiles();
  const lists = notes.flatMap((line) => /new files that (.*) lists/.exec(line)?.[1] ?? []);
  expect(lists.map((list) => fs.readFileSync(list, 'utf8').trim().split('\n').sort())).toEqual([
    [at('store/db-shm'), at('store/db-wal')],
  ]);
});

it('neither stops nor saves if only a log has changed', () => {
  write(['server.log'], 'old');
  const guard = startedGuard();
  write(['server.log'], 'old and new');
  guard.check('client');
  guard.saveChangedFiles();
  expect(fs.readdirSync(at('.tmp'))).toEqual([]);
});

it('leaves no copy if nothing has changed', () => {
  startedGuard().check('tests');
  expect(fs.readdirSync(at('.tmp'))).toEqual([]);
});

it('says which file was too large to save', () => {
  fs.truncateSync(at('a.json'), 65 * 2 ** 20);
  const guard = startedGuard();
  for (const name of ['a.json', 'db']) fs.writeFileSync(at(name), '');
  expect(() => guard.check('tests')).toThrow(/a\.json is not saved.*64 MiB.*db is saved as.*incomplete/s);
});

it('saves hidden files without a stop, and ignores the declared directories of tools', () => {
  const data = ['.db', '.data/db.json', 'app/.state/deep/db'];
  const ofTools = ['.a/CACHEDIR.TAG', '.a/v/x', '.b/pyvenv.cfg', '.c/HEAD', '.c/objects/x', '.c/refs/x'];
  write(data, 'mine');
  write(ofTools, 'tool');
  const guard = startedGuard();
  write([...data, ...ofTools], '');
  guard.check('tests');
  expect(notedCopies()).toEqual(['mine', 'mine', 'mine']);
});

it('stops for a hidden file that is too large to save', () => {
  write(['.db'], '');
  fs.truncateSync(at('.db'), 65 * 2 ** 20);
  const guard = startedGuard();
  write(['.db'], '');
  expect(() => guard.check('client')).toThrow(/\.db has changed.*not saved/s);
});

it('sees deletions although a hidden directory exceeds the limit of the scan', () => {
  write(['.db', 'app/data/db', '.big/x'], 'mine');
  for (let i = 0; i < 2000; i++) fs.linkSync(at('.big/x'), at(`.big/${i}`));
  const guard = startedGuard();
  for (const name of ['.db', 'app/data/db']) fs.rmSync(at(name));
  expect(() => guard.check('tests')).toThrow(/data\/db was deleted.*\.db is saved.*Your tests run in/s);
});

import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { UserFiles } from '../deployments/user-files/user-files.ts';
import { UserFileBackup } from './user-file-backup.ts';
import { UserFileGuard } from './user-file-guard.ts';

let directory: string;
const at = (name: string): string => path.join(directory, name);

beforeEach(() => {
  const root = fs.mkdtempSync(path.join(tmpdir(), 'faultline-guard-'));
  directory = path.join(root, 'project');
  fs.mkdirSync(path.join(root, 'tmp'));
  vi.stubEnv('TMPDIR', path.join(root, 'tmp'));
  for (const name of ['a.json', 'db', 'db-wal']) write([name], `old ${name}`);
  return () => {
    vi.unstubAllEnvs();
    fs.rmSync(root, { recursive: true });
  };
});

function write(names: readonly string[], content: string): void {
  for (const name of names) {
    fs.mkdirSync(path.dirname(at(name)), { recursive: true });
    fs.writeFileSync(at(name), content);
  }
}

const backupOf = ({ mayChange = [], run = '' } = {}) =>
  new UserFileBackup(new UserFiles(directory, mayChange, run));

/** What the user is told about a run that makes these changes: its notes, and its error after `STOP`. */
async function told(changes: () => void, backup = backupOf()): Promise<string> {
  const texts: string[] = [];
  await backup
    .during(
      async () => changes(),
      (text) => texts.push(text),
    )
    .catch((error) => texts.push(`STOP ${error.message}`));
  return texts.join('\n');
}

/** The same for a run whose start and first request make these changes. */
function toldAfterCheck({ start = () => {}, request, end = () => {} }, backup = backupOf()): Promise<string> {
  return told(() => {
    const guard = new UserFileGuard(backup);
    start();
    guard.begin();
    request();
    try {
      guard.check('client');
    } finally {
      end();
    }
  }, backup);
}

const copiesIn = (text: string): string[] =>
  [...text.matchAll(/saved as (.+)/g)].map(([, copy]) => fs.readFileSync(copy!, 'utf8'));

describe('a run without a check', () => {
  it('saves a deleted file, and a database together with its write-ahead log', async () => {
    const text = await told(() => {
      fs.rmSync(at('a.json'));
      fs.appendFileSync(at('db-wal'), 'new');
    });
    expect(copiesIn(text)).toEqual(['old a.json', 'old db', 'old db-wal']);
    expect(text).toMatch(/^\S*a\.json, \S*db-wal changed during the run.*mayChange.*cp -R/s);
  });

  it('adds to the copies of an earlier run, and names a file only once', async () => {
    const backup = backupOf();
    const first = await told(() => write(['a.json'], 'first'), backup);
    expect(await told(() => write(['a.json'], 'the second'), backup)).toBe('');
    const third = await told(() => write(['db'], ''), backup);
    const directories = [first, third].map((text) => path.dirname(/saved as (\S+)/.exec(text)![1]!));
    expect(directories[1]).toBe(directories[0]);
    expect(copiesIn(`${first}\n${third}`)).toEqual(['old a.json', 'old db', 'old db-wal']);
  });

  it('saves a private file as a private one', async () => {
    fs.chmodSync(at('a.json'), 0o600);
    const text = await told(() => write(['a.json'], ''));
    expect(fs.statSync(/saved as (\S+)/.exec(text)![1]!).mode & 0o777).toBe(0o600);
  });

  it('counts a write-ahead log as a part of its database under mayChange', async () => {
    expect(await told(() => write(['db', 'db-wal'], ''), backupOf({ mayChange: ['db'] }))).toBe('');
  });

  it('says nothing about files under mayChange, or about the directory of a suite', async () => {
    const files = ['dist/a.js', 'night/suite.json', 'night/results.jsonl'];
    write(files, 'old');
    expect(await told(() => write([...files, 'dist/b.js'], ''), backupOf({ mayChange: ['dist'] }))).toBe('');
  });
});

it('stops for a path beside {dir} that the target names, and keeps its copy among the others', async () => {
  write(['../data/deep/db', '../unnamed'], 'mine');
  const backup = backupOf({ run: '"server --dir={dir}/../data -v"' });
  const text = await toldAfterCheck({ request: () => write(['../data/deep/db', '../unnamed'], '') }, backup);
  expect(text).toMatch(/^STOP.*\{data\} instead of \{dir\}\/\.\.\/data\..*mayChange: \["\.\.\/data"\]/s);
  expect(text).toMatch(/saved as \S*saved-by-faultline-\w+\/data\/deep\/db\n/);
  expect(text.split(' ').at(-1)).toBe(path.dirname(directory));
  expect(copiesIn(text)).toEqual(['mine']);
});

it('saves every changed file of a database, also a log and what the start or the end has deleted', async () => {
  const names = ['store/a/CURRENT', 'store/b/CURRENT', 'store/a/1.log', 'store/a/MANIFEST', 'store/a/2.ldb'];
  for (const name of names) write([name], name);
  const text = await toldAfterCheck({
    start: () => fs.rmSync(at('store/a/MANIFEST')),
    request: () => write(names.slice(0, 3), ''),
    end: () => fs.rmSync(at('store/a/2.ldb')),
  });
  expect(text).toMatch(/^STOP.*use \{data\} instead.*mayChange: \["store"\]/s);
  expect(copiesIn(text).sort()).toEqual(names.toSorted());
});

describe('a store whose start continues in a new file', () => {
  beforeEach(() => write(['data/notes/MANIFEST-2', 'data/notes/LOCK'], 'mine'));
  const start = () => {
    fs.rmSync(at('data/notes/MANIFEST-2'));
    write(['data/notes/6.log'], '');
  };
  const request = () => write(['data/notes/6.log'], 'test');

  it('stops the run when it is written to', async () => {
    const text = await toldAfterCheck({ start, request }, backupOf({ run: 'server {dir}/data' }));
    expect(text).toMatch(/^STOP.*directory \S*data\/notes has changed.*mayChange: \["data"\]/s);
    expect(copiesIn(text)).toEqual(['mine']);
  });

  it('gets copies without a stop if it is only opened', async () => {
    const text = await toldAfterCheck({ start, request: () => {} });
    expect([text.includes('STOP'), copiesIn(text)]).toEqual([false, ['mine']]);
  });

  it('may be written to under mayChange', async () => {
    expect(await toldAfterCheck({ start, request }, backupOf({ mayChange: ['data'] }))).toBe('');
  });
});

it.each([
  ['a whole directory', ['data/CURRENT', 'data/LOCK'], [], 'data/6.log'],
  ['a database', ['data/db'], ['data/seed.sql'], 'data/db-wal'],
  ['a file beside its log', ['dist/b.js'], ['dist/a.js'], 'dist/server.log'],
])('does not stop if the start has replaced %s', async (_, replaced, retained, written) => {
  write([...replaced, ...retained], 'mine');
  const start = () => {
    for (const name of replaced) {
      write(['new'], '');
      fs.renameSync(at('new'), at(name));
    }
    write([written], '');
  };
  expect(await toldAfterCheck({ start, request: () => write([written], 'test') })).not.toContain('STOP');
});

it('lists the files that have appeared beside a changed one, also after the stop', async () => {
  write(['store/db'], 'mine');
  const text = await toldAfterCheck({
    request: () => write(['store/db', 'store/db-wal', 'unrelated/new'], 'a test'),
    end: () => write(['store/db-shm'], 'test'),
  });
  const list = fs.readFileSync(/new files that (.*) lists/.exec(text)![1]!, 'utf8');
  expect(list.trim().split('\n').sort()).toEqual([at('store/db-shm'), at('store/db-wal')]);
});

it.each([
  ['nothing', []],
  ['only a log', ['server.log']],
])('neither stops nor saves if %s has changed', async (_, names) => {
  write(['server.log'], 'old');
  expect(await toldAfterCheck({ request: () => write(names, 'old and new') })).not.toContain('STOP');
  expect(fs.readdirSync(tmpdir())).toEqual([]);
});

it.each([
  ['cache/dump.rdb', 'other'],
  ['logs/app.db', 'olD and longer'],
  ['store.log', 'ol'],
  ['data/latest/db', 'other'],
  ['runs/db', 'other'],
])('saves %s, whatever its name suggests, if it has lost content', async (name, content) => {
  write([name], 'old');
  const backup = backupOf();
  expect(copiesIn(await told(() => write([name], content), backup))).toEqual(['old']);
  expect(backup.copyDirectory).toEqual(expect.any(String));
});

it('saves a log that a later run overwrites, and never one that only grows, however large', async () => {
  write(['a.log', 'large.log'], 'old');
  fs.truncateSync(at('large.log'), 65 * 2 ** 20);
  const backup = backupOf();
  await told(() => ['a.log', 'large.log'].map((name) => fs.appendFileSync(at(name), 'new')), backup);
  expect(backup.copyDirectory).toBeUndefined();
  expect(copiesIn(await told(() => write(['a.log'], ''), backup))).toEqual(['old']);
});

it('says nothing about a stored run', async () => {
  const run = '20200101T000000.000Z-a';
  const store = () => {
    write([`runs/${run}/result.json`, `runs/suites/${run}/x`], '');
    fs.symlinkSync(run, at('runs/latest'));
    throw new Error('failed');
  };
  expect(await told(store)).toBe('STOP failed');
});

it('does not advise mayChange if the workload must start without data', async () => {
  const backup = Object.assign(backupOf(), { needsEmptyStore: true });
  const stop = await toldAfterCheck({ request: () => write(['db'], '') }, backup);
  for (const text of [stop, await told(() => write(['a.json'], ''), backup)]) {
    expect(text).toMatch(/\{data\}.*must start without data/s);
    expect(text).not.toContain('mayChange');
  }
});

it('says which file was too large to save, and then offers no step to restore', async () => {
  fs.truncateSync(at('a.json'), 65 * 2 ** 20);
  const backup = backupOf();
  expect(await toldAfterCheck({ request: () => write(['a.json', 'db', 'new'], '') }, backup)).toMatch(
    /^STOP.*a\.json is not saved.*64 MiB.*db is saved as.*incomplete[^\n]*$/s,
  );
  expect(backup.copyDirectory).toBeNull();
});

it('names a file under mayChange beside an error, without the advice to list it there', async () => {
  const fail = () => {
    write(['db'], '');
    throw new Error('old data');
  };
  expect(await told(fail, backupOf({ mayChange: ['db'] }))).toMatch(/^\S*db changed[^\n]*\nSTOP old data$/);
});

it('says nothing if only the hidden directories of tools have changed', async () => {
  const ofTools = ['.a/CACHEDIR.TAG', '.a/v/x', '.b/pyvenv.cfg', '.c/HEAD', '.c/objects/x', '.c/refs/x'];
  write(ofTools, 'tool');
  expect(await toldAfterCheck({ request: () => write([...ofTools, '.a/new'], '') })).toBe('');
});

it("saves hidden files without a stop, and ignores git's files", async () => {
  const data = ['.db', '.data/db.json', 'app/.state/deep/db'];
  const ofTools = ['.c/HEAD', '.c/objects/x', '.c/refs/x'];
  write(data, 'mine');
  write(ofTools, 'tool');
  const text = await toldAfterCheck({ request: () => write([...data, ...ofTools], '') });
  expect([text.includes('STOP'), copiesIn(text)]).toEqual([false, ['mine', 'mine', 'mine']]);
});

it('stops for a hidden file that is too large to save', async () => {
  write(['.db'], '');
  fs.truncateSync(at('.db'), 65 * 2 ** 20);
  expect(await toldAfterCheck({ request: () => write(['.db'], '') })).toMatch(
    /^STOP.*\.db has changed.*not saved/s,
  );
});

it('sees deletions although a hidden directory exceeds the limit of the scan', async () => {
  write(['.db', 'app/data/db', '.big/x'], 'mine');
  for (let i = 0; i < 2000; i++) fs.linkSync(at('.big/x'), at(`.big/${i}`));
  const request = () => {
    for (const name of ['.db', 'app/data/db']) fs.rmSync(at(name));
  };
  expect(await toldAfterCheck({ request })).toMatch(
    /^faultline does not watch all of your files in \S*\.big,.*\nSTOP.*data\/db was deleted.*\.db is saved/s,
  );
});

it('names the copy of a hidden file before the run goes on', async () => {
  write(['.db'], 'mine');
  const backup = backupOf();
  const notes: string[] = [];
  const run = async () => {
    const guard = new UserFileGuard(backup);
    guard.begin();
    write(['.db'], '');
    guard.check('client');
    return notes.join('\n');
  };
  const early = await backup.during(run, (text) => notes.push(text));
  expect([copiesIn(early), notes.length]).toEqual([['mine'], 1]);
});

it('saves and names a copy if the process exits during the run', async () => {
  const others = process.listeners('exit');
  const text = await told(() => {
    write(['a.json'], '');
    process.listeners('exit').find((each) => !others.includes(each))!(130);
    expect(fs.readdirSync(tmpdir())).toHaveLength(1);
  });
  expect([text.includes('STOP'), copiesIn(text)]).toEqual([false, ['old a.json']]);
  expect(process.listeners('exit')).toEqual(others);
});

describe('a project with more than the guard can hold', () => {
  /** Makes `count` names for one sparse file. */
  function crowd(name: (i: number) => string, count: number, size = 0): void {
    write([name(0)], '');
    fs.truncateSync(at(name(0)), size);
    for (let i = 1; i < count; i++) {
      fs.mkdirSync(path.dirname(at(name(i))), { recursive: true });
      fs.linkSync(at(name(0)), at(name(i)));
    }
  }
  const change = (name: string, run = '') =>
    toldAfterCheck({ request: () => write([name], '') }, backupOf({ run }));
  const LARGE = 'x'.repeat(2 ** 20);

  it.each([['target/CACHEDIR.TAG'], ['target/unmarked']])('copies a database before %s', async (marker) => {
    write([marker], '');
    crowd((i) => `target/deps/${i}`, 300, 250_000);
    write(['store'], LARGE);
    expect(copiesIn(await change('store'))[0]).toHaveLength(LARGE.length);
  });

  it.each([
    ['env/pyvenv.cfg', /^STOP/],
    ['env/unmarked', /^faultline does not watch all of your files in \S*env\/lib\/.*\nSTOP/],
  ])('finds a deep database beside %s', async (marker, start) => {
    write([marker, 'a/b/c/d/e/store'], 'mine');
    crowd((i) => `env/lib/p${i % 50}/${i}.py`, 2100);
    const text = await change('a/b/c/d/e/store');
    expect([text, copiesIn(text)]).toEqual([expect.stringMatching(start), ['mine']]);
  });

  it.each(['server {dir}/out/z', '{"db":"sqlite:out/z?mode=rw"}'])(
    'watches and copies the file of %s first',
    async (run) => {
      crowd((i) => `out/${i}`, 2100, 40_000);
      write(['out/z'], LARGE);
      expect(copiesIn(await change('out/z', run))[0]).toHaveLength(LARGE.length);
    },
  );

  it('still stops for a database among build output', async () => {
    write(['target/CACHEDIR.TAG', 'target/app.db'], 'mine');
    const text = await change('target/app.db');
    expect([text.startsWith('STOP'), copiesIn(text)]).toEqual([true, ['mine']]);
  });
});

it('watches what a symbolic link leads to, and a path with a space', async () => {
  write(['../shared/db', '../my data/db'], 'mine');
  fs.symlinkSync('../shared', at('link'));
  const backup = backupOf({ run: '["server","{dir}/../my data"]' });
  expect(copiesIn(await told(() => write(['link/db', '../my data/db'], ''), backup))).toEqual([
    'mine',
    'mine',
  ]);
});

it('lets mayChange name a symbolic link', async () => {
  write(['../shared/db'], 'mine');
  fs.symlinkSync('../shared', at('link'));
  expect(await told(() => write(['link/db'], ''), backupOf({ mayChange: ['link'] }))).toBe('');
});

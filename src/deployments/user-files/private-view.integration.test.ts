import { execFile, execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { PrivateView } from './private-view.ts';
import { UserFiles } from './user-files.ts';

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

let directory: string;
let notes: string[];
const at = (name: string): string => path.join(directory, name);
const read = (name: string) => (fs.existsSync(at(name)) ? fs.readFileSync(at(name), 'utf8') : undefined);

function write(...names: string[]): void {
  for (const name of names) {
    fs.mkdirSync(path.dirname(at(name)), { recursive: true });
    fs.writeFileSync(at(name), 'mine');
  }
}

beforeEach(() => {
  const root = fs.realpathSync(fs.mkdtempSync(path.join(tmpdir(), 'faultline-view-')));
  directory = path.join(root, 'work', 'a,b: c\\d "e"');
  notes = [];
  write('db', 'runs/1/log');
  return () => {
    vi.unstubAllEnvs();
    fs.rmSync(root, { recursive: true });
  };
});

function open({ mayChange = [], text = '', ...others } = {}) {
  const onNote = (note: string) => void notes.push(note);
  const spec = { runDir: at('runs/1'), onNote, onWarning: onNote, ...others };
  return PrivateView.open(new UserFiles(directory, mayChange, text), spec);
}

/** Runs each script as a program of its own in one view, and returns the output of the last. */
async function inView(scripts: string[], options = {}): Promise<string> {
  const view = (await open(options))!;
  expect(notes).toEqual([]);
  const [program, ...args] = view.wrapper(directory);
  let stdout = '';
  for (const script of scripts)
    ({ stdout } = await promisify(execFile)(program, [...args, 'sh', '-ec', script]));
  await view.close();
  return stdout;
}

describe.skipIf(!canMount)(`a private view${canMount ? '' : ' (NOT TESTED, it needs root)'}`, () => {
  it('shares the writes among its programs, and with nothing else', async () => {
    write('old/file', 'gone');
    const changes = 'echo ours >>db; mv old renamed; rm gone; echo new >new';
    expect(await inView([changes, 'cat db renamed/file new'])).toBe('mineours\nminenew\n');
    expect(['db', 'old/file', 'gone', 'new'].map(read)).toEqual(['mine', 'mine', 'mine', undefined]);
    expect(await inView(['cat db'])).toBe('mine');
  });

  it("really writes the run's directory, and leaves nothing else there", async () => {
    await inView(['echo data >runs/1/data']);
    expect(fs.readdirSync(at('runs/1')).sort()).toEqual(['data', 'log']);
  });

  it('covers the paths beside the directory that are named or linked', async () => {
    write('../../named/db', '../../linked/db');
    fs.symlinkSync('../../linked', at('link'));
    const changes = 'cd ../../named; echo >new; mv new db; echo >db-wal; echo >../linked/db';
    await inView([changes], { text: 'server {dir}/../../named/db' });
    expect(['../../named/db', '../../named/db-wal', 'link/db'].map(read)).toEqual([
      'mine',
      undefined,
      'mine',
    ]);
  });

  it('writes the paths of mayChange, however a program changes them', async () => {
    write('replaced', 'deleted', 'dist/old', 'store/a/1', 'store/same');
    const mayChange = ['db', 'replaced', 'deleted', 'dist', 'store', 'new/file', 'reports/', 'never'];
    const changes = `printf 1 >>db; printf 2 >db-wal; printf 3 >t; mv t replaced; rm -r deleted dist
      mkdir -p dist new reports/deep; printf 4 >dist/new; mv store/a store/b
      printf 5 >new/file; printf 6 >new/other
      printf 7 >reports/deep/x; chmod 600 reports/deep/x; ln -s deep/x reports/link`;
    await inView([changes], { mayChange });
    const expected = {
      ...{ db: 'mine1', 'db-wal': '2', replaced: '3', 'dist/new': '4', 'new/file': '5', 'reports/link': '7' },
      ...{ 'store/b/1': 'mine', 'store/same': 'mine' },
    };
    expect(Object.keys(expected).map(read)).toEqual(Object.values(expected));
    expect(
      ['deleted', 'dist/old', 'store/a', 'new/other', 'never'].filter((n) => fs.existsSync(at(n))),
    ).toEqual([]);
    expect(fs.statSync(at('reports/deep/x')).mode & 0o777).toBe(0o600);
  });

  it.each(['db', '.'])('discards what a check writes under mayChange: [%s]', async (allowed) => {
    await inView(['printf 1 >>db'], { mayChange: [allowed], isForCheck: true });
    expect(read('db')).toBe('mine');
  });

  it.each([
    [['disk.power-failure'], ['cache/db.json', 'db', 'logs/app.db', 'logs/state']],
    [['process.kill'], undefined],
  ])('with the faults %j, warns of the data in %j', async (needs, expected) => {
    write('logs/state', 'logs/out', 'cache/other');
    const view = (await open({ mayChange: ['db'], needs }))!;
    const [program, ...args] = view.wrapper(directory);
    view.onNodesStarted();
    const changes = `sleep 0.02; echo 1 >>db; echo {} >cache/db.json; printf 'a\\0' >logs/app.db
      echo rewritten >logs/state; echo line >>logs/out; echo line >new.log`;
    execFileSync(program, [...args, 'sh', '-ec', changes]);
    await view.close();
    const files = view.diskReach?.warningDetails?.[0]?.data.files as string[] | undefined;
    expect(files?.toSorted()).toEqual(expected?.map((name) => path.relative('', at(name))));
  });

  it('is not made if every file may change', async () => {
    expect([await open({ mayChange: ['.'] }), notes]).toEqual([undefined, []]);
  });

  it('shows and protects a file system that is mounted below the directory', async () => {
    fs.mkdirSync(at('volume'));
    execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', at('volume')]);
    try {
      write('volume/db');
      expect([await inView(['printf 1 >>volume/db; cat volume/db']), read('volume/db')]).toEqual([
        'mine1',
        'mine',
      ]);
    } finally {
      execFileSync('umount', [at('volume')]);
    }
  });

  it('reaches a Unix socket that listens outside, and has sockets of its own', async () => {
    const server = createServer((socket) => socket.end('outside'));
    await new Promise<void>((resolve) => server.listen(at('s'), resolve));
    onTestFinished(() => void server.close());
    const relay = `net.createServer((c) => net.connect('s').pipe(c)).listen('own').unref();
      net.connect('own').pipe(process.stdout)`;
    expect(await inView([`'${process.execPath}' -e "${relay}"`])).toBe('outside');
  });

  it('names the data that was written after the start', async () => {
    write('target/CACHEDIR.TAG');
    const view = (await open({ mayChange: ['report'] }))!;
    const [program, ...args] = view.wrapper(directory);
    execFileSync(program, [...args, 'touch', 'built']);
    // The time of a file has the resolution of the kernel's tick.
    const nextTick = () => new Promise((resolve) => setTimeout(resolve, 20));
    await nextTick();
    view.onNodesStarted();
    await nextTick();
    execFileSync(program, [...args, 'touch', 'db', 'report', 'server.log', 'target/x']);
    await view.close();
    expect(notes).toEqual([
      expect.stringContaining(`copy of ${path.relative('', at('db'))}; your own files`),
    ]);
  });

  it('says why it cannot be mounted', async () => {
    fs.writeFileSync(at('mount'), '#!/bin/sh\necho "mount: unknown type" >&2; exit 32', { mode: 0o755 });
    const bin = path.join(directory, '../bin');
    fs.symlinkSync(directory, bin);
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
    expect([await open(), notes]).toEqual([
      undefined,
      [expect.stringMatching(/can write to your.*unknown type$/)],
    ]);
    expect(fs.readdirSync(at('runs/1'))).toEqual(['log']);
  });
});

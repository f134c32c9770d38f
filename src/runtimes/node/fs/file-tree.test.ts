import realFs from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SimWorld } from '../../../sim/world.ts';
import { runEvents, startProgram } from './testing/program.ts';

let installed = '';
let unrelated = '';

beforeAll(() => {
  // Under /tmp, where the real disk is otherwise hidden.
  installed = realFs.mkdtempSync('/tmp/faultline-installed-');
  unrelated = realFs.mkdtempSync('/tmp/faultline-unrelated-');
  realFs.mkdirSync(join(installed, 'views'));
  realFs.writeFileSync(join(installed, 'views/page.html'), 'real');
  realFs.writeFileSync(join(installed, 'config.json'), '{}');
  realFs.symlinkSync('views', join(installed, 'link'));
});

afterAll(() => {
  for (const directory of [installed, unrelated]) realFs.rmSync(directory, { recursive: true });
});

function start(seed = 1) {
  const world = new SimWorld({ seed, nodes: ['n1', 'n2'] });
  world.addMachine('c0', 'c0', null);
  const [n1, n2, client] = ['n1', 'n2', 'c0'].map((node) =>
    startProgram(world, node, `${installed}/main.js`),
  );
  return { world, program: n1!, fs: n1!.fs, other: n2!.fs, client: client!.fs };
}

function realState(): unknown {
  return realFs.readdirSync(installed, { recursive: true, encoding: 'utf8' }).map((path) => {
    const { size, mode, mtimeMs, ctimeMs } = realFs.lstatSync(join(installed, path));
    return [path, size, mode, mtimeMs, ctimeMs];
  });
}

describe('the real disk', () => {
  it('is readable beside the program', () => {
    const { fs } = start();
    expect(fs.readdirSync(installed)).toEqual(['config.json', 'link', 'views']);
    expect(fs.statSync(`${installed}/link/page.html`).size).toBe(4);
    expect(fs.readFileSync(`${installed}/link/page.html`, 'utf8')).toBe('real');
  });

  it('shows nothing that depends on when the files were installed', () => {
    const file = `${installed}/config.json`;
    const before = start().fs.statSync(file);
    realFs.rmSync(file);
    realFs.writeFileSync(file, '{}');
    realFs.utimesSync(file, 5, 5);
    expect({ ...start().fs.statSync(file) }).toEqual({ ...before });
  });

  it('is never written, in any form of the API', async () => {
    const before = realState();
    const { world, fs, other } = start();
    const at = (path: string) => join(installed, path);
    fs.appendFileSync(at('link/page.html'), ' and simulated');
    fs.chmodSync(at('config.json'), 0o600);
    fs.utimesSync(at('config.json'), 1, 1);
    fs.cpSync(at('views'), at('copy'), { recursive: true });
    fs.rm(at('views'), { recursive: true }, () => {});
    fs.createWriteStream(at('stream')).end('x');
    new (fs.WriteStream as unknown as new (path: string) => realFs.WriteStream)(at('constructed')).end('x');
    void fs.promises.open(at('handle'), 'w').then((handle) => handle.createWriteStream().end('x'));
    void fs.promises.rename(at('config.json'), at('moved.json'));
    await runEvents(world);
    const names = ['constructed', 'copy', 'handle', 'link', 'moved.json', 'stream'];
    expect(other.readdirSync(installed)).toEqual(names);
    expect(other.readFileSync(at('copy/page.html'), 'utf8')).toBe('real and simulated');
    expect(realState()).toEqual(before);
    expect(start().fs.readdirSync(installed)).toEqual(['config.json', 'link', 'views']);
  });

  it('cannot be reached through a real descriptor', () => {
    const fd = realFs.openSync(join(unrelated, 'file'), 'w');
    expect(() => start().fs.writeSync(fd, 'x')).toThrow('EBADF');
    realFs.closeSync(fd);
  });

  it('is hidden in /tmp, /data, /proc and /sys', () => {
    const { fs } = start();
    expect(fs.existsSync(unrelated)).toBe(false);
    expect(['/data', '/proc', '/sys'].map((path) => fs.readdirSync(path))).toEqual([['n1', 'n2'], [], []]);
  });
});

it('nodes have their own data directories, and share the rest with each other and with clients', () => {
  const { fs, other, client } = start();
  fs.writeFileSync('own', '1');
  fs.mkdirSync('/tmp/lock');
  expect(other.existsSync('own')).toBe(false);
  expect(other.readFileSync('../n1/own', 'utf8')).toBe('1');
  for (const each of [other, client]) expect(() => each.mkdirSync('/tmp/lock')).toThrow('EEXIST');
  expect(() => fs.renameSync('own', '/tmp/own')).toThrow('EXDEV');
  expect(() => fs.rmdirSync('/data/n2')).toThrow('EBUSY');
});

it('a watcher learns of the changes of other nodes, until it is killed', async () => {
  const { world, fs, other } = start();
  const events: string[] = [];
  fs.watch('/tmp', (event, name) => events.push(`${event} ${name}`));
  other.writeFileSync('/tmp/f', 'x');
  await runEvents(world);
  world.kill(world.machine('n1'));
  other.unlinkSync('/tmp/f');
  await runEvents(world);
  expect(events).toEqual(['rename f', 'change f']);
});

it('timestamps come from the clock of the machine that writes', () => {
  const { world, fs } = start();
  const { clock } = world.machine('n1');
  clock.bump(3_600_000);
  fs.writeFileSync('/tmp/f', 'x');
  expect(fs.statSync('/tmp/f').mtimeMs).toBe(clock.wallMs(0));
});

it('descriptors 1 and 2 and the devices are simulated', () => {
  const random = (seed: number) => {
    const { fs } = start(seed);
    const buffer = Buffer.alloc(16);
    fs.readSync(fs.openSync('/dev/urandom', 'r'), buffer);
    return buffer.toString('hex');
  };
  expect(random(1)).toBe(random(1));
  expect(random(1)).not.toBe(random(2));
  const { fs, program } = start();
  fs.writeSync(1, 'a');
  fs.writeFileSync('/dev/stderr', 'b');
  fs.writeFileSync('/dev/null', 'c');
  expect([program.output, fs.readFileSync(0, 'utf8')]).toEqual([['stdout: a', 'stderr: b'], '']);
});

it('every function of the real modules is simulated or rejected by name', () => {
  const { fs } = start();
  const real = (module: object) => Object.entries(module).filter(([, value]) => typeof value === 'function');
  const shared = real(realFs).filter(([name, value]) => fs[name as 'open'] === value);
  expect(shared.map(([name]) => name).sort()).toEqual(['Dirent', 'Stats']);
  for (const [name] of real(realFs)) expect(fs).toHaveProperty(name, expect.any(Function));
  for (const [name, value] of real(realFs.promises)) expect(fs.promises[name as 'open']).not.toBe(value);
  expect(() => fs.watch('.', { recursive: true })).toThrow('fs.watch with "recursive" is not simulated');
  expect(() => fs.promises.lchmod('.', 0)).toThrow('fs.promises.lchmod is not simulated');
});

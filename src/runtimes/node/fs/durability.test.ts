import { constants } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { scaled } from '../../../../test/tiers.ts';
import type { FileStep } from '../../../core/cluster.ts';
import type { NodeEvent } from '../../../core/node-event.ts';
import { KeyedRandom } from '../../../core/random.ts';
import { DiskCorruption } from '../../../sim/disk-corruption.ts';
import { SimWorld, type WorldOptions } from '../../../sim/world.ts';
import { seedDataDirectory } from '../../data-directory.ts';
import { type Program, runEvents, startProgram } from './testing/program.ts';

type Fs = Program['fs'];

function start(options: Partial<WorldOptions> = {}) {
  const world = new SimWorld({ seed: 1, nodes: ['n1'], ...options });
  const machine = world.machine('n1');
  const program = startProgram(world, 'n1');
  const restart = () => {
    world.crash(machine);
    return startProgram(world, 'n1').fs;
  };
  return { world, machine, storage: machine.storage!, program, fs: program.fs, restart };
}

function sync(fs: Fs, path: string): void {
  const fd = fs.openSync(path, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

/** Directories end in a slash, and files are `path=content`. */
function listing(fs: Fs): string {
  const paths = fs.readdirSync('.', { recursive: true, encoding: 'utf8' }).sort();
  return paths
    .map((path) => (fs.statSync(path).isFile() ? `${path}=${fs.readFileSync(path)}` : `${path}/`))
    .join(' ');
}

/** Every state that a power failure leaves after `act`, over many seeds. */
function outcomes(act: (fs: Fs) => void, files: Record<string, string> = {}, disk = {}): string[] {
  const states = new Set<string>();
  for (let seed = 0; seed < scaled(60, 200); seed++) {
    const { fs, machine, restart } = start({ seed });
    Object.assign(machine.storage!, disk);
    seedDataDirectory(machine, files);
    act(fs);
    states.add(listing(restart()));
  }
  return [...states].sort();
}

describe('a power failure', () => {
  it('may lose the name, the content or neither of an unsynced file', () => {
    expect(outcomes((fs) => fs.writeFileSync('f', 'x'))).toEqual(['', 'f=', 'f=x']);
  });

  it('may lose the name of a synced file until its directory is synced', () => {
    const write = (fs: Fs) => fs.writeFileSync('f', 'x', { flush: true });
    expect(outcomes(write)).toEqual(['', 'f=x']);
    expect(outcomes((fs) => [write(fs), sync(fs, '.')])).toEqual(['f=x']);
  });

  it('may fall between the truncation and the write of writeFile', () => {
    expect(outcomes((fs) => fs.writeFileSync('f', 'ab'), { f: 'old' })).toEqual(['f=', 'f=ab', 'f=old']);
  });

  it('tears an append only between two sectors of the file', () => {
    const old = '_'.repeat(510);
    const states = outcomes((fs) => fs.appendFileSync('f', 'abcd'), { f: old });
    expect(states).toEqual(['', 'ab', 'abcd'].map((kept) => `f=${old}${kept}`));
  });

  it('tears a write inside a sector if that is asked for', () => {
    const states = outcomes((fs) => fs.appendFileSync('f', 'ab'), { f: '_' }, { tearsSectors: true });
    expect(states).toEqual(['f=_', 'f=_a', 'f=_ab']);
  });

  it('may keep an overwrite and lose an earlier one, but not within a sector', () => {
    const overwrite = (offset: number) => (fs: Fs) => {
      const fd = fs.openSync('f', 'r+');
      fs.writeSync(fd, 'a', 0);
      fs.writeSync(fd, 'b', offset);
    };
    const survivors = (offset: number) =>
      outcomes(overwrite(offset), { f: '_'.repeat(600) }).map((state) => state.replaceAll('_', ''));
    expect(survivors(512)).toEqual(['f=', 'f=b', 'f=a', 'f=ab']);
    expect(survivors(511)).toEqual(['f=', 'f=a', 'f=ab']);
  });

  it('may keep the size of an append without its data, after a sync of another file', () => {
    const act = (fs: Fs) => [fs.appendFileSync('f', 'x'), sync(fs, '.')];
    expect(outcomes(act, { f: '_' })).toEqual(['f=_', 'f=_\0', 'f=_x']);
  });

  it('may keep a rename and lose the content, unless the file was synced first', () => {
    const replace = (flush: boolean) => (fs: Fs) => {
      fs.writeFileSync('t', 'x', { flush });
      fs.renameSync('t', 'f');
    };
    expect(outcomes(replace(false), { f: 'old' })).toContain('f=');
    expect(outcomes(replace(true), { f: 'old' })).toEqual(['f=old', 'f=old t=x', 'f=x']);
    expect(outcomes((fs) => [replace(true)(fs), sync(fs, '.')], { f: 'old' })).toEqual(['f=x']);
  });

  it('may leave zeros in a file that has replaced another without being synced', () => {
    const act = (fs: Fs) => [fs.writeFileSync('t', 'x'), fs.renameSync('t', 'f'), sync(fs, '.')];
    expect(outcomes(act, { f: 'old' })).toEqual(['f=', 'f=\0', 'f=x']);
  });

  it('keeps the names of only the directory that was synced', () => {
    const act = (fs: Fs) => {
      fs.unlinkSync('a/f');
      fs.unlinkSync('b/f');
      sync(fs, 'b');
    };
    expect(outcomes(act, { 'a/f': '', 'b/f': '' })).toEqual(['a/ a/f= b/', 'a/ b/']);
  });

  it('may lose a synced directory whose parent was not synced', () => {
    const act = (fs: Fs) => {
      fs.mkdirSync('d');
      fs.writeFileSync('d/f', 'x', { flush: true });
      sync(fs, 'd');
    };
    expect(outcomes(act)).toEqual(['', 'd/ d/f=x']);
  });

  it('never splits a rename between directories', () => {
    const act = (fs: Fs) => {
      fs.writeFileSync('a/t', 'x', { flush: true });
      fs.renameSync('a/t', 'b/f');
      sync(fs, 'b');
    };
    expect(outcomes(act, { 'a/k': '', 'b/f': 'old' })).toEqual(['a/ a/k= b/ b/f=x']);
  });

  it('never detaches directories that were moved into each other', () => {
    const act = (fs: Fs) => {
      fs.renameSync('x/a/b/c', 'y/c');
      fs.renameSync('x/a', 'y/c/a');
      sync(fs, 'x');
    };
    const [state, ...others] = outcomes(act, { 'x/a/b/c/f': '1', 'y/k': '' });
    expect([state, others]).toEqual([expect.stringContaining('y/c/f=1'), []]);
  });

  it('keeps what was written with O_SYNC or O_DSYNC', () => {
    for (const flag of ['as', constants.O_WRONLY | constants.O_APPEND | constants.O_DSYNC])
      expect(outcomes((fs) => fs.writeSync(fs.openSync('f', flag), 'x'), { f: 'old' })).toEqual(['f=oldx']);
  });

  it('restores link counts', () => {
    const { fs, machine, restart } = start({ conditions: { ...start().world.conditions, loseAllRatio: 1 } });
    seedDataDirectory(machine, { f: 'x' });
    fs.linkSync('f', 'g');
    expect(fs.statSync('f').nlink).toBe(2);
    expect(restart().statSync('f').nlink).toBe(1);
  });

  it('reports a synced file whose name it loses as lost bytes', () => {
    const { fs, world, machine } = start({ conditions: { ...start().world.conditions, loseAllRatio: 1 } });
    fs.writeFileSync('f', 'abc', { flush: true });
    expect([machine.storage!.isUnsynced, world.crash(machine)]).toEqual([true, 3]);
  });

  it('loses nothing under the durable counterfactual', () => {
    for (let seed = 0; seed < 10; seed++) {
      const { fs, restart } = start({ seed, whatIf: { durable: ['n1'] } });
      fs.mkdirSync('d');
      fs.writeFileSync('d/f', 'x');
      expect(listing(restart())).toBe('d/ d/f=x');
    }
  });
});

describe('an asynchronous sync', () => {
  it('covers what was written before it started, also when another overtakes it', async () => {
    const { world, machine, storage, fs } = start();
    seedDataDirectory(machine, { f: '' });
    const fd = fs.openSync('f', 'a');
    fs.writeSync(fd, 'a');
    let isDone = false;
    fs.fsync(fd, () => {
      isDone = true;
    });
    world.step();
    fs.fsyncSync(fd);
    fs.writeSync(fd, 'b');
    await runEvents(world);
    expect([isDone, storage.file('f')!.pendingCount]).toEqual([true, 1]);
  });

  it('is reported as a node event, and named in the trace with the other changes', async () => {
    const events: NodeEvent[] = [];
    const { world, fs, program } = start({ onNodeEvent: (event) => events.push(event) });
    void fs.promises
      .writeFile('t', 'x', { flush: true })
      .then(() => fs.promises.rename('t', 'wal.log'))
      .then(() => sync(fs, '.'));
    await runEvents(world);
    expect(events.flatMap((event) => (event.kind === 'synced' ? [event.file] : []))).toEqual(['t', null]);
    expect(program.records).toEqual(['create t', 'write t', 'fsync t', 'rename t to wal.log', 'fsync .']);
    expect(program.openHandles).toBe(0);
  });
});

describe('a killed program', () => {
  it('may stop between any two system calls of writeFileSync', () => {
    const states = [0, 1, 2].map((calls) => {
      const { world, machine, fs } = start();
      seedDataDirectory(machine, { f: 'old' });
      world.killSoon(machine, calls, 1e6);
      const write = () => fs.writeFileSync('f', 'new');
      if (calls < 2) expect(write).toThrow('has ended');
      else write();
      world.kill(machine);
      return listing(startProgram(world, 'n1').fs);
    });
    expect(states).toEqual(['f=old', 'f=', 'f=new']);
  });

  it('has no effect, and none of its callbacks run', async () => {
    const { world, machine, storage, fs } = start();
    const calls: string[] = [];
    fs.writeFile('early', 'x', () => calls.push('early'));
    world.kill(machine);
    fs.writeFile('late', 'x', () => calls.push('late'));
    void fs.promises.mkdir('d').finally(() => calls.push('promise'));
    expect(() => fs.mkdirSync('/tmp/d')).toThrow('has ended');
    await runEvents(world);
    expect([calls, storage.root.entries.size]).toEqual([[], 0]);
    expect(startProgram(world, 'n1').fs.readdirSync('/tmp')).toEqual([]);
  });
});

describe('disk faults:', () => {
  const CRASH_POINTS: [FileStep, string, (fs: Fs) => void][] = [
    ['rename', 'rename d/g', (fs) => fs.renameSync('d/f', 'd/g')],
    ['remove', 'remove d/f', (fs) => fs.rmSync('d', { recursive: true })],
    ['truncate', 'truncate d/f', (fs) => fs.writeFileSync('d/f', 'new')],
    ['sync-file', 'sync-file d/f', (fs) => sync(fs, 'd/f')],
    ['sync-folder', 'sync-folder d', (fs) => sync(fs, 'd')],
  ];

  it.each(CRASH_POINTS)('a crash point before %s prevents the operation', (before, evidence, act) => {
    const { world, machine, storage, fs } = start();
    seedDataDirectory(machine, { 'd/f': 'old' });
    storage.crashPoint = { before, occurrence: 1 };
    expect(() => act(fs)).toThrow('has ended');
    expect([storage.crashedBefore, listing(startProgram(world, 'n1').fs)]).toEqual([evidence, 'd/ d/f=old']);
  });

  it('a full disk gives a short write, and then ENOSPC', () => {
    const { storage, fs } = start();
    fs.writeFileSync('f', 'x');
    storage.isFull = true;
    const fd = fs.openSync('f', 'a');
    expect(fs.writeSync(fd, Buffer.alloc(600))).toBe(511);
    expect(() => fs.writeSync(fd, 'x')).toThrow('ENOSPC: no space left on device, write');
    expect(() => fs.writeFileSync('g', 'x')).toThrow('ENOSPC');
    expect(() => fs.mkdirSync('d')).toThrow('ENOSPC');
    expect([storage.refusedWrites, fs.statfsSync('.').bavail]).toEqual([4, 0]);
  });

  it('a disk fills up at any block of the first write', () => {
    const counts = new Set<unknown>();
    for (let seed = 0; seed < 20; seed++) {
      const { storage, fs } = start({ seed });
      fs.writeFileSync('f', 'x');
      storage.isFull = true;
      counts.add(fs.writeSync(fs.openSync('f', 'a'), Buffer.alloc(2000)));
    }
    expect(counts).toEqual(new Set([511, 1023, 1535]));
  });

  it('a slow disk delays a sync, and blocks the program in a synchronous one', async () => {
    const { world, storage, fs, program } = start();
    storage.stallMs = 1e6;
    fs.writeFileSync('f', 'x', { flush: true });
    fs.writeFile('f', 'x', { flush: true }, () => {});
    await runEvents(world);
    expect(Math.min(program.blockedNs, world.nowNs)).toBeGreaterThan(1e9);
    expect(storage.stalledSyncs).toBe(2);
  });

  it('corruption and repair reach files in subdirectories', () => {
    const { storage, fs } = start();
    fs.mkdirSync('d');
    fs.writeFileSync('d/t', 'content', { flush: true });
    fs.renameSync('d/t', 'd/f');
    const corruption = new DiskCorruption(storage);
    expect(corruption.damage({ damage: 'flip' }, new KeyedRandom(1, 'damage')).file).toBe('d/f');
    expect(listing(fs)).not.toBe('d/ d/f=content');
    expect([corruption.repair(), listing(fs)]).toEqual([['d/f'], 'd/ d/f=content']);
  });

  it('a wiped data directory is seeded again, and no other', () => {
    const { machine, storage, fs } = start();
    expect(seedDataDirectory(machine, { 'etc/a': '1' })).toBe(true);
    fs.rmSync('etc', { recursive: true });
    fs.mkdirSync('d');
    expect([seedDataDirectory(machine, { 'etc/a': '1' }), listing(fs)]).toEqual([false, 'd/']);
    storage.wipe();
    expect([seedDataDirectory(machine, { 'etc/a': '1' }), listing(fs)]).toEqual([true, 'etc/ etc/a=1']);
  });
});

it.each([{ '../x': '' }, { a: '', 'a/b': '' }, { 'a/b': '', a: '' }])(
  'rejects the initial files %o',
  (files) => {
    expect(() => seedDataDirectory(start().machine, files)).toThrow('is not a file in its data directory');
  },
);

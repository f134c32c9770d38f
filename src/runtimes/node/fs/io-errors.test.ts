import { describe, expect, it } from 'vitest';
import { KeyedRandom } from '../../../core/random.ts';
import { SimWorld } from '../../../sim/world.ts';
import { seedDataDirectory } from '../../data-directory.ts';
import { runEvents, startProgram } from './testing/program.ts';

const EIO = expect.objectContaining({ code: 'EIO', errno: -5 });

function start(content = 'old') {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const machine = world.machine('n1');
  const { fs } = startProgram(world, 'n1');
  seedDataDirectory(machine, { f: content });
  const storage = machine.storage;
  const failing = (call) => {
    storage.errors = call && { call, errorRatio: 1, aftermath: 'keep' };
  };
  const after = (end) => {
    world[end](machine);
    return startProgram(world, 'n1').fs;
  };
  return { world, fs, storage, failing, after };
}

describe('a failed fsync', () => {
  it('is reported once by each description that was open, and not by a later one', () => {
    const { fs, failing } = start();
    const [writer, other] = [fs.openSync('f', 'r+'), fs.openSync('f', 'r')];
    fs.writeSync(writer, 'new');
    failing('fsync');
    expect(() => fs.fsyncSync(writer)).toThrow('EIO: i/o error, fsync');
    fs.fsyncSync(writer);
    fs.fsyncSync(fs.openSync('f', 'r'));
    expect(() => fs.fdatasyncSync(other)).toThrow(EIO);
    fs.fsyncSync(other);
  });

  it('leaves data that outlives a kill, but not a power failure', () => {
    const { fs, failing, after } = start();
    failing('fsync');
    expect(() => fs.writeFileSync('f', 'newer', { flag: 'r+', flush: true })).toThrow(EIO);
    failing(null);
    const restarted = after('kill');
    restarted.fsyncSync(restarted.openSync('f', 'r+'));
    expect(restarted.readFileSync('f', 'utf8')).toBe('newer');
    expect(after('crash').readFileSync('f', 'utf8')).toBe('old\0\0');
  });

  it('fails the write of a file that is opened with O_SYNC', () => {
    const { fs, failing } = start();
    failing('fsync');
    expect(() => fs.writeSync(fs.openSync('f', 'as'), 'x')).toThrow('EIO: i/o error, write');
  });

  it('agrees with a model of a page cache', () => {
    const BLOCK = 512;
    for (let seed = 0; seed < 60; seed++) {
      const random = new KeyedRandom(seed, 'page cache');
      const { fs, storage, failing } = start('');
      const fd = fs.openSync('f', 'r+');
      const [cache, disk, dirty] = [Buffer.alloc(8 * BLOCK), Buffer.alloc(8 * BLOCK), new Set<number>()];
      let size = 0;
      const sync = (fails) => {
        failing(fails ? 'fsync' : null);
        if (fails && dirty.size > 0) expect(() => fs.fsyncSync(fd)).toThrow(EIO);
        else fs.fsyncSync(fd);
        if (!fails) for (const i of dirty) cache.copy(disk, i * BLOCK, i * BLOCK, (i + 1) * BLOCK);
        dirty.clear();
      };
      for (let step = 1; step < 30; step++) {
        const [offset, length] = [random.int(6 * BLOCK), 1 + random.int(2 * BLOCK)];
        if (dirty.size === 0 && random.chance(0.2)) {
          fs.ftruncateSync(fd, offset);
          for (const each of [cache, disk]) each.fill(0, offset);
          size = offset;
        }
        fs.writeSync(fd, Buffer.alloc(length, step), 0, length, offset);
        cache.fill(step, offset, offset + length);
        size = Math.max(size, offset + length);
        for (let at = offset; at < offset + length; at++) dirty.add(Math.floor(at / BLOCK));
        if (random.chance(0.6)) sync(random.chance(0.5));
      }
      sync(true);
      expect(fs.readFileSync('f').equals(cache.subarray(0, size)), `seed ${seed}`).toBe(true);
      storage.evict();
      expect(fs.readFileSync('f').equals(disk.subarray(0, size)), `seed ${seed}`).toBe(true);
    }
  });
});

it('a failed write changes nothing, and spares files in memory', () => {
  const { fs, failing, storage } = start();
  failing('write');
  expect(() => fs.appendFileSync('f', 'x')).toThrow('EIO: i/o error, write');
  fs.writeFileSync('/dev/shm/f', 'x');
  expect([fs.readFileSync('f', 'utf8'), storage.failedCalls]).toEqual(['old', 1]);
});

describe.each(['synchronous', 'asynchronous'])('a kill between %s calls', (style) => {
  const CALLS = [
    ['writeFile', 'f', 'a'],
    ['appendFile', 'f', 'b'],
    ['mkdir', 'd'],
    ['chmod', 'f', 0o600],
    ['link', 'f', 'g'],
    ['unlink', 'g'],
  ];

  it.each([
    [0, 'truncate f', 'old'],
    [1, 'write f', ''],
    [2, 'write f', 'a'],
    [3, 'create d', 'ab'],
    [4, 'set-attributes f', 'ab'],
    [5, 'create g', 'ab'],
    [6, 'remove g', 'ab'],
  ])('%i calls after a truncation comes before "%s"', async (callsLater, before, content) => {
    const { world, fs, storage } = start();
    storage.crashPoint = { before: 'truncate', occurrence: 1, callsLater, crash: 'kill' };
    const run = async () => {
      for (const [name, ...args] of CALLS)
        await (style === 'synchronous' ? fs[`${name}Sync`](...args) : fs.promises[name](...args));
    };
    run().catch(() => {});
    await runEvents(world);
    const found = startProgram(world, 'n1').fs.readFileSync('f', 'utf8');
    expect([storage.crashedBefore, found, storage.lostBytes]).toEqual([before, content, 0]);
  });
});

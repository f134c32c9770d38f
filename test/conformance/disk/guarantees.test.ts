/** A simulated power failure never loses what Linux guarantees, which is stated here independently. */
import { constants } from 'node:fs';
import { expect, it } from 'vitest';
import { startProgram } from '../../../src/runtimes/node/fs/testing/program.ts';
import { SimWorld } from '../../../src/sim/world.ts';
import { scaled } from '../../tiers.ts';
import { PORTABLE_CALLS, programOf } from './programs.ts';

const { O_CREAT, O_DSYNC, O_RDONLY, O_RDWR, O_SYNC, O_TRUNC } = constants;
const FLAGS = { rewrite: O_TRUNC, 'write-dsync': O_DSYNC, 'write-sync': O_SYNC };
const SECTOR = 512;

function perform(fs, [call, name, offset, length, fill]) {
  if (['rename', 'link', 'unlink'].includes(call)) return fs[`${call}Sync`](name, offset);
  const fd = fs.openSync(name, name === '.' ? O_RDONLY : O_RDWR | O_CREAT | (FLAGS[call] ?? 0));
  if (call === 'fsync' || call === 'fdatasync') fs[`${call}Sync`](fd);
  else if (call === 'truncate') fs.ftruncateSync(fd, offset);
  else fs.writeSync(fd, Buffer.alloc(length, fill), 0, length, offset);
  fs.closeSync(fd);
}

function resized(content, size) {
  return Buffer.concat([content], size);
}

/** Every content that a file has had, and the oldest that each part of it may go back to. */
class File {
  contents = [Buffer.alloc(0)];
  syncs = [];
  /** The contents that a truncation has made. */
  truncations = [];

  get now() {
    return this.contents.length - 1;
  }

  truncate(size) {
    this.truncations.push(this.contents.push(resized(this.contents.at(-1), size)) - 1);
  }

  write(offset, length, fill) {
    const old = this.contents.at(-1);
    this.contents.push(
      resized(old, Math.max(old.length, offset + length)).fill(fill, offset, offset + length),
    );
  }

  sync(from = 0, to = Infinity) {
    // ext4 does not sync the size for an overwrite of what an unsynced append has added.
    const coversSize = to === Infinity || to > this.contents.at(-2).length;
    this.syncs.push({ at: this.now, from, to, size: coversSize ? to : 0 });
  }

  canHave(content) {
    const sizesSince = (at) => this.contents.slice(at).map(({ length }) => length);
    const lastWhole = this.syncs.findLast(({ to }) => to === Infinity)?.at ?? 0;
    if (content.length > Math.max(...sizesSince(lastWhole))) return false;
    if (this.syncs.some(({ at, size }) => content.length < Math.min(size, ...sizesSince(at)))) return false;
    for (let start = 0; start < content.length; start += SECTOR) {
      const sector = content.subarray(start, start + SECTOR);
      const oldest = this.syncs.findLast(({ from, to }) => from < start + SECTOR && start < to)?.at ?? 0;
      // A sector is written whole, and a later truncation may have removed its end.
      const isOf = (version, at) =>
        at >= oldest &&
        [at, ...this.truncations.filter((each) => each > at)].some((cut) => {
          const kept = version.subarray(0, this.contents[cut].length).subarray(start);
          return sector.equals(resized(kept, sector.length));
        });
      if (!this.contents.some(isOf)) return false;
    }
    return true;
  }
}

class Guarantees {
  /** The states that the directory may go back to. */
  directories = [new Map()];

  constructor(isExt4) {
    this.isExt4 = isExt4;
  }

  changeNames(change) {
    const names = new Map(this.directories.at(-1));
    change(names);
    this.directories.push(names);
  }

  keepNames(isDurable) {
    this.directories = this.directories.slice(this.directories.findLastIndex(isDurable));
  }

  add([call, name, offset, length, fill]) {
    if (name === '.') return this.keepNames(() => true);
    if (!this.directories.at(-1).has(name)) this.changeNames((names) => names.set(name, new File()));
    const file = this.directories.at(-1).get(name);
    if (['rename', 'link', 'unlink'].includes(call))
      return this.changeNames((names) => {
        if (call !== 'unlink') names.set(offset, file);
        if (call !== 'link') names.delete(name);
      });
    if (call === 'truncate' || call === 'rewrite') file.truncate(offset);
    if (fill !== undefined) file.write(offset, length, fill);
    if (!call.endsWith('sync')) return;
    if (fill === undefined) file.sync();
    else file.sync(offset, offset + length);
    if (!this.isExt4) return;
    // On ext4 any sync of a file covers its creation, and a full one its present names.
    const isFull = call === 'fsync' || call === 'write-sync';
    const namesOf = (names) =>
      [...names.keys()]
        .filter((each) => names.get(each) === file)
        .sort()
        .join();
    const present = namesOf(this.directories.at(-1));
    const first = isFull
      ? 1 + this.directories.findLastIndex((names) => namesOf(names) !== present)
      : this.directories.findIndex((names) => namesOf(names) !== '');
    this.directories = this.directories.slice(first);
  }

  syncAll() {
    this.keepNames(() => true);
    for (const file of this.directories[0].values()) file.sync();
  }

  allow(files) {
    return this.directories.some(
      (names) =>
        names.size === files.size && [...files].every(([name, content]) => names.get(name)?.canHave(content)),
    );
  }
}

it.each(['ext4', 'posix'])('%s keeps synced data and names, and tears no sector', (disk) => {
  const PROGRAMS = scaled(300, 3000);
  let lossCount = 0;
  for (let seed = 0; seed < PROGRAMS; seed++) {
    const world = new SimWorld({ seed, nodes: ['n1'] });
    const machine = world.machine('n1');
    machine.storage.isJournaled = disk === 'ext4';
    const { fs } = startProgram(world, 'n1');
    const guarantees = new Guarantees(disk === 'ext4');
    const run = (call) => [perform(fs, call), guarantees.add(call)];
    const { setUp, calls } = programOf(seed, PORTABLE_CALLS);
    setUp.forEach(run);
    machine.storage.keepAll();
    guarantees.syncAll();
    calls.forEach(run);
    // By then the periodic commit, or also the periodic writeback, has happened.
    const waitS = [0, 0, 0, 0, 0, 6, 41][seed % 7];
    world.nowNs += waitS * 1e9;
    if (disk === 'ext4' && waitS > 5) guarantees.keepNames(() => true);
    if (disk === 'ext4' && waitS > 40) guarantees.syncAll();
    if (world.crash(machine) > 0) lossCount++;
    const files = new Map(
      machine.storage.files().map(([name, inode]) => [name, Buffer.from(inode.content())]),
    );
    expect(guarantees.allow(files), `seed ${seed}: ${[...setUp, 'sync', ...calls].join('; ')}`).toBe(true);
  }
  expect(lossCount).toBeGreaterThan(PROGRAMS / 3);
});

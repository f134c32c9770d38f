/**
 * A simulated disk of a given speed, for more data than fits in memory. Its files are real, and it never
 * fails.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { Disk, DiskError, Env } from '../../../src/index.ts';

export interface DiskSpeed {
  readonly bytesPerS: number;
  readonly syncMs: number;
}

export function timedDisk(env: Env<never>, directory: string, { bytesPerS, syncMs }: DiskSpeed): Disk {
  fs.mkdirSync(directory);
  const at = (file: string) => path.join(directory, file);
  const sizeOf = (file: string) => fs.statSync(at(file), { throwIfNoEntry: false })?.size ?? 0;
  const errorOf = (file: string): DiskError | null => (fs.existsSync(at(file)) ? null : 'ENOENT');
  let freeMs = 0;
  /** Operations are served sequentially. */
  const takes = (ms: number, done?: (error: null) => void) => {
    freeMs = Math.max(freeMs, env.monotonic()) + ms + 0.01;
    env.after(freeMs - env.monotonic(), () => done?.(null));
  };
  const does = (work: () => void, done?: (error: null) => void) => {
    work();
    takes(0, done);
  };
  const opened = (file: string, use: (descriptor: number) => void) => {
    const descriptor = fs.openSync(at(file), fs.constants.O_RDWR | fs.constants.O_CREAT);
    use(descriptor);
    fs.closeSync(descriptor);
  };
  const disk: Disk = {
    read: (file, done) => disk.readPart(file, 0, sizeOf(file), done),
    readPart(file, offset, length, done) {
      const bytes = new Uint8Array(Math.max(0, Math.min(length, sizeOf(file) - offset)));
      if (bytes.length > 0) opened(file, (each) => fs.readSync(each, bytes, 0, bytes.length, offset));
      takes((1000 * bytes.length) / bytesPerS, () => done(errorOf(file), bytes));
    },
    write(file, offset, bytes, done) {
      opened(file, (each) => fs.writeSync(each, bytes, 0, bytes.length, offset));
      takes((1000 * bytes.length) / bytesPerS, done);
    },
    append: (file, bytes, done) => disk.write(file, sizeOf(file), bytes, done),
    size: (file, done) => takes(0, () => done(errorOf(file), sizeOf(file))),
    list: (done) => takes(0, () => done(null, fs.readdirSync(directory).sort())),
    truncate: (file, size, done) => does(() => opened(file, (each) => fs.ftruncateSync(each, size)), done),
    rename: (from, to, done) => does(() => fs.renameSync(at(from), at(to)), done),
    remove: (file, done) => does(() => fs.rmSync(at(file), { force: true }), done),
    sync: (_, done) => takes(syncMs, done),
    syncDir: (done) => takes(syncMs, done),
  };
  return disk;
}

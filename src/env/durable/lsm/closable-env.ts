/**
 * An environment that can be cut off like a killed process: later calls have no effect, and no callback
 * runs. A store can then be reopened at once, and needs no shutdown path beside its crash recovery.
 */
import type { Disk } from '../../disk.ts';
import type { DurableEnv } from '../journal.ts';

export function closableEnv(env: DurableEnv, isClosed: () => boolean): DurableEnv {
  const guard =
    <A extends unknown[]>(act: ((...args: A) => void) | undefined) =>
    (...args: A): void => {
      if (!isClosed()) act?.(...args);
    };
  const { disk } = env;
  const guarded: Disk = {
    read: guard((file, done) => disk.read(file, guard(done))),
    readPart: guard((file, offset, length, done) => disk.readPart(file, offset, length, guard(done))),
    size: guard((file, done) => disk.size(file, guard(done))),
    list: guard((done) => disk.list(guard(done))),
    write: guard((file, offset, bytes, done) => disk.write(file, offset, bytes, guard(done))),
    append: guard((file, bytes, done) => disk.append(file, bytes, guard(done))),
    truncate: guard((file, size, done) => disk.truncate(file, size, guard(done))),
    sync: guard((file, done) => disk.sync(file, guard(done))),
    rename: guard((from, to, done) => disk.rename(from, to, guard(done))),
    remove: guard((file, done) => disk.remove(file, guard(done))),
    syncDir: guard((done) => disk.syncDir(guard(done))),
  };
  return {
    id: env.id,
    disk: guarded,
    after: (ms, fn) => env.after(ms, guard(fn)),
    monotonic: () => env.monotonic(),
    log: (event) => env.log(event),
  };
}

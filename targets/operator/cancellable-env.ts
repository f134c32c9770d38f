/**
 * A cancellable `Env` for a container or an admin task, which can end while the node keeps running. After
 * that, none of its timers or disk callbacks fire and it sends nothing.
 */
import type { Disk, Env } from '../../src/index.ts';

export interface CancellableEnv<M> {
  readonly env: Env<M>;
  end(): void;
}

/** The environment is also inactive whenever `isActive` returns false. */
export function cancellableEnv<M>(outer: Env<M>, isActive = (): boolean => true): CancellableEnv<M> {
  let isOver = false;
  const live =
    <A extends unknown[]>(done: (...args: A) => void) =>
    (...args: A) => {
      if (!isOver && isActive()) done(...args);
    };
  return {
    env: {
      ...outer,
      disk: cancellableDisk(outer.disk, live),
      after: (ms, fn) => outer.after(ms, live(fn)),
      send: live((to, message) => outer.send(to, message)),
    },
    end() {
      isOver = true;
    },
  };
}

type Live = <A extends unknown[]>(done: (...args: A) => void) => (...args: A) => void;

function cancellableDisk(disk: Disk, live: Live): Disk {
  const maybe = <A extends unknown[]>(done?: (...args: A) => void) =>
    done === undefined ? undefined : live(done);
  return {
    read: (file, done) => disk.read(file, live(done)),
    readPart: (file, offset, length, done) => disk.readPart(file, offset, length, live(done)),
    size: (file, done) => disk.size(file, live(done)),
    list: (done) => disk.list(live(done)),
    write: (file, offset, bytes, done) => disk.write(file, offset, bytes, maybe(done)),
    append: (file, bytes, done) => disk.append(file, bytes, maybe(done)),
    truncate: (file, size, done) => disk.truncate(file, size, maybe(done)),
    sync: (file, done) => disk.sync(file, live(done)),
    rename: (from, to, done) => disk.rename(from, to, maybe(done)),
    remove: (file, done) => disk.remove(file, maybe(done)),
    syncDir: (done) => disk.syncDir(live(done)),
  };
}

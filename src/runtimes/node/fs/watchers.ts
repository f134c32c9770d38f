/** `fs.watch`, with the events of inotify, and `fs.watchFile`, which polls. */
import { EventEmitter, on } from 'node:events';
import type { Stats } from 'node:fs';
import { posix } from 'node:path';
import { Errno } from '../../../sim/kernel/errno.ts';
import type { PathCalls } from '../../../sim/kernel/fs/path-calls.ts';
import { EMPTY_STAT } from '../../../sim/kernel/fs/stat.ts';
import type { Handle, NodeHost } from '../host.ts';
import { encodeName, type Options, toOptions, toPath } from './arguments.ts';
import type { FsFunction } from './callback-api.ts';
import { invalidType, orThrow, throwIfAborted } from './errors.ts';
import { statsOf, toBigIntStats } from './stats.ts';

const DELIVERY_NS = 50_000;
const POLL_INTERVAL_MS = 5007;
const COMPARED = ['ino', 'mode', 'size', 'uid', 'gid', 'mtimeMs', 'ctimeMs'] as const;

interface WatchOptions extends Options {
  readonly persistent?: boolean;
  readonly interval?: number;
}

/** An emitter that keeps the program alive until it is closed. */
class Watch extends EventEmitter {
  readonly #handle: Handle;
  readonly #process: NodeJS.Process;
  isClosed = false;

  constructor(host: NodeHost, { persistent }: WatchOptions) {
    super();
    this.#process = host.builtin('process');
    this.#handle = host.handle();
    if (persistent === false) this.#handle.unref();
  }

  ref(): this {
    this.#handle.ref();
    return this;
  }

  unref(): this {
    this.#handle.unref();
    return this;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#handle.close();
    this.#process.nextTick(() => this.emit('close'));
  }
}

function watch(host: NodeHost, paths: PathCalls, file: unknown, options: WatchOptions): Watch {
  const path = toPath(file, 'filename');
  if (options.recursive === true) host.unsupported('fs.watch with "recursive"');
  let undelivered: { readonly text: string } | null = null;
  const watching = paths.watch(path, (event, name) => {
    if (!host.isAlive || watcher.isClosed) return stop();
    const queued = { text: `${event} ${name}` };
    // inotify merges an event with an identical one at the end of its queue.
    if (undelivered?.text === queued.text) return;
    undelivered = queued;
    const deliver = () => {
      if (undelivered === queued) undelivered = null;
      if (!watcher.isClosed) watcher.emit('change', event, encodeName(name ?? posix.basename(path), options));
    };
    host.later(DELIVERY_NS, deliver, 'disk');
  });
  const stop: () => void = orThrow(watching, 'watch', path);
  const watcher = new Watch(host, options);
  if (options.signal?.aborted === true) watcher.close();
  options.signal?.addEventListener('abort', () => watcher.close(), { once: true });
  return watcher;
}

export function watchFunction(host: NodeHost, paths: PathCalls): FsFunction {
  return (file, options, listener = options) => {
    const watcher = watch(host, paths, file, toOptions(options));
    return typeof listener === 'function' ? watcher.on('change', listener as FsFunction) : watcher;
  };
}

export function watchIterator(host: NodeHost, paths: PathCalls): FsFunction {
  return async function* (file, options) {
    const { signal, ...rest } = toOptions(options);
    throwIfAborted(signal);
    const watcher = watch(host, paths, file, rest);
    try {
      for await (const [eventType, filename] of on(watcher, 'change', { signal }))
        yield { eventType, filename };
    } finally {
      watcher.close();
    }
  };
}

export function pollingApi(host: NodeHost, paths: PathCalls): Record<string, FsFunction> {
  const watchers = new Map<string, Watch>();
  const keyOf = (file: unknown) => posix.resolve(host.cwd(), toPath(file, 'filename'));
  return {
    watchFile(file, options, listener) {
      const hasOptions = typeof options === 'object' && options !== null;
      const [path, callback] = [keyOf(file), hasOptions ? listener : options];
      if (typeof callback !== 'function') throw invalidType('listener', 'of type function', callback);
      const watcher = watchers.get(path) ?? poll(host, paths, path, hasOptions ? options : {});
      watchers.set(path, watcher);
      return watcher.on('change', callback as FsFunction);
    },
    unwatchFile(file, listener) {
      const path = keyOf(file);
      const watcher = watchers.get(path);
      if (typeof listener === 'function') watcher?.off('change', listener as FsFunction);
      else watcher?.removeAllListeners('change');
      if (watcher?.listenerCount('change') !== 0) return;
      watcher.close();
      watchers.delete(path);
    },
  };
}

function poll(host: NodeHost, paths: PathCalls, path: string, options: WatchOptions): Watch {
  const watcher = new Watch(host, options);
  const intervalMs = Math.max(1, options.interval ?? POLL_INTERVAL_MS);
  const inUnits = (stats: Stats) => (options.bigint === true ? toBigIntStats(stats) : stats);
  /** The result of the previous poll, and the last one at which the file existed. */
  let previous: Stats | undefined;
  let lastSeen = statsOf(EMPTY_STAT);
  const check = () => {
    if (watcher.isClosed) return;
    host.later(host.process.machine.clock.toTrueNs(intervalMs), check, 'disk');
    const [current, before, reported] = [statOrEmpty(paths, path), previous, lastSeen];
    const exists = current.ino !== 0;
    previous = current;
    if (exists) lastSeen = current;
    const hasChanged =
      before === undefined ? !exists : COMPARED.some((name) => current[name] !== before[name]);
    if (hasChanged) watcher.emit('change', inUnits(current), inUnits(reported));
  };
  host.later(DELIVERY_NS, check, 'disk');
  return watcher;
}

/** A file that does not exist has zeros. */
function statOrEmpty(paths: PathCalls, path: string): Stats {
  const stat = paths.stat(path, true);
  return statsOf(stat instanceof Errno ? EMPTY_STAT : stat);
}

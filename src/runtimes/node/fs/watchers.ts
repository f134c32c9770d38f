/** `fs.watch`, with the events of inotify, and `fs.watchFile`, which polls. */
import { EventEmitter, on } from 'node:events';
import type { Stats } from 'node:fs';
import { posix } from 'node:path';
import type { Handle } from '../host.ts';
import { encodeName, type Options, toOptions, toPath } from './arguments.ts';
import type { FsFunction } from './callback-api.ts';
import { codeOf, invalidType, throwIfAborted } from './errors.ts';
import type { Kernel } from './kernel.ts';
import { emptyStats, statsOf, toBigIntStats } from './stats.ts';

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

  constructor({ host, process }: Kernel, { persistent }: WatchOptions) {
    super();
    this.#process = process;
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

function watch(kernel: Kernel, file: unknown, options: WatchOptions): Watch {
  const { host, tree } = kernel;
  const path = toPath(file, 'filename');
  if (options.recursive === true) host.unsupported('fs.watch with "recursive"');
  const { entry } = kernel.query(['watch', path], () => kernel.find(path, true));
  const watcher = new Watch(kernel, options);
  let undelivered: { readonly text: string } | null = null;
  const stop = tree.watch(entry, (event, name) => {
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
  if (options.signal?.aborted === true) watcher.close();
  options.signal?.addEventListener('abort', () => watcher.close(), { once: true });
  return watcher;
}

export function watchFunction(kernel: Kernel): FsFunction {
  return (file, options, listener = options) => {
    const watcher = watch(kernel, file, toOptions(options));
    return typeof listener === 'function' ? watcher.on('change', listener as FsFunction) : watcher;
  };
}

export function watchIterator(kernel: Kernel): FsFunction {
  return async function* (file, options) {
    const { signal, ...rest } = toOptions(options);
    throwIfAborted(signal);
    const watcher = watch(kernel, file, rest);
    try {
      for await (const [eventType, filename] of on(watcher, 'change', { signal }))
        yield { eventType, filename };
    } finally {
      watcher.close();
    }
  };
}

export function pollingApi(kernel: Kernel): Record<string, FsFunction> {
  const watchers = new Map<string, Watch>();
  const keyOf = (file: unknown) => posix.resolve(kernel.host.cwd(), toPath(file, 'filename'));
  return {
    watchFile(file, options, listener) {
      const hasOptions = typeof options === 'object' && options !== null;
      const [path, callback] = [keyOf(file), hasOptions ? listener : options];
      if (typeof callback !== 'function') throw invalidType('listener', 'of type function', callback);
      const watcher = watchers.get(path) ?? poll(kernel, path, hasOptions ? options : {});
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

function poll(kernel: Kernel, path: string, options: WatchOptions): Watch {
  const watcher = new Watch(kernel, options);
  const intervalMs = Math.max(1, options.interval ?? POLL_INTERVAL_MS);
  const inUnits = (stats: Stats) => (options.bigint === true ? toBigIntStats(stats) : stats);
  /** The result of the previous poll, and the last one at which the file existed. */
  let previous: Stats | undefined;
  let lastSeen = emptyStats();
  const check = () => {
    if (watcher.isClosed) return;
    kernel.host.later(kernel.host.process.machine.clock.toTrueNs(intervalMs), check, 'disk');
    const [current, before, reported] = [statOrEmpty(kernel, path), previous, lastSeen];
    const exists = current.ino !== 0;
    previous = current;
    if (exists) lastSeen = current;
    const hasChanged =
      before === undefined ? !exists : COMPARED.some((name) => current[name] !== before[name]);
    if (hasChanged) watcher.emit('change', inUnits(current), inUnits(reported));
  };
  kernel.host.later(DELIVERY_NS, check, 'disk');
  return watcher;
}

function statOrEmpty(kernel: Kernel, path: string): Stats {
  try {
    return kernel.query(['stat', path], () => statsOf(kernel, kernel.find(path, true)));
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return emptyStats();
  }
}

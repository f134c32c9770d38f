/**
 * The names of listening Unix sockets in the file tree. A killed program leaves its own behind, as on Linux.
 */
import { Inode } from '../../../sim/inode.ts';
import type { NodeHost } from '../host.ts';
import { Errno } from './errors.ts';
import { Kernel } from './kernel.ts';
import { PathCalls } from './path-calls.ts';
import type { Location } from './resolve.ts';

export class SocketFiles {
  readonly #kernel: Kernel;

  constructor(host: NodeHost) {
    this.#kernel = new Kernel(host);
  }

  /** Returns the error of `listen`, if any. libuv reports a missing directory as `EACCES`. */
  create(path: string): 'EADDRINUSE' | 'EACCES' | undefined {
    const kernel = this.#kernel;
    const location = this.#locate(path);
    if (location === undefined) return 'EACCES';
    if (location.entry !== undefined) return this.exists(path) ? 'EADDRINUSE' : undefined;
    kernel.change(['bind', path], () => {
      kernel.tree.attributes(kernel.create(location, new Inode(), 0o777)).socketOf =
        kernel.host.process.machine;
    });
    return undefined;
  }

  /** Machines share `/tmp`, but another machine's socket does not count. */
  exists(path: string): boolean {
    const entry = this.#locate(path)?.entry;
    const { host, tree } = this.#kernel;
    return entry !== undefined && [null, host.process.machine].includes(tree.attributes(entry).socketOf);
  }

  remove(path: string): void {
    const entry = this.#locate(path)?.entry;
    const { host, tree } = this.#kernel;
    if (host.isAlive && entry !== undefined && tree.attributes(entry).socketOf === host.process.machine)
      new PathCalls(this.#kernel).unlink(path);
  }

  #locate(path: string): Location | undefined {
    try {
      return this.#kernel.locate(path, false);
    } catch (error) {
      if (error instanceof Errno) return undefined;
      throw error;
    }
  }
}

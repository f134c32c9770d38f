/** The operations of `node:fs` on names and directories. The recursive ones take one step per entry. */
import type { Dirent, Stats } from 'node:fs';
import { posix } from 'node:path';
import { encodeName, type Options, toMode, toOptions, toPath } from './arguments.ts';
import { codeOf, pathError } from './errors.ts';
import type { Listed, PathCalls } from './path-calls.ts';
import { direntOf } from './stats.ts';
import { type Steps, step } from './steps.ts';

const DIRECTORY_MODE = 0o777;

interface Descendant extends Listed {
  readonly parentPath: string;
  /** From the directory that was listed. */
  readonly relativePath: string;
}

export class NameOperations {
  readonly #calls: PathCalls;
  readonly #cwd: () => string;

  constructor(calls: PathCalls, cwd: () => string) {
    this.#calls = calls;
    this.#cwd = cwd;
  }

  absolute(path: string): string {
    return posix.resolve(this.#cwd(), path);
  }

  *rename(oldPath: unknown, newPath: unknown): Steps<void> {
    const [from, to] = [toPath(oldPath, 'oldPath'), toPath(newPath, 'newPath')];
    yield* step(() => this.#calls.rename(from, to));
  }

  *link(existingPath: unknown, newPath: unknown): Steps<void> {
    const [from, to] = [toPath(existingPath, 'existingPath'), toPath(newPath, 'newPath')];
    yield* step(() => this.#calls.link(from, to));
  }

  *symlink(target: unknown, path: unknown): Steps<void> {
    const [text, link] = [toPath(target, 'target'), toPath(path)];
    yield* step(() => this.#calls.symlink(text, link));
  }

  *unlink(path: unknown): Steps<void> {
    const file = toPath(path);
    yield* step(() => this.#calls.unlink(file));
  }

  *readlink(path: unknown, options?: unknown): Steps<string | Buffer> {
    const [link, format] = [toPath(path), toOptions(options)];
    return encodeName(yield* step(() => this.#calls.readlink(link)), format);
  }

  /** Node's own implementation, which removes `..` first and names the missing component in its error. */
  *realpath(path: unknown, options?: unknown): Steps<string | Buffer> {
    const isPath = typeof path === 'string' || path instanceof URL;
    const [file, format] = [this.absolute(toPath(isPath ? path : String(path))), toOptions(options)];
    yield;
    let resolved = '/';
    for (const name of file.split('/').filter((each) => each !== '')) {
      const next = posix.join(resolved, name);
      const isLink = this.#calls.stat(next, false).isSymbolicLink();
      resolved = isLink ? this.#calls.realpath(next, ['stat', next]) : next;
    }
    return encodeName(resolved, format);
  }

  *realpathNative(path: unknown, options?: unknown): Steps<string | Buffer> {
    const [file, format] = [toPath(path), toOptions(options)];
    return encodeName(yield* step(() => this.#calls.realpath(file, ['realpath', file])), format);
  }

  *mkdtemp(prefix: unknown, options?: unknown): Steps<string | Buffer> {
    const [start, format] = [toPath(prefix, 'prefix'), toOptions(options)];
    return encodeName(yield* step(() => this.#calls.mkdtemp(start)), format);
  }

  /** With `recursive`, returns the first directory that it created. */
  *mkdir(path: unknown, options?: unknown): Steps<string | undefined> {
    const directory = toPath(path);
    const isMode = typeof options === 'number' || typeof options === 'string';
    const { mode, recursive }: Options = isMode ? { mode: options } : toOptions(options);
    const bits = toMode(mode, DIRECTORY_MODE);
    yield;
    if (recursive === true) return this.#mkdirAll(directory, bits);
    this.#calls.mkdir(directory, bits);
    return undefined;
  }

  #mkdirAll(path: string, mode: number): string | undefined {
    try {
      this.#calls.mkdir(path, mode);
      return path;
    } catch (error) {
      if (codeOf(error) === 'EEXIST' && this.#calls.stat(path, true, 'mkdir').isDirectory()) return undefined;
      const parent = posix.dirname(path);
      if (codeOf(error) !== 'ENOENT' || path === '' || this.#lstat(parent) !== undefined) throw error;
      const first = this.#mkdirAll(parent, mode);
      const last = this.#mkdirAll(path, mode);
      return first ?? last;
    }
  }

  *readdir(path: unknown, options?: unknown): Steps<(string | Buffer | Dirent)[]> {
    const format = toOptions(options);
    if (format.withFileTypes === true) return yield* this.dirents(path, format, 'scandir');
    const found = yield* this.#descendants(toPath(path), format, 'scandir');
    return found.map(({ relativePath }) => encodeName(relativePath, format));
  }

  *dirents(path: unknown, options: unknown, syscall: string): Steps<Dirent[]> {
    const format = toOptions(options);
    const found = yield* this.#descendants(toPath(path), format, syscall);
    return found.map(({ name, type, parentPath }) => direntOf(encodeName(name, format), type, parentPath));
  }

  *#descendants(path: string, { recursive }: Options, syscall: string): Steps<Descendant[]> {
    const found: Descendant[] = [];
    const queue = [''];
    for (const relative of queue) {
      const parentPath = relative === '' ? path : posix.join(path, relative);
      for (const listed of yield* step(() => this.#calls.list(parentPath, syscall))) {
        const relativePath = posix.join(relative, listed.name);
        found.push({ ...listed, parentPath, relativePath });
        if (recursive === true && listed.type === 'directory') queue.push(relativePath);
      }
    }
    return found;
  }

  *rmdir(path: unknown, options?: unknown): Steps<void> {
    const [directory, { recursive }] = [toPath(path), toOptions(options)];
    yield;
    if (recursive === true && this.#calls.stat(directory, false).isDirectory())
      yield* this.#removeAll(directory, true);
    else this.#calls.rmdir(directory);
  }

  *rm(path: unknown, options?: unknown): Steps<void> {
    const [file, { force, recursive }] = [toPath(path), toOptions(options)];
    yield;
    const stats = force === true ? this.#lstat(file) : this.#calls.stat(file, false);
    if (stats === undefined) return;
    if (stats.isDirectory() && recursive !== true)
      throw pathError('ERR_FS_EISDIR', 'Path is a directory', 'rm', file);
    yield* this.#removeAll(file, stats.isDirectory());
  }

  /** Entries that another program removes first are not an error. */
  *#removeAll(path: string, isDirectory: boolean): Steps<void> {
    try {
      if (!isDirectory) return yield* step(() => this.#calls.unlink(path));
      for (const { name, type } of yield* step(() => this.#calls.list(path)))
        yield* this.#removeAll(`${path}/${name}`, type === 'directory');
      yield* step(() => this.#calls.rmdir(path));
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw error;
    }
  }

  /** Undefined if the path does not exist. */
  #lstat(path: string): Stats | undefined {
    try {
      return this.#calls.stat(path, false);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
  }
}

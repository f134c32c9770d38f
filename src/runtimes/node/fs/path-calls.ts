/** The system calls that take paths. Each is atomic, and fails with the error that Linux gives. */
import { constants, type Stats } from 'node:fs';
import { Directory, Symlink } from '../../../sim/directory.ts';
import { fail } from './errors.ts';
import type { AttributeChange, Call, Kernel } from './kernel.ts';
import type { Location } from './resolve.ts';
import { type EntryType, statsOf, typeOf } from './stats.ts';

const NAME_CHARACTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
const TEMPLATE = 'XXXXXX';

export interface Listed {
  readonly name: string;
  readonly type: EntryType;
}

export class PathCalls {
  readonly #kernel: Kernel;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  stat(path: string, follow: boolean, syscall = follow ? 'stat' : 'lstat'): Stats {
    const kernel = this.#kernel;
    return kernel.query([syscall, path], () => statsOf(kernel, kernel.find(path, follow)));
  }

  /** Permissions are those of root: only execution can be denied. */
  access(path: string, mode: number): void {
    const kernel = this.#kernel;
    kernel.query(['access', path], () => {
      const { entry } = kernel.find(path, true);
      const isExecutable = entry instanceof Directory || (kernel.tree.attributes(entry).mode & 0o111) !== 0;
      if ((mode & constants.X_OK) !== 0 && !isExecutable) fail('EACCES');
    });
  }

  /** Whether the disk that holds the path is full. */
  isFull(path: string): boolean {
    return this.#kernel.query(['statfs', path], () => this.#kernel.find(path, true).volume.storage.isFull);
  }

  realpath(path: string, call: Call): string {
    return this.#kernel.query(call, () => this.#kernel.find(path, true).path);
  }

  readlink(path: string): string {
    return this.#kernel.query(['readlink', path], () => {
      const { entry } = this.#kernel.find(path, false);
      return entry instanceof Symlink ? entry.target : fail('EINVAL');
    });
  }

  list(path: string, syscall = 'scandir'): Listed[] {
    const kernel = this.#kernel;
    return kernel.query([syscall, path], () => {
      const { entry } = kernel.find(path, true);
      if (!(entry instanceof Directory)) fail('ENOTDIR');
      return kernel.tree
        .names(entry)
        .map((name) => ({ name, type: typeOf(kernel, entry.entries.get(name)!) }));
    });
  }

  mkdir(path: string, mode: number): void {
    this.#kernel.change(['mkdir', path], () => this.#makeDirectory(path, mode));
  }

  mkdtemp(prefix: string): string {
    const kernel = this.#kernel;
    return kernel.change(['mkdtemp', prefix + TEMPLATE], () => {
      for (;;) {
        const path = prefix + TEMPLATE.replace(/X/g, () => kernel.random.pick([...NAME_CHARACTERS]));
        if (kernel.locate(path, false).entry !== undefined) continue;
        this.#makeDirectory(path, 0o700);
        return path;
      }
    });
  }

  #makeDirectory(path: string, mode: number): void {
    const location = this.#kernel.locateName(path);
    if (location.entry !== undefined) fail('EEXIST');
    const { storage } = location.volume;
    // A directory needs a block. An empty file or a link does not.
    if (storage.isFull) {
      storage.refusedWrites++;
      fail('ENOSPC');
    }
    this.#kernel.create(location, new Directory(), mode);
    this.#kernel.record('mkdir', location.path);
  }

  symlink(target: string, path: string): void {
    this.#kernel.change(['symlink', target, path], () => {
      if (target === '') fail('ENOENT');
      const location = this.#vacant(path);
      this.#kernel.tree.attributes(this.#kernel.create(location, new Symlink(target), 0)).mode = 0o777;
      this.#kernel.record('symlink', location.path);
    });
  }

  link(existing: string, path: string): void {
    const kernel = this.#kernel;
    kernel.change(['link', existing, path], () => {
      const from = kernel.find(existing, false);
      const to = this.#vacant(path);
      if (from.volume !== to.volume) fail('EXDEV');
      if (from.entry instanceof Directory) fail('EPERM');
      to.volume.storage.link(to, from.entry);
      kernel.nameChanged(to);
      kernel.record('link', from.path, to.path);
    });
  }

  #vacant(path: string): Location {
    const location = this.#kernel.locateName(path);
    if (location.entry !== undefined) fail('EEXIST');
    return location.hasTrailingSlash ? fail('ENOENT') : location;
  }

  unlink(path: string): void {
    this.#kernel.change(['unlink', path], () => {
      const found = this.#kernel.locateName(path);
      if (found.entry === undefined) fail('ENOENT');
      if (found.entry instanceof Directory) fail('EISDIR');
      if (found.hasTrailingSlash) fail('ENOTDIR');
      this.#remove('unlink', found);
    });
  }

  rmdir(path: string): void {
    const kernel = this.#kernel;
    kernel.change(['rmdir', path], () => {
      const found = kernel.locateName(path);
      if (found.entry === undefined) fail('ENOENT');
      if (!(found.entry instanceof Directory)) fail('ENOTDIR');
      if (found.isUnnamed) fail(/\.\.\/*$/.test(path) ? 'ENOTEMPTY' : 'EINVAL');
      if (kernel.tree.mountedAt(found.entry) !== undefined) fail('EBUSY');
      if (kernel.tree.names(found.entry).length > 0) fail('ENOTEMPTY');
      this.#remove('rmdir', found);
    });
  }

  #remove(syscall: string, location: Location): void {
    this.#kernel.crashPoint('remove', location);
    location.volume.storage.unlink(location);
    this.#kernel.unlinked(location.entry!);
    this.#kernel.nameChanged(location);
    this.#kernel.record(syscall, location.path);
  }

  rename(oldPath: string, newPath: string): void {
    const kernel = this.#kernel;
    kernel.change(['rename', oldPath, newPath], () => {
      const from = kernel.locateName(oldPath);
      const to = kernel.locateName(newPath);
      for (const each of [from, to]) if (each.isUnnamed || kernel.tree.mountedAt(each.entry)) fail('EBUSY');
      if (from.volume !== to.volume) fail('EXDEV');
      if (from.entry === undefined) fail('ENOENT');
      const isDirectory = from.entry instanceof Directory;
      if (!isDirectory && (from.hasTrailingSlash || to.hasTrailingSlash)) fail('ENOTDIR');
      if (to.ancestors.includes(from.entry as Directory)) fail('EINVAL');
      if (from.ancestors.includes(to.entry as Directory)) fail('ENOTEMPTY');
      if (from.entry === to.entry) return;
      if (to.entry instanceof Directory) {
        if (!isDirectory) fail('EISDIR');
        if (kernel.tree.names(to.entry).length > 0) fail('ENOTEMPTY');
      } else if (isDirectory && to.entry !== undefined) fail('ENOTDIR');
      kernel.crashPoint('rename', to);
      to.volume.storage.move(from, to);
      kernel.nameChanged(from);
      kernel.nameChanged(to);
      kernel.tree.notify(from.entry, 'rename', null);
      if (to.entry !== undefined) kernel.unlinked(to.entry);
      kernel.record('rename', from.path, to.path);
    });
  }

  /** `chmod`, `chown` and `utime`, and with an `l` in front their forms that do not follow a link. */
  setAttributes(syscall: string, path: string, change: AttributeChange): void {
    const kernel = this.#kernel;
    kernel.change([syscall, path], () => {
      const found = kernel.find(path, !syscall.startsWith('l'));
      kernel.entryChanged(found.entry, change);
      kernel.record(syscall, found.path);
    });
  }
}

/** The system calls that take paths. Each is atomic, and fails with the error that Linux gives. */
import { Directory, Symlink } from '../../directory.ts';
import type { Inode } from '../../inode.ts';
import { type Errno, fail, type Outcome } from '../errno.ts';
import type { OpenFile } from './descriptor-calls.ts';
import type { FileEvent } from './file-tree.ts';
import { requireWritable } from './permissions.ts';
import type { Location } from './resolve.ts';
import { type EntryType, type Stat, statOf, typeOf } from './stat.ts';
import type { AttributeChange, Vfs } from './vfs.ts';

const NAME_CHARACTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
export const TEMPLATE = 'XXXXXX';
const X_OK = 1;

/** How libuv reports the events that it watches for. */
const COARSE_EVENTS: Readonly<Partial<Record<FileEvent, 'rename' | 'change'>>> = {
  ...({ create: 'rename', delete: 'rename', 'move-from': 'rename', 'move-to': 'rename' } as const),
  ...({ 'delete-self': 'rename', 'move-self': 'rename', modify: 'change', attributes: 'change' } as const),
};

export interface Listed {
  readonly name: string;
  readonly type: EntryType;
}

function requireOneMount(first: Location | OpenFile, second: Location): void {
  if (first.volume.deviceNumber !== second.volume.deviceNumber || first.mount !== second.mount) fail('EXDEV');
}

export class PathCalls {
  readonly #vfs: Vfs;

  constructor(vfs: Vfs) {
    this.#vfs = vfs;
  }

  stat(path: string, follow: boolean): Stat | Errno {
    const vfs = this.#vfs;
    return vfs.query(() => statOf(vfs.tree, vfs.find(path, follow)));
  }

  /** Permissions are those of root: only execution can be denied. */
  access(path: string, mode: number): Outcome {
    const vfs = this.#vfs;
    return vfs.query(() => {
      const { entry } = vfs.find(path, true);
      const isExecutable = entry instanceof Directory || (vfs.tree.attributes(entry).mode & 0o111) !== 0;
      if ((mode & X_OK) !== 0 && !isExecutable) fail('EACCES');
    });
  }

  /** Whether the disk that holds the path is full. */
  isFull(path: string): boolean | Errno {
    return this.#vfs.query(() => this.#vfs.find(path, true).volume.storage.reportsFull());
  }

  realpath(path: string): string | Errno {
    return this.#vfs.query(() => this.#vfs.find(path, true).path);
  }

  readlink(path: string): string | Errno {
    return this.#vfs.query(() => {
      const { entry } = this.#vfs.find(path, false);
      return entry instanceof Symlink ? entry.target : fail('EINVAL');
    });
  }

  list(path: string, isSorted = true): Listed[] | Errno {
    const vfs = this.#vfs;
    return vfs.query(() => {
      const { entry } = vfs.find(path, true);
      if (!(entry instanceof Directory)) fail('ENOTDIR');
      const names = isSorted ? vfs.tree.names(entry) : vfs.tree.listing(entry);
      return names.map((name) => ({ name, type: typeOf(vfs.tree, entry.entries.get(name)!) }));
    });
  }

  /** Returns a function that stops watching. */
  watch(
    path: string,
    watcher: (event: 'rename' | 'change', name: string | null) => void,
  ): (() => void) | Errno {
    const vfs = this.#vfs;
    return vfs.query(() =>
      vfs.tree.watch(vfs.find(path, true).entry, (event, name) => {
        const coarse = COARSE_EVENTS[event];
        if (coarse !== undefined) watcher(coarse, name);
      }),
    );
  }

  mkdir(path: string, mode: number): Outcome {
    return this.#vfs.change(() => this.#makeDirectory(path, mode));
  }

  mkdtemp(prefix: string): string | Errno {
    const vfs = this.#vfs;
    return vfs.change(() => {
      for (;;) {
        const path = prefix + TEMPLATE.replace(/X/g, () => vfs.random.pick([...NAME_CHARACTERS]));
        if (vfs.locate(path, false).entry !== undefined) continue;
        this.#makeDirectory(path, 0o700);
        return path;
      }
    });
  }

  #makeDirectory(path: string, mode: number): void {
    const location = this.#vfs.locateName(path);
    if (location.entry !== undefined) fail('EEXIST');
    this.#vfs.permissions?.requireNameChange(location);
    const { storage } = location.volume;
    // A directory needs a block. An empty file or a link does not.
    if (storage.isFull) {
      storage.refusedWrites++;
      fail('ENOSPC');
    }
    this.#vfs.create(location, new Directory(), mode);
    this.#vfs.record('mkdir', location.path);
  }

  symlink(target: string, path: string): Outcome {
    return this.#vfs.change(() => {
      if (target === '') fail('ENOENT');
      const location = this.#vacant(path);
      this.#vfs.tree.attributes(this.#vfs.create(location, new Symlink(target), 0)).mode = 0o777;
      this.#vfs.record('symlink', location.path);
    });
  }

  link(existing: string | OpenFile, path: string): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const from = typeof existing === 'string' ? vfs.find(existing, false) : existing;
      const to = this.#vacant(path);
      requireWritable(to.mount);
      requireOneMount(from, to);
      vfs.permissions?.requireLinkable(from.entry);
      vfs.permissions?.requireNameChange(to);
      if (from.entry instanceof Directory) fail('EPERM');
      const isNameless = from === existing && from.entry.links === 0;
      if (isNameless && !from.volume.storage.linkable.delete(from.entry as Inode)) fail('ENOENT');
      vfs.crashPoint('create', to);
      vfs.storageFor(from.entry, to).link(to, from.entry);
      vfs.nameChanged(to, 'create', from.entry);
      vfs.record('link', from.path, to.path);
    });
  }

  #vacant(path: string): Location {
    const location = this.#vfs.locateName(path);
    if (location.entry !== undefined) fail('EEXIST');
    return location.hasTrailingSlash ? fail('ENOENT') : location;
  }

  unlink(path: string): Outcome {
    return this.#vfs.change(() => {
      const found = this.#vfs.locateName(path);
      this.#requireRemovable(found);
      if (found.entry instanceof Directory) fail('EISDIR');
      if (found.hasTrailingSlash) fail('ENOTDIR');
      if (found.path === found.mount?.path) fail('EBUSY');
      this.#remove('unlink', found);
    });
  }

  rmdir(path: string): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const found = vfs.locateName(path);
      this.#requireRemovable(found);
      if (!(found.entry instanceof Directory)) fail('ENOTDIR');
      if (found.isUnnamed) fail(/\.\.\/*$/.test(path) ? 'ENOTEMPTY' : 'EINVAL');
      if (vfs.tree.mountedAt(found.entry) !== undefined || found.path === found.mount?.path) fail('EBUSY');
      if (vfs.tree.names(found.entry).length > 0) fail('ENOTEMPTY');
      this.#remove('rmdir', found);
    });
  }

  #requireRemovable(location: Location): void {
    const isMountPoint = location.path === location.mount?.path;
    if (isMountPoint || location.isUnnamed) return;
    requireWritable(location.mount);
    if (location.entry === undefined) fail('ENOENT');
    this.#vfs.permissions?.requireNameChange(location);
  }

  #remove(syscall: string, location: Location): void {
    this.#vfs.crashPoint('remove', location);
    this.#vfs.storageFor(location.entry!, location).unlink(location);
    this.#vfs.unlinked(location.entry!);
    this.#vfs.nameChanged(location, 'delete', location.entry!);
    this.#vfs.record(syscall, location.path);
  }

  rename(oldPath: string, newPath: string): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const from = vfs.locateName(oldPath);
      const to = vfs.locateName(newPath);
      for (const each of [from, to]) if (each.isUnnamed || vfs.isBusy(each)) fail('EBUSY');
      requireOneMount(from, to);
      requireWritable(from.mount);
      if (from.entry === undefined) fail('ENOENT');
      const isDirectory = from.entry instanceof Directory;
      if (!isDirectory && (from.hasTrailingSlash || to.hasTrailingSlash)) fail('ENOTDIR');
      if (to.ancestors.includes(from.entry as Directory)) fail('EINVAL');
      if (from.ancestors.includes(to.entry as Directory)) fail('ENOTEMPTY');
      if (from.entry === to.entry) return;
      vfs.permissions?.requireMove(from, to);
      if (to.entry instanceof Directory) {
        if (!isDirectory) fail('EISDIR');
        if (vfs.tree.names(to.entry).length > 0) fail('ENOTEMPTY');
      } else if (isDirectory && to.entry !== undefined) fail('ENOTDIR');
      vfs.crashPoint('rename', to);
      vfs.storageFor(from.entry, from, to).move(from, to);
      vfs.nameChanged(from, 'move-from', from.entry);
      vfs.nameChanged(to, 'move-to', from.entry);
      vfs.tree.notify(from.entry, 'move-self', null, from.entry);
      if (to.entry !== undefined) vfs.unlinked(to.entry);
      vfs.record('rename', from.path, to.path);
      vfs.task.world.actions?.renamedFiles.add(from.entry, from.path, to.path);
    });
  }

  /** `RENAME_EXCHANGE`: two existing entries of any types swap their names. */
  exchange(firstPath: string, secondPath: string): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const [first, second] = [vfs.locateName(firstPath), vfs.locateName(secondPath)];
      const moves = [
        [first, second],
        [second, first],
      ] as const;
      for (const [each] of moves) if (each.isUnnamed || vfs.isBusy(each)) fail('EBUSY');
      requireOneMount(first, second);
      if (first.entry === undefined || second.entry === undefined) fail('ENOENT');
      for (const [from, to] of moves) {
        if (from.hasTrailingSlash && !(from.entry instanceof Directory)) fail('ENOTDIR');
        if (to.ancestors.includes(from.entry as Directory)) fail('EINVAL');
      }
      if (first.entry === second.entry) return;
      for (const [from, to] of moves) vfs.permissions?.requireMove(from, to);
      vfs.crashPoint('rename', second);
      vfs.storageForExchange(first, second).exchange(first, second);
      for (const [from, to] of moves) {
        vfs.nameChanged(from, 'move-from', from.entry!);
        vfs.nameChanged(to, 'move-to', from.entry!);
        vfs.tree.notify(from.entry!, 'move-self', null, from.entry!);
      }
      vfs.record('exchange', first.path, second.path);
    });
  }

  /** `chmod`, `chown` and `utime`, and with an `l` in front their forms that do not follow a link. */
  setAttributes(syscall: string, path: string, change: AttributeChange): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const found = vfs.find(path, !syscall.startsWith('l'));
      const allowed = vfs.permissions?.allowedChange(found, change) ?? change;
      vfs.crashPoint('set-attributes', found);
      vfs.entryChanged(found.entry, allowed);
      vfs.record(syscall, found.path);
    });
  }
}

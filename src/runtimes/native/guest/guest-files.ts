/**
 * The file tree as a guest process sees it: the kernel's, with generated files.
 * A real file is read where it is, because a program's libraries are too large to copy for every run.
 */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { hashBytes, hashString } from '../../../core/random.ts';
import type { Range } from '../../../sim/block-map.ts';
import { Directory, type Entry, Symlink } from '../../../sim/directory.ts';
import { Inode } from '../../../sim/inode.ts';
import { ROOT_ID } from '../../../sim/kernel/credentials.ts';
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { attempt, Errno, fail } from '../../../sim/kernel/errno.ts';
import {
  type AllocationMode,
  accessOf,
  DescriptorCalls,
  OpenFile,
  type PendingSync,
} from '../../../sim/kernel/fs/descriptor-calls.ts';
import type { FileTree, Volume } from '../../../sim/kernel/fs/file-tree.ts';
import { LeavesTree, type Mount } from '../../../sim/kernel/fs/mounts.ts';
import { PathCalls } from '../../../sim/kernel/fs/path-calls.ts';
import { type Found, type Location, START } from '../../../sim/kernel/fs/resolve.ts';
import { type Stat, statOf } from '../../../sim/kernel/fs/stat.ts';
import type { Vfs } from '../../../sim/kernel/fs/vfs.ts';
import { AT, OPEN } from '../abi/constants.ts';
import { LinkHandle } from '../descriptions/link-handle.ts';
import { presentPath } from './directory-path.ts';
import { GENERATED, GENERATED_LINKS } from './generated.ts';
import { Blocked, type Result, unsupported } from './outcome.ts';
import { isProcEntry, isProcPath, ProcTree } from './proc-tree.ts';
import type { GuestProcess } from './process.ts';

export const STANDARD_STREAMS: readonly string[] = ['/dev/stdin', '/dev/stdout', '/dev/stderr'];
const CHANGING = OPEN.O_ACCMODE | OPEN.O_CREAT | OPEN.O_TRUNC | OPEN.O_DIRECTORY;
/** A read of a device returns at most this much. */
const DEVICE_BYTES_MAX = 1 << 20;
const LINKS_MAX = 40;
const EXT4_FILE_BYTES_MAX = 2 ** 44;
/** The files that have been truncated to nothing since they were last closed. */
const EMPTIED = new WeakSet<Entry>();

export interface Located {
  readonly entry: Entry;
  readonly volume: Volume;
  readonly path: string;
  readonly mount?: Mount | undefined;
}

export function orFail<T>(result: T | Errno): T {
  if (result instanceof Errno) throw result;
  return result;
}

/** A size that only the simulator rejects must not look like a failure of the program. */
function withinLimit<T>(result: T | Errno, { path }: OpenFile, size: number): T {
  if (result instanceof Errno && result.code === 'EFBIG' && size < EXT4_FILE_BYTES_MAX)
    unsupported(`it makes ${path} larger than 1 GiB`);
  return orFail(result);
}

export class GuestFiles {
  readonly vfs: Vfs;
  readonly paths: PathCalls;
  readonly calls: DescriptorCalls;
  readonly proc: ProcTree;
  readonly #process: GuestProcess;
  readonly #tree: FileTree;
  /** Undefined while it is the one that the command started in. */
  #workingDirectory: Located | undefined;
  /** How many links into `/proc` or `/sys` the present call has followed. */
  #linkCount = 0;

  constructor(process: GuestProcess, parent?: GuestFiles) {
    this.#process = process;
    if (parent !== undefined) this.#workingDirectory = parent.#workingDirectory;
    this.vfs = process.machine.kernel.vfsOf(process.task);
    this.paths = new PathCalls(this.vfs);
    this.calls = new DescriptorCalls(this.vfs);
    this.proc = new ProcTree(process);
    this.#tree = this.vfs.tree;
  }

  get cwd(): string {
    const directory = this.#workingDirectory;
    return directory === undefined ? this.#process.task.cwd : this.#pathOf(directory);
  }

  /** As `getcwd` returns it. */
  get cwdBelowRoot(): string {
    const [{ cwd }, { root }] = [this, this.#process.task];
    return `${cwd}/`.startsWith(`${root}/`) ? cwd.slice(root.length) || '/' : `(unreachable)${cwd}`;
  }

  #pathOf(directory: Located): string {
    return isProcEntry(directory.entry) ? directory.path : presentPath(this.vfs, directory);
  }

  /** As `/proc/PID/fd` shows it. A file keeps the name that it was opened by. */
  nameOf(file: OpenFile): string {
    if (file.entry.links === 0) return `${file.path} (deleted)`;
    return file.entry instanceof Directory ? this.#pathOf(file) : file.path;
  }

  changeDirectory(directory: Located): void {
    if (!(directory.entry instanceof Directory)) fail('ENOTDIR');
    if (this.vfs.permissions?.maySearch(directory.entry) === false) fail('EACCES');
    this.#workingDirectory = directory;
  }

  /** An engine enters the first working directory before it changes the user. */
  startIn(directory: Location): void {
    this.#workingDirectory = directory as Found;
  }

  /** The path in the kernel's tree. A relative one starts at the descriptor `directory`. */
  absolute(name: string, directory: number = AT.FDCWD): string {
    const path = this.#joined(name, directory);
    return isProcPath(path) ? this.proc.shortcut(path) : path;
  }

  #joined(name: string, directory: number): string {
    const { descriptors, task } = this.#process;
    if (name === '') fail('ENOENT');
    if (name.startsWith('/')) return task.root === '' ? name : this.#below(task.root, name);
    if ((directory | 0) === AT.FDCWD) return this.#below(this.cwd, name);
    const file = descriptors.get(directory);
    return file instanceof OpenFile && file.entry instanceof Directory
      ? this.#below(this.#pathOf(file), name)
      : fail('ENOTDIR');
  }

  #below(directory: string, name: string): string {
    return this.vfs.mounts === undefined || isProcPath(directory)
      ? `${directory}/${name}`
      : directory + START + name;
  }

  /** Calls `use` again if the path turns out to lead into `/proc` or `/sys`, as a link in a container can. */
  following<T>(path: string, use: (path: string) => T): T {
    if (this.vfs.mounts === undefined) return use(path);
    const result = attempt(() => use(path));
    if (!(result instanceof LeavesTree)) return orFail(result);
    try {
      if (++this.#linkCount > LINKS_MAX) fail('ELOOP');
      return this.following(this.proc.shortcut(result.path), use);
    } finally {
      this.#linkCount--;
    }
  }

  /** What a path such as `/dev/stdout` or `/proc/self/fd/3` stands for. */
  descriptionAt(path: string): Description | undefined {
    if (!STANDARD_STREAMS.includes(path)) return this.proc.descriptionAt(path);
    return this.#process.descriptors.find(STANDARD_STREAMS.indexOf(path)) ?? fail('ENOENT');
  }

  find(path: string, follow: boolean): Located | Found {
    return this.following(path, (each) => this.#find(each, follow));
  }

  /** Throws `LeavesTree`. */
  #find(path: string, follow: boolean): Located | Found {
    if (isProcPath(path)) return this.proc.find(path, follow);
    if (this.vfs.mounts !== undefined) return this.vfs.find(path, follow);
    const target = GENERATED_LINKS.get(path);
    if (target !== undefined)
      return follow
        ? this.find(target, true)
        : { entry: new Symlink(target), volume: this.#tree.shared, path };
    const generate = GENERATED.get(path);
    if (generate === undefined) return this.vfs.find(path, follow);
    const entry = new Inode();
    entry.links = 1;
    // glibc reads a file again when its number has changed.
    Object.assign(this.#tree.attributes(entry), { ino: hashString(path) >>> 0 });
    entry.write(0, Buffer.from(generate?.(this.#process) ?? fail('ENOENT')));
    return { entry, volume: this.#tree.shared, path };
  }

  /** Returns the descriptor. */
  open(path: string, flags: number, mode: number): number {
    return this.following(path, (each) => this.#open(each, flags, mode));
  }

  #open(path: string, flags: number, mode: number): number {
    const { descriptors } = this.#process;
    descriptors.requireFree(1);
    const own = this.descriptionAt(path);
    const isDirectory = own instanceof OpenFile && own.entry instanceof Directory;
    if (own !== undefined && !isDirectory && (flags & OPEN.O_DIRECTORY) !== 0) fail('ENOTDIR');
    if (own instanceof OpenFile) return this.#reopen(own, flags);
    if (own !== undefined) return descriptors.install(own, flags);
    if ((flags & (OPEN.O_TMPFILE | OPEN.O_PATH)) === OPEN.O_TMPFILE)
      return descriptors.adopt(orFail(this.calls.openUnnamed(path, flags, mode)), flags);
    if (isProcPath(path)) return this.#openInProc(path, flags);
    if ((flags & CHANGING) === 0) {
      const found = this.#find(path, (flags & OPEN.O_NOFOLLOW) === 0);
      if (found.entry instanceof Symlink && (flags & OPEN.O_PATH) !== 0)
        return descriptors.install(new LinkHandle(this.stat(found)), flags);
      if (found.entry instanceof Inode) {
        this.vfs.permissions?.require(found, accessOf(flags));
        const volume = 'directory' in found ? this.vfs.opened(found, found.entry, false) : found.volume;
        return this.#unlessSocket(
          descriptors.install(new OpenFile(found.entry, volume, found.path, flags, found.mount), flags),
        );
      }
    }
    const isRewrite =
      (flags & OPEN.O_TRUNC) !== 0 && !(attempt(() => this.find(path, true)) instanceof Errno);
    const fd = descriptors.adopt(orFail(this.calls.open(path, flags, mode)), flags);
    if (isRewrite) this.#onResize(this.fileOf(fd), 0);
    return this.#unlessSocket(fd);
  }

  #openInProc(path: string, flags: number): number {
    const found = this.find(path, (flags & OPEN.O_NOFOLLOW) === 0);
    if (!isProcEntry(found.entry)) return this.open(found.path, flags, 0);
    return this.#process.descriptors.install(this.proc.open(found, flags), flags);
  }

  /** The new description has a position and flags of its own. */
  #reopen({ entry, volume, path, mount, streamOf }: OpenFile, flags: number): number {
    this.vfs.permissions?.require({ entry, mount }, accessOf(flags));
    const isWriting = (flags & OPEN.O_ACCMODE) !== OPEN.O_RDONLY;
    if (isWriting) this.#tree.load(entry instanceof Inode ? entry : fail('EISDIR'));
    const file = Object.assign(new OpenFile(entry, volume, path, flags, mount), {
      streamOf,
      isReopened: true,
    });
    const fd = this.#process.descriptors.install(file, flags);
    if (isWriting && (flags & OPEN.O_TRUNC) !== 0) this.resize(fd, 0);
    return fd;
  }

  #unlessSocket(fd: number): number {
    const { entry, flags } = this.fileOf(fd);
    if (this.#tree.attributes(entry).socketOf === null || (flags & OPEN.O_PATH) !== 0) return fd;
    this.#process.descriptors.close(fd);
    return fail('ENXIO');
  }

  fileOf(fd: number, otherwise: Errno['code'] = 'EINVAL'): OpenFile {
    const description = this.#process.descriptors.get(fd);
    return description instanceof OpenFile ? description : fail(otherwise);
  }

  stat(located: Located): Stat {
    const stat = statOf(this.#tree, located);
    if (this.vfs.mounts !== undefined)
      return isProcEntry(located.entry) ? { ...stat, ...this.#ownerInProc(located) } : stat;
    const real = this.#tree.attributes(located.entry).unread?.path;
    // Python compares it with the time in the compiled file, and would otherwise compile its library anew.
    return real?.endsWith('.py') === true ? { ...stat, mtimeMs: statSync(real).mtimeMs } : stat;
  }

  #ownerInProc({ path }: Located): Pick<Stat, 'uid' | 'gid'> {
    const pid = Number(/^\/proc\/(\d+)/.exec(path)?.[1]);
    const owner = [...this.#process.machine.processes.values()].find((each) => each.pid === pid);
    const { user, group } = owner?.task.credentials ?? {};
    return { uid: user?.effective ?? ROOT_ID, gid: group?.effective ?? ROOT_ID };
  }

  /** Of a path, which in a container can be a link to a descriptor. */
  target(path: string, follow: boolean): Description | Located {
    return this.following(path, (each) => {
      const description = follow || STANDARD_STREAMS.includes(each) ? this.descriptionAt(each) : undefined;
      return description ?? this.#find(each, follow);
    });
  }

  content(inode: Inode, offset: number, length: number): Uint8Array {
    const { unread } = this.#tree.attributes(inode);
    if (unread === null) return inode.content(offset, length);
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, unread.size - offset)));
    let fd: number | undefined;
    try {
      fd = openSync(unread.path, 'r');
      return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
    } catch {
      return fail('EACCES');
    } finally {
      if (fd !== undefined) closeSync(fd);
    }
  }

  /** A null position is the file's own, which then advances. */
  read(fd: number, length: number, position: number | null): Uint8Array {
    const file = this.fileOf(fd);
    if ((file.flags & OPEN.O_PATH) !== 0) fail('EBADF');
    const { device, unread } = this.#tree.attributes(file.entry);
    const offset = position ?? file.position;
    this.proc.onRead(file.entry, offset);
    if (unread !== null) {
      const bytes = this.content(file.entry as Inode, offset, length);
      if (position === null) file.position += bytes.length;
      return bytes;
    }
    const available =
      device === null && file.entry instanceof Inode ? file.entry.size - offset : DEVICE_BYTES_MAX;
    const target = Buffer.allocUnsafe(Math.max(0, Math.min(length, available)));
    if (device === 'random' || device === 'urandom') {
      this.#process.task.entropy.fill(target);
      return target;
    }
    this.#process.machine.mirrors.find(file.entry)?.collect(offset, offset + length);
    return target.subarray(0, orFail(this.calls.read(fd, target, position)));
  }

  write(fd: number, bytes: Uint8Array, position: number | null, syncs = false): Result | Blocked {
    const { mirrors, scheduler } = this.#process.machine;
    const file = this.fileOf(fd);
    if (isProcEntry(file.entry)) return this.proc.write(file, bytes);
    const isAppend = (file.flags & OPEN.O_APPEND) !== 0 && file.entry instanceof Inode;
    const offset = isAppend ? (file.entry as Inode).size : (position ?? file.position);
    const count = withinLimit(this.calls.write(fd, bytes, position), file, offset);
    if (file.volume.machine !== null) scheduler.record(hashBytes(bytes, 0, count));
    if (count > 0) mirrors.find(file.entry)?.onWrite(offset, bytes.subarray(0, count));
    const waits =
      (syncs || this.calls.isSynchronous(fd)) && this.#tree.attributes(file.entry).device === null;
    if (!waits || count === 0) return count;
    mirrors.find(file.entry)?.collect(offset, offset + count);
    return this.#waitFor(this.calls.startWriteSync(fd, 'fdatasync'), count);
  }

  resize(fd: number, size: number): void {
    if (size < 0) fail('EINVAL');
    withinLimit(this.calls.truncate(fd, size), this.fileOf(fd), size);
    this.#onResize(this.fileOf(fd), size);
  }

  allocate(fd: number, range: Range, mode: AllocationMode): void {
    const file = this.fileOf(fd);
    const zeros = withinLimit(this.calls.allocate(fd, range, mode), file, range.to);
    const mirror = this.#process.machine.mirrors.find(file.entry);
    mirror?.onResize();
    mirror?.onWrite(range.from, zeros);
  }

  #onResize({ entry }: OpenFile, size: number): void {
    this.#process.machine.mirrors.find(entry)?.onResize();
    if (size === 0) EMPTIED.add(entry);
  }

  onClose({ entry, volume, isOpen, flags }: OpenFile): void {
    if (!isOpen)
      this.vfs.announce(entry, (flags & OPEN.O_ACCMODE) === OPEN.O_RDONLY ? 'close' : 'close-write');
    if (!isOpen && (flags & OPEN.O_TMPFILE) !== 0) volume.storage.linkable.delete(entry as Inode);
    if (!isOpen && entry instanceof Inode && EMPTIED.delete(entry)) volume.storage.allocateDelayed(entry);
  }

  /** The call returns `result` when the disk has the data. */
  sync(fd: number, call: string, result = 0): Blocked {
    this.#rejectPathOnly(fd);
    this.#process.machine.mirrors.find(this.fileOf(fd).entry)?.collect();
    return this.#waitFor(this.calls.startSync(fd, call), result);
  }

  /** `syncfs`, or without a descriptor `sync`. Both sync the node's disk. */
  syncDisk(fd?: number): Blocked {
    if (fd !== undefined) this.#rejectPathOnly(fd);
    const file = fd === undefined ? undefined : this.#process.descriptors.get(fd);
    this.#process.machine.mirrors.collectAll();
    const call = fd === undefined ? 'sync' : 'syncfs';
    return this.#waitFor(this.calls.startDiskSync(call, file instanceof OpenFile ? file : undefined), 0);
  }

  #rejectPathOnly(fd: number): void {
    const file = this.#process.descriptors.get(fd);
    if (file instanceof LinkHandle || (file instanceof OpenFile && (file.flags & OPEN.O_PATH) !== 0))
      fail('EBADF');
  }

  #waitFor(started: PendingSync | Errno, result: number): Blocked {
    const { durationNs, complete } = orFail(started);
    return new Blocked({
      deadline: this.#process.machine.clock.after(durationNs),
      onTimeout: () => complete() ?? result,
      onSignal: 'defer',
    });
  }

  /** For a call that takes a path or a mapping, where the kernel's takes a descriptor. */
  withDescriptor<T>(file: OpenFile, use: (fd: number) => T): T {
    const table = this.#process.task.descriptors;
    const fd = table.install(file);
    try {
      return use(fd);
    } finally {
      table.close(fd);
    }
  }
}

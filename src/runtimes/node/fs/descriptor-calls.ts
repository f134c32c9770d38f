/** A program's open files, and the system calls that take descriptors. */
import { constants, type Stats } from 'node:fs';
import { Directory, Symlink } from '../../../sim/directory.ts';
import { Inode } from '../../../sim/inode.ts';
import { fail } from './errors.ts';
import type { Device, Volume } from './file-tree.ts';
import type { AttributeChange, Kernel } from './kernel.ts';
import type { Location } from './resolve.ts';
import { statsOf } from './stats.ts';

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } =
  constants;
/** Node itself uses the descriptors below this one. */
const FIRST_FD = 17;
/** Files are held in memory, holes included. */
const FILE_BYTES_MAX = 1 << 30;

interface OpenFile {
  readonly entry: Inode | Directory;
  readonly volume: Volume;
  /** At the time it was opened. */
  readonly path: string;
  readonly flags: number;
  position: number;
}

/** A sync in flight. It covers what was written before it started. */
export interface PendingSync {
  readonly durationNs: number;
  complete(): void;
}

export class DescriptorCalls {
  readonly #kernel: Kernel;
  readonly #files = new Map<number, OpenFile>();
  /** No descriptor from `FIRST_FD` up to this one is free. */
  #searchFrom = FIRST_FD;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    for (const [fd, name] of ['stdin', 'stdout', 'stderr'].entries()) {
      const { entry, volume, path } = kernel.locate(`/dev/${name}`, true);
      if (entry instanceof Inode) this.#files.set(fd, { entry, volume, path, flags: O_RDWR, position: 0 });
    }
  }

  open(path: string, flags: number, mode: number): number {
    const kernel = this.#kernel;
    const open = () => {
      if ((flags & O_CREAT) !== 0 && path.endsWith('/') && !kernel.locateName(path).isUnnamed) fail('EISDIR');
      const isExclusive = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0;
      const location = kernel.locate(path, !isExclusive && (flags & O_NOFOLLOW) === 0);
      if (isExclusive && location.entry !== undefined) fail('EEXIST');
      const entry = location.entry ?? this.#create(location, flags, mode);
      if (entry instanceof Symlink) fail('ELOOP');
      const file = { entry, volume: location.volume, path: location.path, flags, position: 0 };
      if (entry instanceof Directory) {
        if ((flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0) fail('EISDIR');
      } else {
        if ((flags & O_DIRECTORY) !== 0) fail('ENOTDIR');
        kernel.tree.load(entry);
        if ((flags & O_TRUNC) !== 0 && location.entry !== undefined) this.#resize(file, entry, 0);
      }
      return this.#register(file);
    };
    const call = ['open', path] as const;
    return (flags & (O_CREAT | O_TRUNC)) === 0 ? kernel.query(call, open) : kernel.change(call, open);
  }

  #create(location: Location, flags: number, mode: number): Inode {
    if ((flags & O_CREAT) === 0) fail('ENOENT');
    const inode = this.#kernel.create(location, new Inode(), mode);
    this.#kernel.record('create', location.path);
    return inode;
  }

  #register(file: OpenFile): number {
    while (this.#files.has(this.#searchFrom)) this.#searchFrom++;
    this.#files.set(this.#searchFrom, file);
    return this.#searchFrom;
  }

  #file(fd: number): OpenFile {
    return this.#files.get(fd) ?? fail('EBADF');
  }

  close(fd: number): void {
    this.#kernel.query(['close'], () => {
      if (!this.#files.delete(fd)) fail('EBADF');
      this.#searchFrom = Math.max(FIRST_FD, Math.min(this.#searchFrom, fd));
    });
  }

  stat(fd: number): Stats {
    return this.#kernel.query(['fstat'], () => statsOf(this.#kernel, this.#file(fd)));
  }

  /** A null position is the file's own, which then advances. */
  read(fd: number, target: Uint8Array, position: number | null): number {
    return this.#kernel.query(['read'], () => {
      const file = this.#file(fd);
      if ((file.flags & O_WRONLY) !== 0) fail('EBADF');
      if (file.entry instanceof Directory) fail('EISDIR');
      const { device } = this.#kernel.tree.attributes(file.entry);
      if (device !== null) return this.#readDevice(device, target);
      const count = file.entry.read(position ?? file.position, target);
      if (position === null) file.position += count;
      return count;
    });
  }

  /** Everything from the current position on. */
  readRest(fd: number): Buffer {
    const file = this.#kernel.query(['fstat'], () => this.#file(fd));
    const { device } = this.#kernel.tree.attributes(file.entry);
    if (device === 'zero' || device?.endsWith('random'))
      this.#kernel.host.unsupported(`reading all of /dev/${device}`);
    const buffer = Buffer.alloc(
      file.entry instanceof Inode ? Math.max(0, file.entry.size - file.position) : 0,
    );
    this.read(fd, buffer, null);
    return buffer;
  }

  #readDevice(device: Device, target: Uint8Array): number {
    if (device === 'zero') return target.fill(0).length;
    if (device !== 'random' && device !== 'urandom') return 0;
    for (let i = 0; i < target.length; i++) target[i] = this.#kernel.random.int(256);
    return target.length;
  }

  /** A full disk accepts what fits, and fails only if that is nothing. */
  write(fd: number, bytes: Uint8Array, position: number | null): number {
    const kernel = this.#kernel;
    return kernel.change(['write'], () => {
      const file = this.#file(fd);
      const { entry, volume, flags } = file;
      if ((flags & (O_WRONLY | O_RDWR)) === 0 || entry instanceof Directory) fail('EBADF');
      const { device } = kernel.tree.attributes(entry);
      if (device === 'stdout' || device === 'stderr') kernel.process[device].write(Buffer.from(bytes));
      if (device !== null || bytes.length === 0) return bytes.length;
      // On Linux, O_APPEND overrides an explicit position.
      const offset = (flags & O_APPEND) !== 0 ? entry.size : (position ?? file.position);
      if (offset + bytes.length > FILE_BYTES_MAX) fail('EFBIG');
      const count = volume.storage.roomWhileFilling(entry, offset + bytes.length, kernel.random) - offset;
      if (count <= 0) fail('ENOSPC');
      entry.write(offset, bytes.subarray(0, count), count === bytes.length);
      if (position === null) file.position = offset + count;
      this.#changed('write', file, entry);
      return count;
    });
  }

  truncate(fd: number, size: number): void {
    this.#kernel.change(['ftruncate'], () => {
      const file = this.#file(fd);
      if ((file.flags & (O_WRONLY | O_RDWR)) === 0 || file.entry instanceof Directory) fail('EINVAL');
      if (size > FILE_BYTES_MAX) fail('EFBIG');
      this.#resize(file, file.entry, size);
    });
  }

  #resize(file: OpenFile, inode: Inode, size: number): void {
    if (this.#kernel.tree.attributes(inode).device !== null) return;
    this.#kernel.crashPoint('truncate', file);
    inode.resize(size);
    this.#changed('truncate', file, inode);
  }

  #changed(action: string, { volume, path }: OpenFile, inode: Inode): void {
    // The shared volume never loses power, so it needs no undo log.
    if (volume.machine === null) inode.syncUpTo(inode.mark);
    this.#kernel.entryChanged(inode, { mtimeMs: this.#kernel.host.wallMs() });
    this.#kernel.record(action, path);
  }

  /** Whether every write is followed by a sync. */
  isSynchronous(fd: number): boolean {
    return ((this.#files.get(fd)?.flags ?? 0) & (O_SYNC | O_DSYNC)) !== 0;
  }

  /** Syncs a file's content or a directory's names; neither implies the other. */
  startSync(fd: number, syscall: string): PendingSync {
    const kernel = this.#kernel;
    const { world } = kernel.host;
    return kernel.change([syscall], () => {
      const file = this.#file(fd);
      const { entry, path } = file;
      const { storage, machine } = file.volume;
      if (kernel.tree.attributes(entry).device !== null) fail('EINVAL');
      kernel.crashPoint(entry instanceof Directory ? 'sync-folder' : 'sync-file', file);
      const mark = entry instanceof Inode ? entry.mark : storage.nameMark;
      const complete = () => {
        const hadChanges = entry instanceof Inode ? entry.syncUpTo(mark) : storage.syncDirectory(entry, mark);
        kernel.record(syscall, path);
        if (!hadChanges || machine === null) return;
        world.emit(machine, { kind: 'synced', file: entry instanceof Inode ? kernel.label(path) : null });
      };
      return {
        durationNs: storage.syncNs(kernel.random, world.conditions),
        complete: () => kernel.query([syscall], complete),
      };
    });
  }

  /** `fchmod`, `fchown` and `futime`. */
  setAttributes(syscall: string, fd: number, change: AttributeChange): void {
    const kernel = this.#kernel;
    kernel.change([syscall], () => {
      const { entry, path } = this.#file(fd);
      kernel.entryChanged(entry, change);
      kernel.record(syscall, path);
    });
  }
}

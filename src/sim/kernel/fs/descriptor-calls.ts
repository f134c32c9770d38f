/** Open files, and the system calls that take descriptors. */
import { type Range, WHOLE_FILE } from '../../block-map.ts';
import { Directory, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Storage, SyncScope } from '../../storage.ts';
import { Channel, Description, type DescriptorTable } from '../descriptors.ts';
import { type Errno, fail, type Outcome } from '../errno.ts';
import type { Task, TaskProgram } from '../task.ts';
import { type Device, dataDirectory, type FileTree, type Volume } from './file-tree.ts';
import type { Mount } from './mounts.ts';
import { MAY } from './permissions.ts';
import type { Location } from './resolve.ts';
import { anonymousStat, type Stat, statOf } from './stat.ts';
import type { AttributeChange, Vfs } from './vfs.ts';

/** The flags of `open` that have an effect, as on Linux x86-64. `O_SYNC` includes `O_DSYNC`. */
export const OPEN_FLAGS = {
  O_WRONLY: 0o1,
  O_RDWR: 0o2,
  O_CREAT: 0o100,
  O_EXCL: 0o200,
  O_TRUNC: 0o1000,
  O_APPEND: 0o2000,
  O_DSYNC: 0o10000,
  O_DIRECTORY: 0o200000,
  O_NOFOLLOW: 0o400000,
  O_SYNC: 0o4010000,
} as const;
const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = OPEN_FLAGS;
/** Files are held in memory, holes included. */
const FILE_BYTES_MAX = 1 << 30;
/** A journaled disk has nothing to wait for. PostgreSQL syncs each of its files when it recovers. */
const CLEAN_SYNC_NS = 20_000;
const O_PATH = 0o10000000;
const NO_RANGE: Range = { from: 0, to: 0 };

export class OpenFile extends Description {
  readonly entry: Inode | Directory;
  readonly volume: Volume;
  /** At the time it was opened. */
  readonly path: string;
  /** Set in a container. */
  readonly mount: Mount | undefined;
  flags: number;
  position = 0;
  /** The file's `errorCount` when it was opened, or when this description last reported an error. */
  errorsSeen: number;
  /** The same for the whole disk, which `syncfs` reports. */
  diskErrorsSeen: number;
  /** What the latest write through this description changed. */
  lastWrite: Range = NO_RANGE;
  /** For a standard stream, the program that it was opened for. */
  streamOf: TaskProgram | undefined;
  /** The file was opened through the descriptor of some process. */
  isReopened = false;

  constructor(entry: Inode | Directory, volume: Volume, path: string, flags: number, mount?: Mount) {
    super();
    this.mount = mount;
    this.entry = entry;
    this.volume = volume;
    this.path = path;
    this.flags = flags;
    this.errorsSeen = entry instanceof Inode ? entry.errorCount : 0;
    this.diskErrorsSeen = volume.storage.errorCount;
  }
}

/** The permissions that `open` needs with these flags. */
export function accessOf(flags: number): number {
  if ((flags & O_PATH) !== 0) return 0;
  const writes = (flags & (O_WRONLY | O_RDWR | O_TRUNC)) !== 0;
  return (writes ? MAY.WRITE : 0) | ((flags & O_WRONLY) === 0 ? MAY.READ : 0);
}

export function openStandardStreams(tree: FileTree, { descriptors, program }: Task): void {
  for (const name of ['stdin', 'stdout', 'stderr'] as const) {
    const file = new OpenFile(tree.devices.get(name)!, tree.shared, `/dev/${name}`, O_RDWR);
    file.streamOf = program;
    descriptors.install(file);
  }
}

/** A sync in flight. It covers what was written before it started. */
export interface PendingSync {
  readonly durationNs: number;
  complete(): Outcome;
}

export interface AllocationMode {
  readonly keepsSize: boolean;
  readonly zeroes: boolean;
}

export class DescriptorCalls {
  readonly #vfs: Vfs;
  readonly #table: DescriptorTable;

  constructor(vfs: Vfs) {
    this.#vfs = vfs;
    this.#table = vfs.task.descriptors;
  }

  open(path: string, flags: number, mode: number): number | Errno {
    const vfs = this.#vfs;
    const open = () => {
      if ((flags & O_CREAT) !== 0 && path.endsWith('/') && !vfs.locateName(path).isUnnamed) fail('EISDIR');
      const isExclusive = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0;
      const location = vfs.locate(path, !isExclusive && (flags & O_NOFOLLOW) === 0);
      if (isExclusive && location.entry !== undefined) fail('EEXIST');
      const entry = location.entry ?? this.#create(location, flags, mode);
      if (entry instanceof Symlink) fail((flags & O_DIRECTORY) === 0 ? 'ELOOP' : 'ENOTDIR');
      // These two errors come before those of permissions.
      const isWrongType =
        entry instanceof Directory ? (accessOf(flags) & MAY.WRITE) !== 0 : (flags & O_DIRECTORY) !== 0;
      if (location.entry !== undefined && !isWrongType)
        vfs.permissions?.require({ entry, mount: location.mount }, accessOf(flags));
      const volume = vfs.opened(location, entry, (flags & (O_WRONLY | O_RDWR | O_TRUNC)) !== 0);
      const file = new OpenFile(entry, volume, location.path, flags, location.mount);
      if (entry instanceof Directory) {
        if ((flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0) fail('EISDIR');
      } else {
        if ((flags & O_DIRECTORY) !== 0) fail('ENOTDIR');
        vfs.tree.load(entry);
        if ((flags & O_TRUNC) !== 0 && location.entry !== undefined) this.#resize(file, entry, 0);
      }
      return this.#table.install(file);
    };
    return (flags & (O_CREAT | O_TRUNC)) === 0 ? vfs.query(open) : vfs.change(open);
  }

  /** `O_TMPFILE`: a new file without a name, on the disk of a directory. */
  openUnnamed(directory: string, flags: number, mode: number): number | Errno {
    const vfs = this.#vfs;
    return vfs.change(() => {
      if ((flags & (O_DIRECTORY | O_CREAT)) !== O_DIRECTORY || (flags & (O_WRONLY | O_RDWR)) === 0)
        fail('EINVAL');
      if (!(vfs.find(directory, (flags & O_NOFOLLOW) === 0).entry instanceof Directory)) fail('ENOTDIR');
      const inode = new Inode();
      // Linux shows such a file under this name.
      const location = vfs.locate(`${directory}/#${vfs.tree.numberOf(inode)}`, false);
      vfs.permissions?.requireNameChange(location);
      const volume = vfs.opened(location, inode, true);
      volume.storage.adopt(inode);
      if ((flags & O_EXCL) === 0) volume.storage.linkable.add(inode);
      vfs.initialize(inode, mode, location.directory);
      vfs.trace('create', location.path);
      return this.#table.install(new OpenFile(inode, volume, location.path, flags, location.mount));
    });
  }

  #create(location: Location, flags: number, mode: number): Inode {
    if ((flags & O_CREAT) === 0) fail('ENOENT');
    const inode = this.#vfs.create(location, new Inode(), mode);
    this.#vfs.record('create', location.path);
    return inode;
  }

  #description(fd: number): Description {
    return this.#table.get(fd) ?? fail('EBADF');
  }

  #file(fd: number): OpenFile {
    const description = this.#description(fd);
    return description instanceof OpenFile ? description : fail('EINVAL');
  }

  close(fd: number): Outcome {
    return this.#vfs.query(() => this.#table.close(fd));
  }

  stat(fd: number): Stat | Errno {
    return this.#vfs.query(() => {
      const file = this.#description(fd);
      return file instanceof OpenFile ? statOf(this.#vfs.tree, file) : anonymousStat(file instanceof Channel);
    });
  }

  /** A null position is the file's own, which then advances. */
  read(fd: number, target: Uint8Array, position: number | null): number | Errno {
    return this.#vfs.query(() => {
      const description = this.#description(fd);
      if (description instanceof Channel)
        return position === null ? description.read(target) : fail('ESPIPE');
      const file = this.#file(fd);
      if ((file.flags & O_WRONLY) !== 0) fail('EBADF');
      if (file.entry instanceof Directory) fail('EISDIR');
      const { device } = this.#vfs.tree.attributes(file.entry);
      if (device !== null) return this.#readDevice(device, target);
      const count = file.entry.read(position ?? file.position, target);
      this.#vfs.tree.use.add(this.#vfs.task.process.machine, 'reads', file);
      // Not the program's code and configuration, which are on the shared volume.
      if (this.#vfs.isLogged && file.volume.machine !== null && (count > 0 || file.entry.size === 0))
        this.#vfs.log('read', [file.path], file.entry, { data: new Uint8Array(target.subarray(0, count)) });
      if (position === null) file.position += count;
      return count;
    });
  }

  /** The bytes from the current position to the end, or the name of a device whose data never ends. */
  remaining(fd: number): number | Device | Errno {
    return this.#vfs.query(() => {
      const { entry, position } = this.#file(fd);
      const { device } = this.#vfs.tree.attributes(entry);
      if (device === 'zero' || device?.endsWith('random')) return device;
      return entry instanceof Inode ? Math.max(0, entry.size - position) : 0;
    });
  }

  #readDevice(device: Device, target: Uint8Array): number {
    if (device === 'zero') return target.fill(0).length;
    if (device !== 'random' && device !== 'urandom') return 0;
    for (let i = 0; i < target.length; i++) target[i] = this.#vfs.random.int(256);
    return target.length;
  }

  /** A full disk accepts what fits, and fails only if that is nothing. */
  write(fd: number, bytes: Uint8Array, position: number | null): number | Errno {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const description = this.#description(fd);
      if (description instanceof Channel)
        return position === null ? description.write(bytes) : fail('ESPIPE');
      const file = this.#file(fd);
      const { entry, volume, flags } = file;
      if ((flags & (O_WRONLY | O_RDWR)) === 0 || entry instanceof Directory) fail('EBADF');
      const { device, sink } = vfs.tree.attributes(entry);
      sink?.(file, bytes);
      // Through `/proc/1/fd`, a command of a container can write to the output of another.
      const isForeign = vfs.mounts !== undefined && file.isReopened;
      const program = (isForeign ? file.streamOf : undefined) ?? vfs.task.program;
      if (device === 'stdout' || device === 'stderr') program.onOutput(device, bytes);
      file.lastWrite = NO_RANGE;
      if (device !== null || bytes.length === 0) return bytes.length;
      // On Linux, O_APPEND overrides an explicit position.
      const offset = (flags & O_APPEND) !== 0 ? entry.size : (position ?? file.position);
      if (offset + bytes.length > FILE_BYTES_MAX) fail('EFBIG');
      vfs.crashPoint('write', file);
      if (volume.storage.fails('write', vfs.random)) this.#failed('write', file);
      const count = volume.storage.roomWhileFilling(entry, offset + bytes.length, vfs.random) - offset;
      if (count <= 0 && vfs.isLogged) vfs.log('write', [file.path], undefined, { error: 'ENOSPC' });
      if (count <= 0) fail('ENOSPC');
      entry.write(offset, bytes.subarray(0, count), count === bytes.length);
      file.lastWrite = { from: offset, to: offset + count };
      if (position === null) file.position = offset + count;
      this.#changed('write', file, entry);
      vfs.tree.use.add(vfs.task.process.machine, 'writes', file);
      if (vfs.isLogged)
        vfs.log('write', [file.path], entry, { offset, data: new Uint8Array(bytes.subarray(0, count)) });
      return count;
    });
  }

  truncate(fd: number, size: number): Outcome {
    return this.#vfs.change(() => {
      const file = this.#file(fd);
      if ((file.flags & (O_WRONLY | O_RDWR)) === 0 || file.entry instanceof Directory) fail('EINVAL');
      if (size > FILE_BYTES_MAX) fail('EFBIG');
      this.#resize(file, file.entry, size);
    });
  }

  /** `fallocate`. Returns the zeros that it has written within the file. */
  allocate(fd: number, range: Range, { keepsSize, zeroes }: AllocationMode): Uint8Array | Errno {
    return this.#vfs.change(() => {
      const file = this.#file(fd);
      const { entry, volume, flags } = file;
      if ((flags & (O_WRONLY | O_RDWR)) === 0 || entry instanceof Directory) fail('EBADF');
      if (range.to > entry.size && volume.storage.roomFor(entry, range.to) < range.to) fail('ENOSPC');
      if (range.to > FILE_BYTES_MAX && !keepsSize) fail('EFBIG');
      if (zeroes) this.#vfs.crashPoint('write', file);
      if (range.to > entry.size && !keepsSize) this.#resize(file, entry, range.to);
      entry.reserve({ from: range.from, to: Math.min(range.to, FILE_BYTES_MAX) }, keepsSize);
      if (!zeroes) return new Uint8Array(0);
      const zeros = entry.zero({ from: range.from, to: Math.min(range.to, FILE_BYTES_MAX) });
      this.#changed('zero', file, entry);
      return zeros;
    });
  }

  #resize(file: OpenFile, inode: Inode, size: number): void {
    if (this.#vfs.tree.attributes(inode).device !== null) return;
    this.#vfs.crashPoint('truncate', file);
    const isResized = size !== inode.size;
    inode.resize(size);
    this.#changed('truncate', file, inode);
    if (this.#vfs.isLogged && isResized) this.#vfs.log('truncate', [file.path], inode, { bytes: size });
  }

  #changed(action: string, { volume, path }: OpenFile, inode: Inode): void {
    // The shared volume never loses power, so it needs no undo log.
    if (volume.machine === null) inode.syncUpTo(inode.mark);
    this.#vfs.entryChanged(inode, { mtimeMs: this.#vfs.task.program.wallMs() });
    this.#vfs.trace(action, path);
  }

  #failed(syscall: string, { path }: OpenFile): never {
    this.#vfs.trace(`${syscall}-failed`, path);
    if (this.#vfs.isLogged) this.#vfs.log(syscall, [path], undefined, { error: 'EIO' });
    return fail('EIO');
  }

  /** Whether every write is followed by a sync. */
  isSynchronous(fd: number): boolean {
    const file = this.#table.get(fd);
    return file instanceof OpenFile && (file.flags & O_SYNC) !== 0;
  }

  /** Syncs a file's content or a directory's names. Only `fsync` covers a file's other metadata. */
  startSync(fd: number, syscall: string): PendingSync | Errno {
    return this.#startSync(fd, syscall, () => ({ isDataOnly: syscall !== 'fsync', range: WHOLE_FILE }));
  }

  /** Syncs the range of the write that has just been made, as `O_DSYNC` and `O_SYNC` do. */
  startWriteSync(fd: number, syscall: string): PendingSync | Errno {
    return this.#startSync(fd, syscall, ({ flags, lastWrite }) => ({
      isDataOnly: (flags & O_SYNC) !== O_SYNC,
      range: lastWrite,
    }));
  }

  /** `sync`, or with a file `syncfs`, which reports the failed writebacks since that file was opened. */
  startDiskSync(syscall: string, file?: OpenFile): PendingSync | Errno {
    const vfs = this.#vfs;
    const { world, process } = vfs.task;
    const { machine } = process;
    return vfs.change(() => {
      const { storage } = machine;
      if (storage === null) return { durationNs: CLEAN_SYNC_NS, complete: () => undefined };
      const path = vfs.mounts === undefined ? dataDirectory(machine.id) : '/';
      const step = storage.crashPoint?.before === 'sync-folder' ? 'sync-folder' : 'sync-file';
      vfs.crashPoint(step, { volume: vfs.locate(path, true).volume, path });
      const isClean = !storage.isUnsynced;
      const end = storage.startDiskSync();
      const complete = () => {
        const hadChanges = end(vfs.random);
        if (file?.volume.storage === storage && file.diskErrorsSeen !== storage.errorCount) {
          file.diskErrorsSeen = storage.errorCount;
          this.#failed(syscall, file);
        }
        vfs.record(syscall, path);
        if (hadChanges) world.emit(machine, { kind: 'synced', file: null });
      };
      return { durationNs: this.#syncNs(storage, isClean), complete: () => vfs.query(complete) };
    });
  }

  #syncNs(storage: Storage, isClean: boolean): number {
    const { random, task } = this.#vfs;
    return storage.isJournaled && isClean ? CLEAN_SYNC_NS : storage.syncNs(random, task.world.conditions);
  }

  #startSync(fd: number, syscall: string, scopeOf: (file: OpenFile) => SyncScope): PendingSync | Errno {
    const vfs = this.#vfs;
    const { world } = vfs.task;
    return vfs.change(() => {
      const file = this.#file(fd);
      const { entry, path } = file;
      const { storage, machine } = file.volume;
      const { device, sink } = vfs.tree.attributes(entry);
      if (device !== null && sink === null) fail('EINVAL');
      vfs.crashPoint(entry instanceof Directory ? 'sync-folder' : 'sync-file', file);
      if (entry instanceof Inode) vfs.tree.use.add(vfs.task.process.machine, 'syncs', file);
      const isClean = storage.nameChangeCount === 0 && !(entry instanceof Inode && entry.pendingCount > 0);
      const end =
        entry instanceof Inode ? storage.startSync(entry, scopeOf(file)) : storage.startDirectorySync(entry);
      const complete = () => {
        const hadChanges = end(vfs.random);
        if (entry instanceof Inode) {
          const isReported = file.errorsSeen === entry.errorCount;
          file.errorsSeen = entry.errorCount;
          if (!isReported) this.#failed(syscall, file);
        }
        vfs.trace(syscall, path);
        if (vfs.isLogged) vfs.log(syscall, [path], entry);
        if (!hadChanges || machine === null) return;
        world.emit(machine, { kind: 'synced', file: entry instanceof Inode ? vfs.label(path) : null });
      };
      return { durationNs: this.#syncNs(storage, isClean), complete: () => vfs.query(complete) };
    });
  }

  /** `fchmod`, `fchown` and `futime`. */
  setAttributes(syscall: string, fd: number, change: AttributeChange): Outcome {
    const vfs = this.#vfs;
    return vfs.change(() => {
      const { entry, volume, path, mount } = this.#file(fd);
      const allowed = vfs.permissions?.allowedChange({ entry, mount }, change) ?? change;
      vfs.crashPoint('set-attributes', { volume, path });
      vfs.entryChanged(entry, allowed);
      vfs.record(syscall, path);
    });
  }
}

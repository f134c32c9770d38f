/**
 * The file tree as one task sees it, and what all of its file system calls have in common: the check that it
 * is alive, crash points, timestamps and the trace.
 */
import type { FileStep } from '../../../core/cluster.ts';
import type { FileCall } from '../../../core/program-action.ts';
import type { Random } from '../../../core/random.ts';
import { Directory, type Entry } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Slot, Storage } from '../../storage.ts';
import { attempt, type Errno, fail } from '../errno.ts';
import type { Task } from '../task.ts';
import {
  type Attributes,
  dataDirectory,
  type FileTree,
  type NameEvent,
  type UseEvent,
  type Volume,
} from './file-tree.ts';
import type { HostInputs } from './host-inputs.ts';
import type { MountTable } from './mounts.ts';
import { Permissions } from './permissions.ts';
import { type Found, type Location, resolve } from './resolve.ts';

/** Unwinds a synchronous call of a task that has ended. No result would be true. */
export class TaskEndedError extends Error {
  constructor() {
    super('the simulated process has ended');
  }
}

export type AttributeChange = Partial<Pick<Attributes, 'mode' | 'uid' | 'gid' | 'atimeMs' | 'mtimeMs'>>;

type FileDetails = Pick<FileCall, 'offset' | 'data' | 'bytes' | 'error'>;

export class Vfs {
  readonly task: Task;
  readonly tree: FileTree;
  /** Both are undefined outside a container. */
  readonly mounts: MountTable | undefined;
  readonly permissions: Permissions | undefined;
  readonly #hostInputs: HostInputs;
  readonly #dataPrefix: string;

  constructor(tree: FileTree, task: Task, hostInputs: HostInputs) {
    this.#hostInputs = hostInputs;
    this.task = task;
    this.tree = tree;
    this.mounts = tree.mountsOf(task.process.machine);
    this.permissions = this.mounts && new Permissions(tree, task);
    this.#dataPrefix = `${dataDirectory(task.process.machine.id)}/`;
  }

  get random(): Random {
    return this.task.process.machine.random;
  }

  /** A system call without an effect on the world. */
  query<T>(body: () => T): T | Errno {
    if (!this.task.isAlive) throw new TaskEndedError();
    return attempt(body);
  }

  /** A system call with an effect. A pending kill may happen just before it. */
  change<T>(body: () => T): T | Errno {
    this.task.live();
    const result = this.query(body);
    const { storage } = this.tree.shared;
    storage.namesSynced(storage.nameChangeCount);
    return result;
  }

  locate(path: string, follow: boolean): Location {
    if (path === '') fail('ENOENT');
    const { tree, task } = this;
    const { machine } = task.process;
    const absolute = path.startsWith('/') ? path : `${task.cwd}/${path}`;
    const location = resolve(tree, machine, absolute, follow, this.permissions?.maySearch, task.root);
    const { entry, directory, name, isUnnamed } = location;
    // It may have got this name from `seedDataDirectory`, or got it back in a power failure.
    if (entry !== undefined && !isUnnamed) tree.attributes(entry).slot = { directory, name };
    const volume = tree.owners.onArrival(machine, location);
    return volume === location.volume ? location : { ...location, volume };
  }

  /** Call when the content of a real file is used without `opened`. */
  onRead(realPath: string): void {
    this.#hostInputs.onOpen(realPath);
  }

  /** Call when a file is opened. Returns the volume that holds it. */
  opened(location: Location, entry: Entry, isWriting: boolean): Volume {
    const { unread } = this.tree.attributes(entry);
    if (unread !== null) this.#hostInputs.onOpen(unread.path);
    // A file that a volume has from the image is not known to the disk yet.
    if (isWriting && entry instanceof Inode) location.mount?.volume?.storage.adopt(entry);
    return this.tree.owners.onOpen(this.task.process.machine, location, entry, isWriting);
  }

  /** Whether something is mounted here or, in a container, below. */
  isBusy({ entry, path }: Location): boolean {
    if (this.mounts === undefined) return this.tree.mountedAt(entry) !== undefined;
    return [...this.mounts.keys()].some((each) => each === path || each.startsWith(`${path}/`));
  }

  /** Call just before `entry` gets or loses these names. Returns the storage that must make the change. */
  storageFor(entry: Entry, ...locations: Location[]): Storage {
    this.tree.nameChangeCount++;
    return this.tree.owners.onNameChange(this.task.process.machine, locations, entry);
  }

  /** As `storageFor`, for two entries that swap their names. */
  storageForExchange(first: Location, second: Location): Storage {
    this.tree.nameChangeCount++;
    return this.tree.owners.onExchange(this.task.process.machine, first, second);
  }

  /** For calls that create, rename or remove the last component: a trailing slash does not resolve it. */
  locateName(path: string): Location {
    const bare = path.replace(/(?<=[^/])\/+$/, '');
    return { ...this.locate(bare, false), hasTrailingSlash: bare !== path };
  }

  find(path: string, follow: boolean): Found {
    const location = this.locate(path, follow);
    return location.entry === undefined ? fail('ENOENT') : (location as Found);
  }

  /** Gives a new entry its name, mode and times. */
  create<T extends Entry>(location: Location, entry: T, mode: number): T {
    this.permissions?.requireNameChange(location);
    this.crashPoint('create', location);
    this.storageFor(entry, location).link(location, entry);
    this.initialize(entry, mode, location.directory);
    this.nameChanged(location, 'create', entry);
    return entry;
  }

  /** Gives a new entry its mode, times and owner. */
  initialize(entry: Entry, mode: number, directory: Directory): void {
    const nowMs = this.task.program.wallMs();
    const times = { atimeMs: nowMs, mtimeMs: nowMs, ctimeMs: nowMs, birthtimeMs: nowMs };
    Object.assign(this.tree.attributes(entry), times, { mode: mode & 0o7777 & ~this.task.umask });
    this.permissions?.own(entry, directory);
  }

  /** `subject` got this name, or lost it. */
  nameChanged({ directory, name }: Slot, event: NameEvent, subject: Entry): void {
    const nowMs = this.task.program.wallMs();
    Object.assign(this.tree.attributes(directory), { mtimeMs: nowMs, ctimeMs: nowMs });
    const entry = directory.entries.get(name);
    if (entry !== undefined) this.tree.attributes(entry).slot = { directory, name };
    this.tree.notify(directory, event, name, subject);
  }

  /** The content or the attributes changed. */
  entryChanged(entry: Entry, change: AttributeChange): void {
    Object.assign(this.tree.attributes(entry), change, {
      ctimeMs: this.task.program.wallMs(),
    });
    // As on Linux, a change of only the time of modification counts as a write.
    this.announce(entry, 'mtimeMs' in change && !('atimeMs' in change) ? 'modify' : 'attributes');
  }

  /** Tells the watchers of the entry and of its directory. */
  announce(entry: Entry, event: UseEvent | 'modify' | 'attributes'): void {
    const { slot } = this.tree.attributes(entry);
    if (slot?.directory.entries.get(slot.name) === entry)
      this.tree.notify(slot.directory, event, slot.name, entry);
    this.tree.notify(entry, event, null, entry);
  }

  /** The entry lost a name. */
  unlinked(entry: Entry): void {
    if (!(entry instanceof Directory)) this.tree.notify(entry, 'attributes', null, entry);
    if (entry.links === 0) this.tree.notify(entry, 'delete-self', null, entry);
  }

  /** If the node crashes here, the operation does not happen. */
  crashPoint(
    step: FileStep | 'set-attributes',
    { volume, path }: { readonly volume: Volume; readonly path: string },
  ): void {
    volume.storage.onStep?.(step);
    const point = volume.storage.crashPoint;
    if (point === null || volume.machine === null) return;
    if (!volume.storage.failsBefore(step, this.label(path))) return;
    this.task.world.actions?.add(volume.machine.id, {
      kind: 'interrupted',
      call: step,
      path: this.label(path),
    });
    if (point.crash === 'kill') this.task.world.kill(volume.machine);
    else this.task.world.crash(volume.machine);
    if (!this.task.isAlive) throw new TaskEndedError();
  }

  record(action: string, ...paths: string[]): void {
    this.trace(action, ...paths);
    if (this.isLogged) this.log(action, paths);
  }

  /** As `record`, for a caller that gives the action log more details. */
  trace(action: string, ...paths: string[]): void {
    this.task.record('file', `${action} ${paths.map((path) => this.label(path)).join(' to ')}`);
  }

  get isLogged(): boolean {
    return this.task.world.actions !== null && this.task.isAlive;
  }

  /** Adds a call to the action log, if `isLogged`. */
  log(call: string, paths: readonly string[], entry?: Entry, details: FileDetails = {}): void {
    const actions = this.task.world.actions!;
    actions.add(this.task.process.machine.id, {
      kind: 'file',
      call,
      paths: paths.map((path) => this.label(entry ? actions.renamedFiles.presentPath(entry, path) : path)),
      ...(entry instanceof Inode && actions.fileFields(entry)),
      ...details,
    });
  }

  /** Paths in the task's own data directory are shown relative to it. */
  label(path: string): string {
    if (this.mounts !== undefined) return path;
    if (path.startsWith(this.#dataPrefix)) return path.slice(this.#dataPrefix.length);
    return `${path}/` === this.#dataPrefix ? '.' : path;
  }
}

/**
 * The file tree of one simulated world. Each node's data directory is mounted at `/data/NODE`. Real files are
 * copied into the tree when they are first looked up, so that programs can read and even change them without
 * touching the real disk. All machines have the same root, except those that are given a private one,
 * and containers, which have mounts of their own.
 */
import type { NodeId } from '../../../core/node.ts';
import { hash3, hashString } from '../../../core/random.ts';
import { Directory, type Entry, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import { Clock, type Machine } from '../../process.ts';
import { type Slot, Storage } from '../../storage.ts';
import type { SimWorld } from '../../world.ts';
import { fail } from '../errno.ts';
import { FileOwners, type Top } from './file-owners.ts';
import { FileUse } from './file-use.ts';
import type { MountTable } from './mounts.ts';

export const TMP_DIRECTORY = '/tmp';
const DATA_ROOT = '/data';
/** Directories in which the real disk's entries are hidden, except for those that contain a program. */
const MASKED = [TMP_DIRECTORY, DATA_ROOT, '/dev', '/proc', '/sys', '/run'] as const;
const IN_MEMORY = ['/dev', '/proc', '/sys'] as const;
const DEVICES = ['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr'] as const;

/** A FIFO is like a device in that it has no content on the disk. */
export type Device = (typeof DEVICES)[number] | 'fifo';

/** Receives what is written to a device. `file` is the same object for all writes after one `open`. */
export type Sink = (file: object, bytes: Uint8Array) => void;

export function dataDirectory(node: NodeId): string {
  return `${DATA_ROOT}/${node}`;
}

/** A path outside the node's data directory is left as it is. */
export function relativeToData(node: NodeId, path: string): string {
  const prefix = `${dataDirectory(node)}/`;
  return path.startsWith(prefix) ? path.slice(prefix.length) : path;
}

/** The entry of a masked directory that `FileTree.expose` makes visible for this path, if any. */
export function exposedBy(path: string): string | undefined {
  const [, top, name] = path.split('/');
  return name !== undefined && MASKED.some((each) => each === `/${top}`) ? `/${top}/${name}` : undefined;
}

export interface Volume {
  readonly storage: Storage;
  /** Null for the shared volume and for files in memory, which no disk fault affects. */
  readonly machine: Machine | null;
  readonly deviceNumber: number;
}

/** What `stat` reports besides the content. A power failure does not revert it. */
export interface Attributes {
  /** 0 until `numberOf` gives it one. */
  ino: number;
  /** The permission bits. */
  mode: number;
  uid: number | null;
  gid: number | null;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  birthtimeMs: number;
  device: Device | null;
  sink: Sink | null;
  /** For a Unix socket, the machine that has bound it. */
  socketOf: Machine | null;
  /** The path under which that machine has bound it. */
  boundAs?: string;
  /** Its latest name, under which watchers of the directory learn of its changes. */
  slot: Slot | null;
  /** A real file whose content has not been copied yet. */
  unread: { readonly path: string; readonly size: number; readonly isOfImage?: boolean } | null;
}

/** Where the entries of a directory come from, in place of the real disk. */
export interface Origin {
  names(directory: string): readonly string[];
  /** A new entry, with its attributes. */
  copy(path: string): Entry | undefined;
}

/** The real directory behind a directory of the tree. */
interface Backing {
  readonly path: string;
  /** Names that are never looked up on the real disk again, so that a removed file stays removed. */
  readonly seen: Set<string>;
  /** If set, only these real names are visible. */
  readonly visible: Set<string> | null;
  readonly origin?: Origin;
  /** What `origin` has given. */
  readonly originals?: Map<string, Entry>;
}

export type NameEvent = 'create' | 'delete' | 'move-from' | 'move-to';
/** An event that leaves the file as it is. */
export type UseEvent = 'open' | 'access' | 'close' | 'close-write';
export type FileEvent = NameEvent | UseEvent | 'modify' | 'attributes' | 'delete-self' | 'move-self';

/** `name` is that of `subject` in the watched directory, or null if `subject` is the watched entry. */
export type Watcher = (event: FileEvent, name: string | null, subject: Entry) => void;

export type LowerEntry =
  | { readonly type: 'directory' }
  | { readonly type: 'file'; readonly size: number; readonly isExecutable: boolean }
  | { readonly type: 'symlink'; readonly target: string };

/** The real disk, which is only read. Paths are absolute. */
export interface LowerLayer {
  entry(path: string): LowerEntry | undefined;
  /** Sorted. */
  names(directory: string): readonly string[];
  /** Undefined if it cannot be read. */
  content(file: string): Uint8Array | undefined;
  /** Without symbolic links; the path itself if it does not exist. */
  realPath(path: string): string;
  /** Call when the content of a file is used. */
  onOpen?(path: string): void;
}

export class FileTree {
  readonly shared: Volume = { storage: new Storage(), machine: null, deviceNumber: 1 };
  /** What no disk holds, such as `/dev`. */
  readonly memory: Volume = { ...this.shared, deviceNumber: 0 };
  readonly owners = new FileOwners(this.shared);
  readonly devices = new Map<Device, Inode>();
  readonly use = new FileUse();
  /** Grows with every change of a name. */
  nameChangeCount = 0;
  readonly #lower: LowerLayer;
  readonly #privateRoots = new Map<Machine, Directory>();
  readonly #containers = new Map<Machine, MountTable>();
  /** This directory stands for `/dev/shm`, of which each machine has its own. */
  readonly #sharedMemoryMount = new Directory();
  readonly #sharedMemory = new Map<Machine, { readonly top: Directory; readonly powerFailures: number }>();
  readonly #mounts = new Map<Entry, Volume>();
  readonly #backings = new Map<Directory, Backing>();
  readonly #visible = new Map<string, Set<string>>();
  /** The names that programs have not found in `/tmp`, each with the directory that it was missing from. */
  readonly #maskedLookups = new Map<string, Directory>();
  readonly #attributes = new WeakMap<Entry, Attributes>();
  readonly #watchers = new WeakMap<Entry, Set<Watcher>>();
  /** Null under the former rules of the disk, which sorted a listing. */
  readonly #hashSeed: number | null;
  #inoCount = 0;

  constructor(world: SimWorld, lower: LowerLayer) {
    this.#lower = lower;
    const isSorted = world.nodes.some((node) => world.machine(node).storage!.hasFormerRules);
    this.#hashSeed = isSorted ? null : world.noise('directory order').int(1 << 30);
    for (const path of MASKED) this.#visible.set(path, new Set());
    for (const device of DEVICES) this.devices.set(device, new Inode());
    const machines = world.nodes.map((node) => world.machine(node));
    for (const [i, machine] of machines.entries()) {
      const storage = machine.storage!;
      storage.isStrict = true;
      // A wipe uncovers the real file that the node had changed.
      const uncover = ({ directory, name }: Slot) => void this.#backings.get(directory)?.seen.delete(name);
      storage.annex = this.owners.annexOf(machine, () => this.topsOf(machine), uncover);
      this.#mounts.set(storage.root, { storage, machine, deviceNumber: 2 + i });
    }
    this.#fillRoot(this.shared.storage.root, machines);
  }

  /** Call before the node runs a program. It then sees no changes of other machines, and they none of its. */
  addPrivateRoot(machine: Machine): void {
    const root = new Directory();
    root.links = 1;
    this.#fillRoot(root, [machine]);
    this.#privateRoots.set(machine, root);
  }

  /** The machine sees only these mounts from now on. */
  addContainer(machine: Machine, mounts: MountTable): void {
    this.#containers.set(machine, mounts);
  }

  /** Undefined unless the machine is a container. */
  mountsOf(machine: Machine): MountTable | undefined {
    return this.#containers.get(machine);
  }

  rootOf(machine: Machine): Directory {
    const ofContainer = this.#containers.get(machine)?.get('/')?.top() as Directory | undefined;
    return ofContainer ?? this.#privateRoots.get(machine) ?? this.shared.storage.root;
  }

  /** Every entry that the machine sees is one of these, or below one. */
  topsOf(machine: Machine): Top[] {
    const mounts = [...(this.#containers.get(machine)?.values() ?? [])].filter(({ path }) => path !== '/');
    const others = mounts.map(({ path, top, slot }) => ({ path, entry: top(), slot }));
    return [{ path: '', entry: this.rootOf(machine) }, ...others];
  }

  #fillRoot(root: Directory, nodes: readonly Machine[]): void {
    this.back(root, '/');
    for (const path of MASKED) this.back(this.place(root, path.slice(1), new Directory()), path);
    const top = (path: string) => root.entries.get(path.slice(1)) as Directory;
    this.attributes(top(TMP_DIRECTORY)).mode = 0o1777;
    for (const path of IN_MEMORY) this.#mounts.set(top(path), this.memory);
    for (const [device, inode] of this.devices)
      Object.assign(this.attributes(this.place(top('/dev'), device, inode)), { device, mode: 0o666 });
    this.place(top('/dev'), 'shm', this.#sharedMemoryMount);
    for (const { id, storage } of nodes) this.place(top(DATA_ROOT), id, storage!.root);
  }

  /** What a name leads to on this machine. */
  enter(machine: Machine, directory: Directory, name: string): Entry | undefined {
    const entry = this.lookUp(directory, name);
    if (machine.storage !== null) this.owners.onLookUp(machine, directory, name, entry);
    return entry === this.#sharedMemoryMount ? this.#sharedMemoryOf(machine) : entry;
  }

  /** Shared memory outlives the machine's processes, but not a power failure. */
  #sharedMemoryOf(machine: Machine): Directory {
    const { powerFailures } = machine;
    const known = this.#sharedMemory.get(machine);
    if (known?.powerFailures === powerFailures) return known.top;
    const top = new Directory();
    top.links = 1;
    this.attributes(top).mode = 0o1777;
    this.#mounts.set(top, this.memory);
    this.#sharedMemory.set(machine, { top, powerFailures });
    return top;
  }

  /** The volume whose root this entry is. */
  mountedAt(entry: Entry | undefined): Volume | undefined {
    return entry === undefined ? undefined : this.#mounts.get(entry);
  }

  /** Keeps a real file visible, with everything around it, although it is in a masked directory. */
  expose(path: string): void {
    for (const each of [path, this.#lower.realPath(path)]) {
      const [, top, name] = each.split('/');
      if (name !== undefined) this.#visible.get(`/${top}`)?.add(name);
    }
  }

  /** The entries of the real `/tmp` that programs have looked for in vain, and have not created since. */
  missedInTmp(): string[] {
    return [...this.#maskedLookups]
      .filter(
        ([name, directory]) => !this.#backings.get(directory)!.seen.has(name) && !directory.entries.has(name),
      )
      .map(([name]) => `${TMP_DIRECTORY}/${name}`)
      .filter((path) => this.#lower.entry(path) !== undefined);
  }

  attributes(entry: Entry): Attributes {
    let attributes = this.#attributes.get(entry);
    if (attributes === undefined) {
      attributes = {
        ino: this.#containers.size === 0 ? ++this.#inoCount : 0,
        mode: entry instanceof Inode ? 0o644 : entry instanceof Directory ? 0o755 : 0o777,
        uid: null,
        gid: null,
        atimeMs: Clock.EPOCH_MS,
        mtimeMs: Clock.EPOCH_MS,
        ctimeMs: Clock.EPOCH_MS,
        birthtimeMs: Clock.EPOCH_MS,
        device: null,
        sink: null,
        socketOf: null,
        slot: null,
        unread: null,
      };
      this.#attributes.set(entry, attributes);
    }
    return attributes;
  }

  /**
   * The inode number. With containers, an entry gets it when a program first asks, so that it depends neither
   * on what the harness has looked at nor on the depth of a real directory.
   */
  numberOf(entry: Entry): number {
    const attributes = this.attributes(entry);
    attributes.ino ||= ++this.#inoCount;
    return attributes.ino;
  }

  /** Returns a function that stops watching. */
  watch(entry: Entry, watcher: Watcher): () => void {
    const watchers = this.#watchers.get(entry) ?? new Set();
    this.#watchers.set(entry, watchers.add(watcher));
    return () => watchers.delete(watcher);
  }

  notify(entry: Entry, ...event: Parameters<Watcher>): void {
    for (const watcher of this.#watchers.get(entry) ?? []) watcher(...event);
  }

  lookUp(directory: Directory, name: string): Entry | undefined {
    return directory.entries.get(name) ?? this.#copyIn(directory, name);
  }

  /** Sorted. */
  names(directory: Directory): string[] {
    const backing = this.#backings.get(directory);
    if (backing !== undefined)
      for (const name of backing.visible ?? (backing.origin ?? this.#lower).names(backing.path))
        this.lookUp(directory, name);
    return [...directory.entries.keys()].sort();
  }

  /** As `getdents64` returns them: ext4 orders names by a hash with a seed of the file system. */
  listing(directory: Directory): string[] {
    const seed = this.#hashSeed;
    if (seed === null) return this.names(directory);
    return this.names(directory)
      .map((name) => ({ name, hash: hash3(seed, hashString(name), 0) }))
      .sort((a, b) => a.hash - b.hash)
      .map(({ name }) => name);
  }

  /** Copies the content of a real file, unless that has been done. */
  load(inode: Inode): void {
    const attributes = this.attributes(inode);
    if (attributes.unread === null) return;
    inode.write(0, this.#lower.content(attributes.unread.path) ?? fail('EACCES'));
    inode.syncUpTo(inode.mark);
    attributes.unread = null;
  }

  /** Unlike `load`, it changes nothing that a program can notice. */
  contentOf(inode: Inode): Uint8Array {
    const { unread } = this.attributes(inode);
    if (unread === null) return inode.content();
    this.#lower.onOpen?.(unread.path);
    return this.#lower.content(unread.path) ?? fail('EACCES');
  }

  #copyIn(directory: Directory, name: string): Entry | undefined {
    const backing = this.#backings.get(directory);
    if (backing === undefined || backing.seen.has(name)) return undefined;
    if (backing.visible?.has(name) === false) {
      if (backing.path === TMP_DIRECTORY) this.#maskedLookups.set(name, directory);
      return undefined;
    }
    backing.seen.add(name);
    const path = backing.path === '/' ? `/${name}` : `${backing.path}/${name}`;
    const { origin } = backing;
    const entry = origin === undefined ? this.copyOfReal(path) : origin.copy(path);
    if (entry === undefined) return undefined;
    backing.originals?.set(name, entry);
    if (entry instanceof Directory) this.back(entry, path, origin);
    // Package managers link packages into `node_modules` from elsewhere.
    if (origin === undefined && entry instanceof Symlink && path.includes('/node_modules')) this.expose(path);
    return this.place(directory, name, entry);
  }

  /** A new entry for a real path. */
  copyOfReal(path: string): Entry | undefined {
    const real = this.#lower.entry(path);
    if (real === undefined) return undefined;
    if (real.type !== 'file') return real.type === 'directory' ? new Directory() : new Symlink(real.target);
    const inode = new Inode();
    const unread = { path, size: real.size };
    Object.assign(this.attributes(inode), { unread, mode: real.isExecutable ? 0o755 : 0o644 });
    return inode;
  }

  /** The directory shows what is at `path` in `origin`, or else on the real disk. */
  back(directory: Directory, path: string, origin?: Origin): void {
    const rest =
      origin === undefined
        ? { visible: this.#visible.get(path) ?? null }
        : { visible: null, origin, originals: new Map<string, Entry>() };
    this.#backings.set(directory, { path, seen: new Set(), ...rest });
  }

  /** What an `Origin` has put into the directory so far, whatever has become of it. */
  originalsOf(directory: Directory): ReadonlyMap<string, Entry> | undefined {
    return this.#backings.get(directory)?.originals;
  }

  /** Durably removes a name, without a system call. */
  remove(directory: Directory, name: string): void {
    const { storage } = this.shared;
    this.#backings.get(directory)?.seen.add(name);
    storage.unlink({ directory, name });
    storage.namesSynced(storage.nameChangeCount);
  }

  /** Durably gives an entry a name, without a system call. */
  place<T extends Entry>(directory: Directory, name: string, entry: T): T {
    const { storage } = this.shared;
    this.#backings.get(directory)?.seen.add(name);
    storage.link({ directory, name }, entry);
    storage.namesSynced(storage.nameChangeCount);
    return entry;
  }
}

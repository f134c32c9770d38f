/** Makes the entries that containers mount: the files of images, volumes, real files and files in memory. */
import { Directory, type Entry, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Machine } from '../../process.ts';
import type { Slot } from '../../storage.ts';
import { ROOT_ID } from '../credentials.ts';
import { attempt } from '../errno.ts';
import { Claim } from '../fs/file-owners.ts';
import type { FileTree, LowerLayer, Origin, Sink, Volume } from '../fs/file-tree.ts';
import type { Mount } from '../fs/mounts.ts';
import type { ImageEntry, ImageFiles } from './spec.ts';

/** The part of a mount that does not depend on where it is attached. */
export type Source = Pick<Mount, 'type' | 'volume' | 'slot' | 'top'>;

export class MountSources {
  readonly #tree: FileTree;
  readonly #lower: LowerLayer;
  /** All bind mounts are parts of this one copy of the real disk, so overlapping ones share their changes. */
  readonly #realRoot = new Directory();
  readonly #volumes = new Map<string, Source>();

  constructor(tree: FileTree, lower: LowerLayer) {
    this.#tree = tree;
    this.#lower = lower;
    tree.back(this.#realRoot, '/', {
      names: (path) => lower.names(path),
      copy: (path) => tree.copyOfReal(path),
    });
  }

  /** The entry belongs to root. */
  owned<T extends Entry>(entry: T, mode: number): T {
    Object.assign(this.#tree.attributes(entry), { mode, uid: ROOT_ID, gid: ROOT_ID });
    return entry;
  }

  root(image: ImageFiles): Source {
    const top = this.owned(new Directory(), 0o755);
    top.links = 1;
    this.#tree.back(top, '/', this.#originOf(image, null));
    return { type: 'overlay', volume: null, top: () => top };
  }

  inMemory(top: Entry, type: Source['type'] = 'tmpfs'): Source {
    top.links = 1;
    return { type, volume: this.#tree.memory, top: () => top };
  }

  file(content: Uint8Array, owner: { mode: number; uid: number; gid: number }): Source {
    const inode = Inode.sharing(content);
    Object.assign(this.#tree.attributes(inode), { mode: owner.mode, uid: owner.uid, gid: owner.gid });
    return this.inMemory(inode);
  }

  sink(sink: Sink): Source {
    const inode = this.owned(new Inode(), 0o666);
    Object.assign(this.#tree.attributes(inode), { device: 'null', sink });
    return this.inMemory(inode);
  }

  devices(): Source {
    const top = this.owned(new Directory(), 0o755);
    for (const name of ['null', 'zero', 'random', 'urandom'] as const)
      this.#tree.attributes(this.#tree.place(top, name, this.owned(new Inode(), 0o666))).device = name;
    const links = { fd: '', stdin: '/0', stdout: '/1', stderr: '/2' };
    for (const [name, rest] of Object.entries(links))
      this.#tree.place(top, name, this.owned(new Symlink(`/proc/self/fd${rest}`), 0o777));
    return this.inMemory(top);
  }

  /** A volume with an owner is a directory at the top of that node's disk. */
  volume(name: string, owner: Machine | null): Source {
    if (!this.#volumes.has(name)) this.#volumes.set(name, this.#newVolume(name, owner));
    return this.#volumes.get(name)!;
  }

  #newVolume(name: string, machine: Machine | null): Source {
    const tree = this.#tree;
    const storage = machine?.storage ?? tree.shared.storage;
    if (machine !== null) storage.holdsVolumes = true;
    const disk: Volume = { storage, machine, deviceNumber: tree.shared.deviceNumber };
    // `FileUse` counts what has a claim without a machine as shared by nodes.
    const volume = machine === null ? new Claim(disk) : disk;
    const [holder, key] = [machine?.storage?.root ?? new Directory(), name.replaceAll('/', '%2F')];
    let latest = tree.place(holder, key, this.owned(new Directory(), 0o755));
    const top = (): Directory => {
      if (holder.entries.get(key) === latest) return latest;
      // A wipe has removed the volume. It returns empty, with its owner and mode.
      const { mode, uid, gid } = tree.attributes(latest);
      latest = tree.place(holder, key, new Directory());
      Object.assign(tree.attributes(latest), { mode, uid, gid });
      return latest;
    };
    return { type: 'ext4', volume, top };
  }

  /** Gives an empty volume what the image has in a directory. */
  fill({ top, volume }: Source, image: ImageFiles, path: string): void {
    const [directory, found] = [top() as Directory, image.entry(path)];
    if (found?.type !== 'directory' || this.#tree.names(directory).length > 0) return;
    this.#describe(directory, found);
    this.#tree.back(directory, path, this.#originOf(image, volume!.machine === null ? null : volume));
  }

  bind(source: string): Source {
    const tree = this.#tree;
    const names = this.#realPath(source).split('/').filter(Boolean);
    let [slot, entry]: [Slot | undefined, Entry] = [undefined, this.#realRoot];
    for (const name of names) {
      // Only a directory can have the rest of the path below it.
      const directory: Directory = entry instanceof Directory ? entry : new Directory();
      const found: Entry | undefined = tree.lookUp(directory, name);
      slot = { directory, name };
      entry =
        found instanceof Symlink ? new Directory() : (found ?? tree.place(directory, name, new Directory()));
    }
    const [first, at] = [entry, slot];
    const top = (): Entry => {
      const present = at && tree.lookUp(at.directory, at.name);
      return present?.constructor === first.constructor ? present : first;
    };
    return { type: 'ext4', volume: null, slot: first instanceof Inode ? at : undefined, top };
  }

  /** The last components need not exist. */
  #realPath(path: string): string {
    const [real, slash] = [this.#lower.realPath(path), path.lastIndexOf('/')];
    return real !== path || slash <= 0 ? real : this.#realPath(path.slice(0, slash)) + path.slice(slash);
  }

  /** A file that is copied to a `disk` is read at once, so that faults can reach it. */
  #originOf(image: ImageFiles, disk: Volume | null): Origin {
    const tree = this.#tree;
    const copy = (path: string): Entry | undefined => {
      const found = image.entry(path);
      if (found === undefined) return undefined;
      if (found.type === 'directory') return this.#describe(new Directory(), found);
      if (found.type === 'symlink') return this.#describe(new Symlink(found.target), found);
      const inode = this.#describe(new Inode(), found);
      if (found.type !== 'file') tree.attributes(inode).device = 'fifo';
      else tree.attributes(inode).unread = { path: found.realPath, size: found.size, isOfImage: true };
      if (disk !== null) attempt(() => tree.load(inode));
      return inode;
    };
    return { names: (path) => image.names(path), copy };
  }

  #describe<T extends Entry>(entry: T, { mode, uid, gid, mtimeMs }: ImageEntry): T {
    const times = { atimeMs: mtimeMs, mtimeMs, ctimeMs: mtimeMs, birthtimeMs: mtimeMs };
    Object.assign(this.#tree.attributes(entry), { mode, uid, gid }, times);
    return entry;
  }
}

/** Copies what has changed below a mount into plain data, and applies it to that mount in another world. */
import { Directory, type Entry, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Slot, Storage } from '../../storage.ts';
import type { Attributes, FileTree } from '../fs/file-tree.ts';
import type { Source } from './mount-sources.ts';

type SavedAttributes = Omit<Attributes, 'ino' | 'socketOf' | 'boundAs' | 'slot' | 'unread'>;

interface SavedDirectory {
  readonly kind: 'directory';
  /** Null for a name that was removed. */
  readonly entries: ReadonlyMap<string, SavedEntry | null>;
  /** The directory has no other names. */
  readonly isWhole: boolean;
}

/** The names of one file share one object. */
export type SavedEntry = { readonly attributes: SavedAttributes } & (
  | SavedDirectory
  | { readonly kind: 'file'; readonly content: Uint8Array }
  | { readonly kind: 'symlink'; readonly target: string }
  /** Only its attributes differ from those of the original. */
  | { readonly kind: 'original' }
);

export class FileSaver {
  readonly #tree: FileTree;
  readonly #files = new Map<Inode, SavedEntry>();

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  /** `entry` has the name under which the image or the real disk has it. Undefined if nothing has changed. */
  changesOf(entry: Entry): SavedEntry | undefined {
    const { unread, ctimeMs, birthtimeMs } = this.#tree.attributes(entry);
    const [attributes, isTouched] = [this.#attributesOf(entry), ctimeMs !== birthtimeMs];
    if (entry instanceof Inode && unread === null) return this.#whole(entry);
    if (!(entry instanceof Directory)) return isTouched ? { attributes, kind: 'original' } : undefined;
    const originals = this.#tree.originalsOf(entry);
    if (originals === undefined) return this.#whole(entry);
    const entries = new Map<string, SavedEntry | null>();
    for (const name of new Set([...originals.keys(), ...entry.entries.keys()])) {
      const each = entry.entries.get(name);
      const isGone = each === undefined || this.#isSocket(each);
      const saved = isGone ? null : each === originals.get(name) ? this.changesOf(each) : this.#whole(each);
      if (saved !== undefined) entries.set(name, saved);
    }
    return isTouched || entries.size > 0
      ? { attributes, kind: 'directory', entries, isWhole: false }
      : undefined;
  }

  #whole(entry: Entry): SavedEntry {
    const attributes = this.#attributesOf(entry);
    if (entry instanceof Symlink) return { attributes, kind: 'symlink', target: entry.target };
    if (entry instanceof Directory) {
      const names = this.#tree.names(entry).filter((name) => !this.#isSocket(entry.entries.get(name)!));
      const entries = new Map(names.map((name) => [name, this.#whole(entry.entries.get(name)!)]));
      return { attributes, kind: 'directory', entries, isWhole: true };
    }
    if (!this.#files.has(entry))
      this.#files.set(entry, { attributes, kind: 'file', content: this.#tree.contentOf(entry) });
    return this.#files.get(entry)!;
  }

  /** No program of the other world listens on it. */
  #isSocket(entry: Entry): boolean {
    return this.#tree.attributes(entry).socketOf !== null;
  }

  #attributesOf(entry: Entry): SavedAttributes {
    const { ino, socketOf, boundAs, slot, unread, ...saved } = this.#tree.attributes(entry);
    return saved;
  }
}

/** All of its changes are durable. */
export class FileRestorer {
  readonly #tree: FileTree;
  readonly #files = new Map<SavedEntry, Inode>();

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  restore({ top, slot, volume }: Source, saved: SavedEntry): void {
    const entry = top();
    if (slot !== undefined) this.#put(slot, saved, undefined);
    else if (entry instanceof Directory && saved.kind === 'directory')
      this.#fill(entry, saved, volume?.storage);
  }

  /** An existing directory stays the same object, because another container may have mounted it. */
  #put({ directory, name }: Slot, saved: SavedEntry, disk: Storage | undefined): void {
    const tree = this.#tree;
    if (saved.kind === 'file' || saved.kind === 'symlink') {
      const entry = saved.kind === 'file' ? this.#inodeOf(saved, disk) : new Symlink(saved.target);
      Object.assign(tree.attributes(tree.place(directory, name, entry)), saved.attributes);
      return;
    }
    const present = tree.lookUp(directory, name);
    if (saved.kind === 'directory')
      this.#fill(
        present instanceof Directory ? present : tree.place(directory, name, new Directory()),
        saved,
        disk,
      );
    else if (present !== undefined) Object.assign(tree.attributes(present), saved.attributes);
  }

  #fill(directory: Directory, saved: SavedEntry & SavedDirectory, disk: Storage | undefined): void {
    const tree = this.#tree;
    Object.assign(tree.attributes(directory), saved.attributes);
    for (const name of saved.isWhole ? tree.names(directory) : [])
      if (!saved.entries.has(name)) tree.remove(directory, name);
    for (const [name, each] of saved.entries) {
      if (each === null) tree.remove(directory, name);
      else this.#put({ directory, name }, each, disk);
    }
  }

  #inodeOf(saved: SavedEntry & { readonly content: Uint8Array }, disk: Storage | undefined): Inode {
    const inode = this.#files.get(saved) ?? Inode.sharing(saved.content);
    this.#files.set(saved, inode);
    disk?.adopt(inode);
    return inode;
  }
}

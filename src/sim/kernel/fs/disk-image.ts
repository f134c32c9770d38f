/** Copies the content of a node's disk into plain data, and back. */
import { Directory, type Entry, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Storage } from '../../storage.ts';
import type { FileTree } from './file-tree.ts';

/** The names of one file share one object. */
export type DiskImage =
  | { readonly mode: number; readonly entries: ReadonlyMap<string, DiskImage> }
  | { readonly mode: number; readonly content: Uint8Array; readonly isFifo?: boolean }
  | { readonly mode: number; readonly target: string };

export function imageOf(tree: FileTree, entry: Entry, seen = new Map<Entry, DiskImage>()): DiskImage {
  const { mode, device } = tree.attributes(entry);
  if (entry instanceof Symlink) return { mode, target: entry.target };
  if (entry instanceof Directory) {
    const entries = [...entry.entries].map(([name, each]) => [name, imageOf(tree, each, seen)] as const);
    return { mode, entries: new Map(entries) };
  }
  if (!seen.has(entry)) seen.set(entry, { mode, content: entry.content(), isFifo: device === 'fifo' });
  return seen.get(entry)!;
}

/** Durably replaces what is on the disk. */
export function restoreImage(tree: FileTree, storage: Storage, image: DiskImage): void {
  const restored = new Map<DiskImage, Entry>();
  const fill = (entry: Entry, from: DiskImage): Entry => {
    tree.attributes(entry).mode = from.mode;
    if ('content' in from && from.isFifo === true) tree.attributes(entry).device = 'fifo';
    for (const [name, each] of 'entries' in from ? from.entries : []) {
      if (!restored.has(each)) restored.set(each, fill(entryOf(each), each));
      storage.link({ directory: entry as Directory, name }, restored.get(each)!);
    }
    return entry;
  };
  storage.wipe();
  fill(storage.root, image);
  storage.keepAll();
  storage.isInitialized = true;
}

function entryOf(image: DiskImage): Entry {
  if ('target' in image) return new Symlink(image.target);
  return 'content' in image ? Inode.sharing(image.content) : new Directory();
}

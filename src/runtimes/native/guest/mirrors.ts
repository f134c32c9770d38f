/**
 * A guest cannot map a simulated file, so it maps a copy in real memory. Writes to the file go to both.
 * Pages that have changed in the copy become unsynced writes when the file is read or synced, and when the
 * last mapping ends.
 */
import { closeSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import type { Random } from '../../../core/random.ts';
import type { ActionLog } from '../../../sim/action-log.ts';
import type { Entry } from '../../../sim/directory.ts';
import type { Inode } from '../../../sim/inode.ts';
import type { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { relativeToData } from '../../../sim/kernel/fs/file-tree.ts';
import { PAGE_BYTES } from '../abi/words.ts';
import type { TracerHost } from '../tracer/host.ts';
import { SharedMemory } from './address-space.ts';

const CHUNK_BYTES = 64 * PAGE_BYTES;

export class FileMirror {
  readonly file: OpenFile;
  readonly fd: number;
  readonly memory: SharedMemory;
  /** Whether a mapping may have changed it. */
  isWritable = false;
  readonly #inode: Inode;
  readonly #random: Random;
  readonly #actions: ActionLog | null;

  constructor(file: OpenFile, fd: number, random: Random, actions: ActionLog | null, onRelease: () => void) {
    this.#actions = actions;
    this.file = file;
    this.fd = fd;
    this.#inode = file.entry as Inode;
    this.#random = random;
    this.memory = new SharedMemory(() => {
      this.collect();
      closeSync(fd);
      onRelease();
    });
    this.onResize();
    const zeros = Buffer.alloc(CHUNK_BYTES);
    for (let at = 0; at < this.#inode.size; at += CHUNK_BYTES) {
      const chunk = this.#inode.content(at, CHUNK_BYTES);
      if (!zeros.equals(chunk)) this.onWrite(at, chunk);
    }
  }

  onWrite(offset: number, bytes: Uint8Array): void {
    writeSync(this.fd, bytes, 0, bytes.length, offset);
  }

  onResize(): void {
    ftruncateSync(this.fd, this.#inode.size);
  }

  /** The order in which the pages were changed is unknown, so they are written in a random one. */
  collect(from = 0, to = Infinity): void {
    if (!this.isWritable) return;
    const inode = this.#inode;
    const end = Math.min(to, inode.size);
    const changed: (readonly [number, Buffer])[] = [];
    for (let at = from - (from % PAGE_BYTES); at < end; at += CHUNK_BYTES) {
      const stored = inode.content(at, Math.min(CHUNK_BYTES, end - at + PAGE_BYTES));
      const mapped = Buffer.alloc(stored.length);
      readSync(this.fd, mapped, 0, mapped.length, at);
      if (mapped.equals(stored)) continue;
      for (let start = 0; start < stored.length; start += PAGE_BYTES) {
        const page = mapped.subarray(start, start + PAGE_BYTES);
        if (!page.equals(stored.subarray(start, start + PAGE_BYTES))) changed.push([at + start, page]);
      }
    }
    const node = this.file.volume.machine?.id;
    for (const [offset, data] of this.#random.shuffle(changed)) {
      inode.write(offset, data);
      if (node === undefined || this.#actions === null) continue;
      const page = { paths: [relativeToData(node, this.file.path)], offset, data: new Uint8Array(data) };
      this.#actions.add(node, { kind: 'mapped-write', ...page, ...this.#actions.fileFields(inode) }, []);
    }
    if (node === undefined) inode.syncUpTo(inode.mark);
  }
}

export class FileMirrors {
  readonly #mirrors = new Map<Entry, FileMirror>();

  find(entry: Entry): FileMirror | undefined {
    return this.#mirrors.get(entry);
  }

  behind(memory: SharedMemory): FileMirror | undefined {
    return [...this.#mirrors.values()].find((each) => each.memory === memory);
  }

  collectAll(): void {
    for (const mirror of this.#mirrors.values()) mirror.collect();
  }

  /** The caller retains its memory. */
  of(file: OpenFile, host: TracerHost, random: Random, actions: ActionLog | null): FileMirror {
    const { entry } = file;
    const forget = () => void this.#mirrors.delete(entry);
    if (!this.#mirrors.has(entry))
      this.#mirrors.set(entry, new FileMirror(file, host.memoryFile(), random, actions, forget));
    return this.#mirrors.get(entry)!;
  }
}

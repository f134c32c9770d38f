/**
 * Gives the state away in parts while it is written to. A full capture is the keys at the oldest revision
 * that can be read, and then all changes up to the newest one. A capture that builds on an earlier one has
 * only the changes since; of those that were compacted meanwhile it tells what is left of them.
 *
 *   HEAD | index | revision | compacted
 *   KEYS | (number of entries | size of each | entries) …      blocks, see `block.ts`
 *   CHANGES | change …                                         see `feed.ts`
 */
import { assert, type Capture, Writer } from '../../../src/index.ts';
import { BlockWriter } from './block-writer.ts';
import type { StoreConfig } from './config.ts';
import type { Feed } from './feed.ts';
import { allKeys } from './key-space.ts';
import { Slice } from './slice.ts';
import type { Hold, Versions } from './versions.ts';

export const PART = { head: 0, keys: 1, changes: 2 } as const;

/** Changes that are looked at for one part: of many there may be nothing to tell. */
const LOOKED_AT_MAX = 5000;
/** Changes that are made ready for one part, which is then empty: there may be a million. */
const PREPARED = 200;

export interface CaptureOptions {
  readonly index: number;
  /** An earlier one that this one builds on. */
  readonly base: { readonly index: number; readonly revision: number } | undefined;
  readonly config: StoreConfig;
}

export class RunningCapture implements Capture {
  readonly since: number;
  readonly #index: number;
  readonly #versions: Versions;
  readonly #feed: Feed;
  readonly #revision: number;
  readonly #compacted: number;
  readonly #hold: Hold;
  readonly #partBytes: number;
  readonly #blocks: BlockWriter;
  readonly #writer = new Writer();
  /** What the next part has. */
  #kind: keyof typeof PART | 'nothing' = 'head';
  /** Where it begins: a key, and for changes also a revision. */
  #fromRevision: number;
  readonly #fromKey = new Slice();
  /** When the last part was made. */
  #changeCount: number;

  constructor(versions: Versions, feed: Feed, { index, base, config }: CaptureOptions) {
    this.#versions = versions;
    this.#feed = feed;
    this.#index = index;
    this.#partBytes = config.partBytes;
    this.#blocks = new BlockWriter(config.blockBytes);
    this.#revision = versions.revision;
    this.#compacted = versions.compacted;
    this.#changeCount = versions.changeCount;
    this.since = base?.index ?? 0;
    this.#fromRevision = (base?.revision ?? this.#compacted) + 1;
    this.#hold = { revision: Math.min(this.#fromRevision - 1, this.#compacted) };
    versions.holds.add(this.#hold);
  }

  next(): Uint8Array | null {
    if (this.#kind === 'nothing') return null;
    assert(this.#versions.holds.has(this.#hold), 'the state was replaced before it was captured');
    const to = this.#writer.clear().u8(PART[this.#kind]);
    if (this.#kind === 'head') this.#writeHead();
    else if (!this.#prepare()) return to.bytesView();
    else if (this.#kind === 'keys') this.#writeKeys();
    else this.#writeChanges();
    return to.bytesView();
  }

  /** Gains on the writes, however many of them come between two parts. */
  #prepare(): boolean {
    const { changeCount } = this.#versions;
    const added = Math.max(0, changeCount - this.#changeCount);
    this.#changeCount = changeCount;
    return this.#versions.prepareOld(PREPARED + 2 * added);
  }

  close(): void {
    this.#kind = 'nothing';
    this.#versions.holds.delete(this.#hold);
  }

  #writeHead(): void {
    this.#writer.varint(this.#index).varint(this.#revision).varint(this.#compacted);
    this.#kind = this.since === 0 ? 'keys' : 'changes';
  }

  #writeKeys(): void {
    const to = this.#writer;
    const blocks = this.#blocks;
    this.#kind = 'changes';
    const rest = { ...allKeys(), from: this.#fromKey };
    this.#versions.reader.rangeAt(this.#compacted, rest, (key, version) => {
      if (to.length > this.#partBytes) {
        this.#fromKey.set(key.toBytes());
        this.#kind = 'keys';
        return false;
      }
      blocks.add(key, version, to);
      return true;
    });
    blocks.flush(to);
    if (this.#kind === 'changes') this.#fromKey.set(new Uint8Array(0));
  }

  #writeChanges(): void {
    const to = this.#writer;
    let lookedAt = 0;
    this.#kind = 'nothing';
    this.#versions.changesFrom(this.#fromRevision, this.#fromKey, (revision, key) => {
      if (revision > this.#revision) return false;
      if (to.length > this.#partBytes || lookedAt === LOOKED_AT_MAX) {
        this.#fromRevision = revision;
        this.#fromKey.set(key.toBytes());
        this.#kind = 'changes';
        return false;
      }
      lookedAt++;
      this.#feed.write(revision, key, this.#compacted, to);
      return true;
    });
    if (this.#kind === 'nothing') this.close();
  }
}

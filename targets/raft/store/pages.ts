/**
 * A slab allocator for the pages of a B+-tree. With a buffer per page, ten million keys are a million buffers
 * for the garbage collector to mark and sweep, and each access follows two more pointers.
 */

/** Size classes double, from a sixteenth of the typical page to twice its size. */
const CLASSES = 6;
const TYPICAL_CLASS = 4;
const SLAB_BYTES_MAX = 16 << 20;
/** Larger pages have a buffer of their own, with this much room to grow. */
const OVERSIZE_RATIO = 1.25;
/** An empty slab is kept unless the others have this much room for the pages in use. */
const SPARE_RATIO = 1.25;

/** A buffer that is divided into pages of one size. */
export class Slab {
  readonly bytes: Uint8Array;
  readonly words: Uint32Array;
  readonly view: DataView;
  readonly pageBytes: number;
  readonly pageCount: number;
  /** The offsets of the free pages. */
  readonly free: number[] = [];

  constructor(pageBytes: number, pageCount: number) {
    const buffer = new ArrayBuffer(pageBytes * pageCount);
    this.bytes = new Uint8Array(buffer);
    this.words = new Uint32Array(buffer);
    this.view = new DataView(buffer);
    this.pageBytes = pageBytes;
    this.pageCount = pageCount;
    for (let page = pageCount - 1; page >= 0; page--) this.free.push(page * pageBytes);
  }
}

export interface Page {
  readonly slab: Slab;
  readonly offset: number;
}

class SizeClass {
  readonly pageBytes: number;
  /** The slabs that have a free page. */
  readonly #available: Slab[] = [];
  #pageCount = 0;
  #used = 0;

  constructor(pageBytes: number) {
    this.pageBytes = pageBytes;
  }

  get bytes(): number {
    return this.#pageCount * this.pageBytes;
  }

  allocate(): Page {
    if (this.#available.length === 0) {
      // Slabs grow with the tree, so that a small one stays small.
      const count = Math.max(1, Math.min(this.#pageCount >> 1, Math.floor(SLAB_BYTES_MAX / this.pageBytes)));
      this.#available.push(new Slab(this.pageBytes, count));
      this.#pageCount += count;
    }
    const slab = this.#available.at(-1)!;
    const offset = slab.free.pop()!;
    if (slab.free.length === 0) this.#available.pop();
    this.#used++;
    return { slab, offset };
  }

  release(slab: Slab, offset: number): void {
    if (slab.free.push(offset) === 1) this.#available.push(slab);
    this.#used--;
    const others = this.#pageCount - slab.pageCount;
    if (slab.free.length < slab.pageCount || others < SPARE_RATIO * (this.#used + 1)) return;
    this.#available.splice(this.#available.lastIndexOf(slab), 1);
    this.#pageCount = others;
  }
}

export class Pages {
  /** The size of a full page. */
  readonly typicalBytes: number;
  /** Has no pages. It backs the blocks that have none. */
  readonly none = new Slab(0, 0);
  readonly #classes: readonly SizeClass[];

  constructor(typicalBytes: number) {
    const smallest = aligned(typicalBytes / (1 << TYPICAL_CLASS));
    this.#classes = Array.from({ length: CLASSES }, (_, i) => new SizeClass(smallest << i));
    this.typicalBytes = smallest << TYPICAL_CLASS;
  }

  /** The size of all slabs, without the oversized pages. */
  get bytes(): number {
    return this.#classes.reduce((sum, each) => sum + each.bytes, 0);
  }

  /** A page of at least this size. Its content is arbitrary. */
  allocate(bytes: number): Page {
    return (
      this.#classOf(bytes)?.allocate() ?? { slab: new Slab(aligned(OVERSIZE_RATIO * bytes), 1), offset: 0 }
    );
  }

  release(slab: Slab, offset: number): void {
    if (slab !== this.none) this.#classOf(slab.pageBytes)?.release(slab, offset);
  }

  #classOf(bytes: number): SizeClass | undefined {
    for (const each of this.#classes) if (bytes <= each.pageBytes) return each;
    return undefined;
  }
}

function aligned(bytes: number): number {
  return 8 * Math.ceil(bytes / 8);
}

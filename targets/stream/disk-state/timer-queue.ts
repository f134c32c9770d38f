/**
 * The timers of one stage, ordered by time and key. They are in a heap, which spills to a scratch store when
 * it is too large. This is only an index: timers are part of their key's state, and each attempt rebuilds it.
 */
import { type DurableEnv, LsmStore, MinHeap } from '../../../src/index.ts';

export interface TimerQueueOptions {
  readonly name: string;
  readonly memoryBytes: number;
  onDamage(why: string): void;
}

export interface DueTimer {
  readonly timeMs: number;
  readonly key: string;
}

/** A timer's id is its time in this many hexadecimal digits, followed by its key. */
const TIME_DIGITS = 16;
/** A heap slot and a concatenated string. */
const ID_BYTES = 64;
const NO_BYTES = new Uint8Array(0);
const PAGE_TIMERS_MAX = 8192;

export class TimerQueue {
  readonly store: LsmStore;
  readonly #heap = new MinHeap<string>();
  readonly #heapBytesMax: number;
  readonly #float = new DataView(new ArrayBuffer(8));
  #heapBytes = 0;
  /** No spilled id is smaller. Null if nothing is spilled. */
  #spilledFrom: string | null = null;

  constructor(env: DurableEnv, { name, memoryBytes, onDamage }: TimerQueueOptions) {
    this.#heapBytesMax = memoryBytes / 2;
    this.store = new LsmStore(env, { name, bufferBytes: () => memoryBytes / 2, onDamage });
  }

  add(timeMs: number, key: string): void {
    this.#push(this.#digitsOf(timeMs) + key);
  }

  #push(id: string): void {
    this.#heap.push(id);
    this.#heapBytes += ID_BYTES + id.length;
  }

  /** True if a timer may be due. It can be on disk. */
  hasDue(watermarkMs: number): boolean {
    const first = this.#needsPage ? this.#spilledFrom! : this.#heap.first;
    return first !== undefined && this.#timeOf(first) <= watermarkMs;
  }

  get #needsPage(): boolean {
    const { first } = this.#heap;
    return this.#spilledFrom !== null && (first === undefined || first >= this.#spilledFrom);
  }

  /** Removes the earliest timer, if it is due and in memory. */
  take(watermarkMs: number): DueTimer | undefined {
    if (this.#needsPage || !this.hasDue(watermarkMs)) return undefined;
    const id = this.#heap.pop();
    this.#heapBytes -= ID_BYTES + id.length;
    return { timeMs: this.#timeOf(id), key: id.slice(TIME_DIGITS) };
  }

  /** Moves the heap to disk if it is too large. Not while `load` is in flight. */
  trim(): void {
    if (this.#heapBytes <= this.#heapBytesMax) return;
    for (const id of this.#heap.takeAll()) {
      if (this.#spilledFrom === null || id < this.#spilledFrom) this.#spilledFrom = id;
      this.store.put(id, NO_BYTES);
    }
    this.#heapBytes = 0;
    this.store.commit([]);
  }

  /** Brings the earliest timer into memory, with a page of those after it. */
  load(done: () => void): void {
    if (!this.#needsPage) {
      done();
      return;
    }
    const scan = this.store.scan(this.#spilledFrom!);
    let left = Math.min(PAGE_TIMERS_MAX, Math.ceil(this.#heapBytesMax / (4 * ID_BYTES)));
    const visit = (id: string, value: Uint8Array | null): void => {
      this.#spilledFrom = `${id}\u0000`;
      if (value === null) return;
      left--;
      this.#push(id);
      this.store.put(id, null);
    };
    const next = (isEnd: boolean): void => {
      this.store.commit([]);
      if (isEnd) this.#spilledFrom = null;
      if (!isEnd && left > 0) scan.step(visit, next, left);
      else {
        scan.close();
        this.store.awaitRoom(done);
      }
    };
    scan.step(visit, next, left);
  }

  /** The bits of a float sort like it once the sign is flipped, and all the others too if it is negative. */
  #digitsOf(timeMs: number): string {
    const float = this.#float;
    float.setFloat64(0, timeMs + 0);
    const mask = float.getInt32(0) >> 31;
    const hex = (bits: number) => (bits >>> 0).toString(16).padStart(TIME_DIGITS / 2, '0');
    return hex(float.getInt32(0) ^ (mask | (1 << 31))) + hex(float.getInt32(4) ^ mask);
  }

  #timeOf(id: string): number {
    const float = this.#float;
    const high = Number.parseInt(id.slice(0, TIME_DIGITS / 2), 16);
    const mask = ~(high >> 31);
    float.setInt32(0, high ^ (mask | (1 << 31)));
    float.setInt32(4, Number.parseInt(id.slice(TIME_DIGITS / 2, TIME_DIGITS), 16) ^ mask);
    return float.getFloat64(0);
  }
}

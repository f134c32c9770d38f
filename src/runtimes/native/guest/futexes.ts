/** The threads that wait on the words of one piece of memory. */
import type { Thread } from './thread.ts';

export const ALL_BITS = -1;
/** The word of a lock that is robust, or has priority inheritance. */
export const LOCK_WORD = { WAITERS: 1 << 31, OWNER_DIED: 1 << 30, OWNER: 2 ** 30 - 1 } as const;

export interface FutexWaiter {
  readonly thread: Thread;
  readonly bits: number;
  isWoken: boolean;
  /** Changes when it is requeued. */
  word: FutexWord;
}

/** `key` is an address, or an offset in shared memory. */
export interface FutexWord {
  readonly table: FutexTable;
  readonly key: number;
}

export class FutexTable {
  readonly #queues = new Map<number, Set<FutexWaiter>>();

  /** Its word must be of this table. */
  add(waiter: FutexWaiter): void {
    const { key } = waiter.word;
    this.#queues.set(key, (this.#queues.get(key) ?? new Set()).add(waiter));
  }

  remove(waiter: FutexWaiter): void {
    const queue = this.#queues.get(waiter.word.key);
    if (queue?.delete(waiter) === true && queue.size === 0) this.#queues.delete(waiter.word.key);
  }

  /** Removes up to `count` waiters, the oldest first. */
  take(key: number, count: number, bits = ALL_BITS): FutexWaiter[] {
    const taken: FutexWaiter[] = [];
    for (const waiter of this.#queues.get(key) ?? []) {
      if (taken.length >= count) break;
      if ((waiter.bits & bits) !== 0) taken.push(waiter);
    }
    for (const waiter of taken) this.remove(waiter);
    return taken;
  }

  /** Returns the number of threads woken. */
  wake(key: number, count: number, bits = ALL_BITS): number {
    const woken = this.take(key, count, bits);
    for (const waiter of woken) {
      waiter.isWoken = true;
      waiter.thread.wake();
    }
    return woken.length;
  }
}

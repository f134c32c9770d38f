/** A thread lists the robust mutexes that it holds, so that their next owners learn of its death. */
import { attempt } from '../../../sim/kernel/errno.ts';
import { ints } from '../abi/words.ts';
import type { Thread } from './thread.ts';

/** The offsets in `struct robust_list_head`, which starts with the first link. */
const HEAD = { wordOffset: 8, pending: 16 } as const;
const WORD = { WAITERS: 1 << 31, OWNER_DIED: 1 << 30, OWNER: 2 ** 30 - 1 } as const;
/** Linux's limit, because the list may be circular. */
const ENTRIES_MAX = 2048;
const HEADS = new WeakMap<Thread, number>();

export function setRobustList(thread: Thread, head: number): void {
  HEADS.set(thread, head);
}

/** Call while the real thread still exists. */
export function abandonMutexes(thread: Thread): void {
  const { memory, process } = thread;
  const head = HEADS.get(thread) ?? 0;
  if (head === 0) return;
  attempt(() => {
    const entries = [memory.long(head + HEAD.pending)];
    for (let at = memory.long(head); at !== head && entries.length <= ENTRIES_MAX; at = memory.long(at))
      entries.push(at);
    for (const entry of entries.filter((each) => each !== 0)) {
      const address = entry + memory.long(head + HEAD.wordOffset);
      const value = memory.int(address);
      const isOwned = (value & WORD.OWNER) === thread.id;
      if (isOwned) memory.write(address, ints((value & WORD.WAITERS) | WORD.OWNER_DIED));
      // It may also have died between unlocking a mutex and waking a waiter.
      if (!isOwned && value !== 0) continue;
      const { table, key } = process.space.futexAt(address, false);
      table.wake(key, 1);
    }
  });
}

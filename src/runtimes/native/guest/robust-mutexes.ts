/** A thread lists the robust mutexes that it holds, so that their next owners learn of its death. */
import { attempt } from '../../../sim/kernel/errno.ts';
import { ints } from '../abi/words.ts';
import { LOCK_WORD } from './futexes.ts';
import { abandonLocks } from './pi-futexes.ts';
import type { Thread } from './thread.ts';

/** The offsets in `struct robust_list_head`, which starts with the first link. */
const HEAD = { wordOffset: 8, pending: 16 } as const;
/** Linux's limit, because the list may be circular. */
const ENTRIES_MAX = 2048;
const HEADS = new WeakMap<Thread, number>();

export function setRobustList(thread: Thread, head: number): void {
  HEADS.set(thread, head);
}

export function robustListOf(thread: Thread): number {
  return HEADS.get(thread) ?? 0;
}

/** Call while the real thread still exists. */
export function abandonMutexes(thread: Thread): void {
  const head = robustListOf(thread);
  if (head !== 0) attempt(() => markListed(thread, head));
  abandonLocks(thread);
}

function markListed({ memory, process, id }: Thread, head: number): void {
  // The lowest bit of a link says that the mutex has priority inheritance.
  const linkAt = (address: number): number => 2 * Math.floor(memory.long(address) / 2);
  const entries = [linkAt(head + HEAD.pending)];
  for (let at = linkAt(head); at !== head && entries.length <= ENTRIES_MAX; at = linkAt(at)) entries.push(at);
  for (const entry of entries.filter((each) => each !== 0)) {
    const address = entry + memory.long(head + HEAD.wordOffset);
    const value = memory.int(address);
    const isOwned = (value & LOCK_WORD.OWNER) === id;
    if (isOwned) memory.write(address, ints((value & LOCK_WORD.WAITERS) | LOCK_WORD.OWNER_DIED));
    // The thread may also have died between unlocking a mutex and waking a waiter.
    if (!isOwned && value !== 0) continue;
    const { table, key } = process.space.futexAt(address, false);
    table.wake(key, 1);
  }
}

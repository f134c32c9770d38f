/**
 * Futexes with priority inheritance. The scheduler has no priorities, so what remains is the protocol: the
 * word names its owner, and the kernel hands the lock to the oldest waiter.
 */
import { attempt, Errno } from '../../../sim/kernel/errno.ts';
import { ints } from '../abi/words.ts';
import type { Deadline } from './clock.ts';
import { ALL_BITS, type FutexWaiter, type FutexWord, LOCK_WORD } from './futexes.ts';
import { Blocked, type Result } from './outcome.ts';
import type { Thread } from './thread.ts';

interface LockWaiter extends FutexWaiter {
  /** Of the word, in the waiter's own memory. */
  readonly address: number;
  owner: Thread;
}

const WAITING = new WeakMap<Thread, LockWaiter>();
/** The waiters for the locks that a thread owns, the oldest first. */
const WAITERS = new WeakMap<Thread, Set<LockWaiter>>();

function waitersOf(owner: Thread): Set<LockWaiter> {
  if (!WAITERS.has(owner)) WAITERS.set(owner, new Set());
  return WAITERS.get(owner)!;
}

function waitsFor(first: Thread, last: Thread): boolean {
  for (let each: Thread | undefined = first; each !== undefined; each = WAITING.get(each)?.owner)
    if (each === last) return true;
  return false;
}

function stopWaiting(waiter: LockWaiter): void {
  waitersOf(waiter.owner).delete(waiter);
  WAITING.delete(waiter.thread);
}

/** Returns false if no thread waits for the lock. */
function handOver(owner: Thread, { table, key }: FutexWord, flags: number): boolean {
  const [next, ...others] = [...waitersOf(owner)].filter(
    ({ word, thread }) => word.table === table && word.key === key && thread.process.task.isAlive,
  );
  if (next === undefined) return false;
  next.thread.memory.write(next.address, ints(next.thread.id | LOCK_WORD.WAITERS | flags));
  stopWaiting(next);
  for (const other of others) {
    waitersOf(owner).delete(other);
    other.owner = next.thread;
    waitersOf(next.thread).add(other);
  }
  next.isWoken = true;
  next.thread.wake();
  return true;
}

export interface LockRequest {
  readonly address: number;
  readonly word: FutexWord;
  readonly waits: boolean;
  readonly deadline?: Deadline | undefined;
}

export function lock(thread: Thread, { address, word, waits, deadline }: LockRequest): Result | Blocked {
  const { memory, process } = thread;
  const value = memory.int(address);
  const ownerId = value & LOCK_WORD.OWNER;
  if (ownerId === thread.id) return new Errno('EDEADLK');
  if (ownerId === 0) {
    memory.write(address, ints(thread.id | (value & LOCK_WORD.OWNER_DIED)));
    return 0;
  }
  memory.write(address, ints(value | LOCK_WORD.WAITERS));
  const threads = [...process.machine.processes.values()].flatMap((each) => each.threads);
  const owner = threads.find(({ id }) => id === ownerId);
  if (owner === undefined) return new Errno('ESRCH');
  if (!waits) return new Errno('EAGAIN');
  if (waitsFor(owner, thread)) return new Errno('EDEADLK');
  const waiter: LockWaiter = { thread, bits: ALL_BITS, isWoken: false, word, address, owner };
  waitersOf(owner).add(waiter);
  WAITING.set(thread, waiter);
  return new Blocked({
    attempt: () => (waiter.isWoken ? 0 : undefined),
    deadline,
    onTimeout: () => new Errno('ETIMEDOUT'),
    onSignal: 'repeat',
    onEnd: () => stopWaiting(waiter),
  });
}

export function unlock(thread: Thread, address: number, word: FutexWord): Result {
  if ((thread.memory.int(address) & LOCK_WORD.OWNER) !== thread.id) return new Errno('EPERM');
  if (!handOver(thread, word, 0)) thread.memory.write(address, ints(0));
  return 0;
}

/** A thread that ends passes on each lock that has a waiter, even one that is not robust. */
export function abandonLocks(thread: Thread): void {
  for (const { word } of WAITERS.get(thread) ?? [])
    attempt(() => handOver(thread, word, LOCK_WORD.OWNER_DIED));
}

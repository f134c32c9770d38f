/** `futex`, without priority inheritance. */
import { Errno } from '../../../sim/kernel/errno.ts';
import { AGAIN } from '../descriptions/stream.ts';
import { type Deadline, EPOCH_S } from '../guest/clock.ts';
import { ALL_BITS, type FutexWaiter, type FutexWord } from '../guest/futexes.ts';
import { Blocked, type Handlers, type Result, unsupported } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';

const FUTEX = { WAIT: 0, WAKE: 1, REQUEUE: 3, CMP_REQUEUE: 4, WAIT_BITSET: 9, WAKE_BITSET: 10 } as const;
/** FUTEX_UNLOCK_PI, with which glibc tests whether the kernel has priority inheritance. */
const PROBE = 7;
const FLAG = { PRIVATE: 128, REALTIME: 256 } as const;
const TIMED_OUT = new Errno('ETIMEDOUT');

function wait(thread: Thread, word: FutexWord, bits: number, deadline: Deadline | undefined): Blocked {
  const waiter: FutexWaiter = { thread, bits, word, isWoken: false };
  word.table.add(waiter);
  return new Blocked({
    attempt: () => (waiter.isWoken ? 0 : undefined),
    deadline,
    onTimeout: () => TIMED_OUT,
    onSignal: deadline === undefined ? 'restart' : 'fail',
    onEnd: () => waiter.word.table.remove(waiter),
  });
}

function requeue(from: FutexWord, to: FutexWord, wakeCount: number, moveCount: number): Result {
  const woken = from.table.wake(from.key, wakeCount);
  const moved = from.table.take(from.key, moveCount);
  for (const waiter of moved) {
    waiter.word = to;
    to.table.add(waiter);
  }
  return woken + moved.length;
}

export const FUTEX_CALLS: Handlers = {
  futex(thread, address, operation, value, timeout, other, third) {
    const { memory, process } = thread;
    const isPrivate = (operation & FLAG.PRIVATE) !== 0;
    const command = operation & ~(FLAG.PRIVATE | FLAG.REALTIME);
    const word = process.space.futexAt(address, isPrivate);
    const bits = command >= FUTEX.WAIT_BITSET ? third | 0 : ALL_BITS;
    if (address % 4 !== 0 || (bits === 0 && command <= FUTEX.WAKE_BITSET)) return new Errno('EINVAL');
    switch (command) {
      case FUTEX.WAKE:
      case FUTEX.WAKE_BITSET:
        return word.table.wake(word.key, Math.max(1, value | 0), bits);
      case FUTEX.WAIT:
      case FUTEX.WAIT_BITSET: {
        if (memory.int(address) !== (value | 0)) return AGAIN;
        if (timeout === 0) return wait(thread, word, bits, undefined);
        if (command === FUTEX.WAIT)
          return wait(thread, word, bits, process.machine.clock.timeout(memory.timeNs(timeout)));
        const isWall = (operation & FLAG.REALTIME) !== 0;
        return wait(thread, word, bits, { ns: memory.timeNs(timeout, 1, isWall ? EPOCH_S : 0), isWall });
      }
      case FUTEX.REQUEUE:
      case FUTEX.CMP_REQUEUE:
        if (command === FUTEX.CMP_REQUEUE && memory.int(address) !== (third | 0)) return AGAIN;
        return requeue(word, process.space.futexAt(other, isPrivate), value | 0, timeout | 0);
      case PROBE:
        return new Errno('ENOSYS');
      default:
        return unsupported(`it uses the futex operation ${command}`);
    }
  },
};

/** The system call `futex`. */
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { ints } from '../abi/words.ts';
import { AGAIN } from '../descriptions/stream.ts';
import { type Deadline, EPOCH_S } from '../guest/clock.ts';
import { ALL_BITS, type FutexWaiter, type FutexWord } from '../guest/futexes.ts';
import { Blocked, type Handlers, type Result, unsupported } from '../guest/outcome.ts';
import { lock, unlock } from '../guest/pi-futexes.ts';
import type { Thread } from '../guest/thread.ts';

const FUTEX = {
  ...{ WAIT: 0, WAKE: 1, REQUEUE: 3, CMP_REQUEUE: 4, WAKE_OP: 5, WAIT_BITSET: 9, WAKE_BITSET: 10 },
  ...{ LOCK_PI: 6, UNLOCK_PI: 7, TRYLOCK_PI: 8, LOCK_PI2: 13 },
} as const;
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

/** Changes the word as the packed `operation` of `FUTEX_WAKE_OP` says, and compares its former value. */
function changeAndCompare({ memory }: Thread, address: number, operation: number): boolean {
  const [given, limit] = [(operation << 8) >> 20, (operation << 20) >> 20];
  const operand = operation < 0 ? 1 << given : given;
  const old = memory.int(address);
  const changes = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  memory.write(address, ints(changes[(operation >> 28) & 7] ?? fail('ENOSYS')));
  const comparisons = [old === limit, old !== limit, old < limit, old <= limit, old > limit, old >= limit];
  return comparisons[(operation >> 24) & 15] ?? fail('ENOSYS');
}

function deadlineAt({ memory }: Thread, address: number, isWall: boolean): Deadline | undefined {
  return address === 0 ? undefined : { ns: memory.timeNs(address, 1, isWall ? EPOCH_S : 0), isWall };
}

export const FUTEX_CALLS: Handlers = {
  futex(thread, address, operation, value, timeout, other, third) {
    const { memory, process } = thread;
    const isPrivate = (operation & FLAG.PRIVATE) !== 0;
    const isWall = (operation & FLAG.REALTIME) !== 0;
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
        return wait(thread, word, bits, deadlineAt(thread, timeout, isWall));
      }
      case FUTEX.REQUEUE:
      case FUTEX.CMP_REQUEUE:
        if (command === FUTEX.CMP_REQUEUE && memory.int(address) !== (third | 0)) return AGAIN;
        return requeue(word, process.space.futexAt(other, isPrivate), value | 0, timeout | 0);
      case FUTEX.WAKE_OP: {
        const second = process.space.futexAt(other, isPrivate);
        const wakesSecond = changeAndCompare(thread, other, third | 0);
        const woken = word.table.wake(word.key, Math.max(1, value | 0));
        return woken + (wakesSecond ? second.table.wake(second.key, Math.max(1, timeout | 0)) : 0);
      }
      case FUTEX.LOCK_PI:
      case FUTEX.LOCK_PI2: {
        const deadline = deadlineAt(thread, timeout, isWall || command === FUTEX.LOCK_PI);
        return lock(thread, { address, word, waits: true, deadline });
      }
      case FUTEX.TRYLOCK_PI:
        return lock(thread, { address, word, waits: false });
      case FUTEX.UNLOCK_PI:
        return unlock(thread, address, word);
      default:
        return unsupported(`it uses the futex operation ${command}`);
    }
  },
};

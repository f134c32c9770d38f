/**
 * Delays a thread between two accesses to a shared file. A real worker computes for milliseconds between
 * reading a record and writing it back, and another worker may write in that time. Simulated computation
 * takes no time, so without a delay the workers of an application on SQLite would almost never race.
 */
import type { Random } from '../../../core/random.ts';
import { NS_PER_MS } from '../../../core/time.ts';
import type { Entry } from '../../../sim/directory.ts';
import { Blocked } from './outcome.ts';
import type { Thread } from './thread.ts';

const PREEMPTION_PROBABILITY = 0.1;
/** Linux may keep a thread off a busy CPU for a few time slices. Another worker can commit in that time. */
const DELAY_NS_MAX = 10 * NS_PER_MS;

export class Preemption {
  readonly #random: Random;
  /** The thread that has last released each file, until a second thread uses the file beside it. */
  readonly #users = new WeakMap<Entry, Thread | 'shared'>();

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Returns the outcome of a call that has unlocked or closed a file. Nobody races for a file that is never
   * changed, so a file counts only after a release for which `mayChange` is true.
   */
  afterRelease(thread: Thread, file: Entry, mayChange: boolean): 0 | Blocked {
    const user = this.#users.get(file);
    const isShared = user === 'shared' || (user !== undefined && user !== thread && !user.hasEnded);
    if (isShared || mayChange) this.#users.set(file, isShared ? 'shared' : thread);
    if (!isShared || !this.#random.chance(PREEMPTION_PROBABILITY)) return 0;
    const deadline = thread.process.machine.clock.after(this.#random.int(DELAY_NS_MAX));
    return new Blocked({ deadline, onSignal: 'defer' });
  }
}

/**
 * Locks with leases and fencing tokens. Every process acquires a lock, sends a few requests to the
 * protected resource, and releases the lock. Some holders pause in between, or no hold would last long
 * enough for a fault to break it. A few pause until their lease has expired and then continue, like a
 * process after a long GC pause: the resource must reject their token once it has seen a newer one.
 *
 * Measured on simulated locks, with 20 runs of 20 s at both 50 and 100 operations per second: a two-second
 * split brain was found in all runs, and a node that once forgot all holders in 19. With fewer locks most
 * acquires are rejected, which leaves half as many holds to check.
 */
import { mutualExclusion } from '../checkers/mutual-exclusion/index.ts';
import {
  type Asked,
  type Context,
  eachProcess,
  type Generator,
  type GeneratorEvent,
  type Invocation,
  type Key,
  NS_PER_MS,
  nextOpThen,
  type Op,
  type Random,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const LEASE_MS = 1000;
/** Threads that contend for each lock. */
const THREADS_PER_KEY = 2;
const EFFECTS_MAX = 3;
/** The fractions of holders that pause for up to half of their lease, and for longer than their lease. */
const PAUSE_RATIO = 0.3;
const OVERSTAY_RATIO = 0.05;

/** A process's view of the lock that it holds. */
interface Hold {
  readonly key: Key | undefined;
  /** Null if the system returned none. */
  readonly token: number | null;
  readonly effectsLeft: number;
  /** The process is idle until this time. */
  readonly pausedUntilNs: number;
}

/** The endless cycle of one process. */
class Holder implements Generator {
  readonly #keyCount: number;
  readonly #hold: Hold | undefined;

  constructor(keyCount: number, hold?: Hold) {
    this.#keyCount = keyCount;
    this.#hold = hold;
  }

  op(context: Context): Asked {
    const pausedUntilNs = this.#hold?.pausedUntilNs ?? 0;
    if (context.timeNs < pausedUntilNs) return pausedUntilNs;
    return nextOpThen(this.#invocation(context.random), context, this);
  }

  #invocation(random: Random): Invocation {
    const hold = this.#hold;
    if (hold === undefined) {
      return { f: 'acquire', key: random.int(this.#keyCount), value: { leaseMs: LEASE_MS } };
    }
    const { key, token, effectsLeft } = hold;
    const invocation = { f: effectsLeft > 0 ? 'effect' : 'release', value: { token } };
    return key === undefined ? invocation : { ...invocation, key };
  }

  update(context: Context, { op }: GeneratorEvent): Generator {
    if (op.type !== 'ok' && op.type !== 'fail') return this;
    const hold = this.#hold;
    if (hold === undefined) return op.type === 'ok' ? this.#with(holdOf(op, context)) : this;
    const isRejected = op.error === 'precondition-failed';
    // Retry a release that was rejected without being executed, or the process would keep the lock.
    if (op.f === 'release') return op.type === 'ok' || isRejected ? this.#with(undefined) : this;
    return this.#with({ ...hold, effectsLeft: isRejected ? 0 : hold.effectsLeft - 1 });
  }

  #with(hold: Hold | undefined): Holder {
    return new Holder(this.#keyCount, hold);
  }
}

function holdOf({ key, value }: Op, { random, timeNs }: Context): Hold {
  const given = typeof value === 'object' && value !== null ? (value as { token?: unknown }).token : value;
  return {
    key,
    token: typeof given === 'number' ? given : null,
    effectsLeft: random.int(EFFECTS_MAX + 1),
    pausedUntilNs: timeNs + Math.round(pauseMs(random) * NS_PER_MS),
  };
}

function pauseMs(random: Random): number {
  const draw = random.unit();
  if (draw < OVERSTAY_RATIO) return 1.25 * LEASE_MS;
  return draw < OVERSTAY_RATIO + PAUSE_RATIO ? 0.5 * LEASE_MS * random.unit() : 0;
}

function keyCountOf({ keyCount, concurrency }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : Math.ceil(concurrency / THREADS_PER_KEY);
}

const lock: Workload = {
  name: 'lock',
  summary: 'a lock has one holder at a time, and fencing tokens keep out requests of former holders',
  operations: [
    {
      f: 'acquire',
      access: 'write',
      takes: '{leaseMs}: how long the lock is held unless it is released earlier',
      gives: '{token}: a fencing token, larger than all earlier tokens of the lock',
      doc:
        'Acquires the lock of the key for this process. If another process holds it, fails with ' +
        '`precondition-failed`, possibly after waiting.',
    },
    {
      f: 'release',
      access: 'write',
      takes: '{token}',
      gives: 'the same',
      doc: 'Releases the hold with this token. Fails with `precondition-failed` if it has already ended.',
    },
    {
      f: 'effect',
      access: 'write',
      takes: '{token}',
      gives: 'the same',
      doc:
        'A request to the protected resource. Fails with `precondition-failed` if the resource has ' +
        'already accepted a larger token.',
    },
  ],
  generator: (options) => eachProcess(new Holder(keyCountOf(options))),
  checkers: (options) => [mutualExclusion({ leaseMs: LEASE_MS }), ...standardCheckers(options)],
};

export default lock;

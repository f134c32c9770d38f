/**
 * Concurrency limits: no more than so many at a time, whoever asks. Every process takes a slot, works for a
 * while and gives it back; some never do, like a process that crashed, and their slots must be free again
 * when the lease is over. So nobody may wait for ever either.
 */
import { answered } from '../checkers/answered.ts';
import { mutualExclusion } from '../checkers/mutual-exclusion/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  eachProcess,
  firstKeys,
  type Generator,
  type GeneratorEvent,
  type Workload,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const SLOTS = 3;
const LEASE_MS = 1000;
const KEYS = 2;
const WORK_MS = 200;
const FORGETFUL_RATIO = 0.1;
const NS_PER_MS = 1e6;

interface Held {
  readonly key: number;
  readonly untilNs: number;
  readonly isForgotten: boolean;
}

/** What one process does, without end. */
class Worker implements Generator {
  readonly #held: Held | undefined;

  constructor(held?: Held) {
    this.#held = held;
  }

  op(context: Context): Asked {
    const held = this.#held;
    if (held !== undefined && context.timeNs < held.untilNs) return held.untilNs;
    const { random } = context;
    if (held === undefined || held.isForgotten)
      return askedThen(
        { f: 'acquire', key: random.int(KEYS), value: { slots: SLOTS, leaseMs: LEASE_MS } },
        context,
        new Worker(),
      );
    return askedThen({ f: 'release', key: held.key, value: null }, context, this);
  }

  update({ random, timeNs }: Context, { op }: GeneratorEvent): Generator {
    if (op.type !== 'ok') return this;
    if (op.f === 'release') return new Worker();
    const isForgotten = random.chance(FORGETFUL_RATIO);
    const restMs = isForgotten ? 1.2 * LEASE_MS : WORK_MS * random.unit();
    return new Worker({ key: Number(op.key), untilNs: timeNs + Math.round(restMs * NS_PER_MS), isForgotten });
  }
}

const slots: Workload = {
  name: 'slots',
  summary: 'no more than so many hold a slot at a time, and slots whose holders are gone come back',
  operations: [
    {
      f: 'acquire',
      takes:
        '{slots, leaseMs}: how many there are of the key, and how long one is held unless it is given back before',
      gives: 'the same',
      doc: 'Takes a slot, and waits a little where none is free. Then it fails with `unavailable`.',
    },
    {
      f: 'release',
      takes: 'null',
      gives: 'null',
      doc: 'Gives back the slot that this process holds. Where it is not its own any more, that is fine too.',
    },
  ],
  generator: () => eachProcess(new Worker()),
  simplifiers: [firstKeys],
  checkers: (options) => [
    mutualExclusion({ permits: SLOTS, leaseMs: LEASE_MS }),
    answered(),
    ...usualCheckers(options),
  ],
};

export default slots;

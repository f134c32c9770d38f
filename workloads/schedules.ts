/**
 * Jobs that begin by the clock: some every few seconds, some once a day. Soon after each was planned its
 * local clock is put back or forward by ten seconds, as in autumn and spring by an hour: a time of day that
 * the clock shows twice, or not at all, must still have one run, and intervals go on as they were.
 */
import { schedules as judge } from '../checkers/schedules/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  delay,
  type Generator,
  type Invocation,
  type Workload,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const PLANS_MAX = 8;
const PLAN_RATIO = 0.1;
/** Null: once a day. */
const INTERVALS_S = [1, 2, null, 5, null] as const;
/** In this order the daily ones meet a shift of either kind. */
const SHIFTS_S = [0, -10, 10] as const;
/** More often nothing changes that could be seen. */
const GAP_NS = 50e6;
/** The last reads go on for longer than runs may be late. */
const LAST_READS = 40;
const LAST_GAP_NS = 500e6;

function plan(number: number): Invocation {
  const everyS = INTERVALS_S[number % INTERVALS_S.length]!;
  const value = { id: `s${number}`, everyS, shiftS: SHIFTS_S[number % SHIFTS_S.length]! };
  return { f: 'plan', value };
}

function lastRead(_: unknown, i: number): Invocation {
  return { f: 'runs', value: `s${i % PLANS_MAX}` };
}

/** Few schedules, and many looks at them. */
class Load implements Generator {
  readonly #planned: number;

  constructor(planned: number) {
    this.#planned = planned;
  }

  op(context: Context): Asked {
    const { random } = context;
    const planned = this.#planned;
    const isNew = planned === 0 || (planned < PLANS_MAX && random.chance(PLAN_RATIO));
    if (isNew) return askedThen(plan(planned), context, new Load(planned + 1));
    return askedThen({ f: 'runs', value: `s${random.int(planned)}` }, context, this);
  }

  update(): Generator {
    return this;
  }
}

const schedulesWorkload: Workload = {
  name: 'schedules',
  summary: 'jobs that begin by the clock run once each time, whatever clocks do',
  operations: [
    {
      f: 'plan',
      takes: '{id, everyS, shiftS}: seconds between two runs, or null: once a day',
      gives: '{atS, firstS}: the time when it was asked for and when the first run is due, since 1970',
      doc:
        'Plans a job in a time zone whose clocks are put forward by `shiftS` seconds a few seconds later. One ' +
        'that runs once a day does so at a time that the clocks then show twice or leave out.',
    },
    {
      f: 'runs',
      takes: 'the id of a schedule',
      gives: '{untilS, runs}: moments, since 1970, for which runs were planned that have been',
      doc: 'Up to `untilS` there are no others that were due. Fails with `key-does-not-exist`.',
    },
  ],
  generator: () => delay(GAP_NS, new Load(0)),
  finalGenerator: () => delay(LAST_GAP_NS, Array.from({ length: LAST_READS }, lastRead)),
  checkers: (options) => [judge({ nodeCount: options.nodeCount }), ...usualCheckers(options)],
};

export default schedulesWorkload;

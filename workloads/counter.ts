/**
 * Counters: every acknowledged add must be visible, once. Amounts identify their add, so an indeterminate
 * add cannot stand in for a lost or repeated one. Final reads reveal silent losses.
 *
 * Keys are never replaced and totals fit into 32 bits, because clients may create their rows in advance, with
 * an `integer` column.
 */
import { counter } from '../checkers/counter/index.ts';
import {
  type Asked,
  type Context,
  firstKeys,
  type Generator,
  type GeneratorEvent,
  type Invocation,
  nextOpThen,
  type Random,
  smallerAmounts,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { finalReads } from './shared/final-reads.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 3;
const SMALL_AMOUNTS = [1, 2, 3, 5, -1] as const;
const READ_RATIO = 1 / 3;
/** The read ratio of a key after an indeterminate add. A read separates that add from the next ones. */
const UNCERTAIN_READ_RATIO = 0.8;
/** The product of these two bounds the sum of a key's amounts, apart from 1 per add. */
const AMOUNT_MAX = 1_000_000;
const DECAY_ADDS = 2000;
/** Increments are 1 modulo this and decrements are 0, so a sum reveals the number of increments in it. */
const MODULUS = 5;
const DECREMENT_RATIO = 0.1;
/** Further keys share a series of amounts, because every add copies the generator's state. */
const RANKS_MAX = 256;
/** The number of final reads of each key by each thread. */
const FINAL_READS = 2;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function smallOperation(keyCount: number, random: Random): Invocation {
  const key = random.int(keyCount);
  if (random.chance(READ_RATIO)) return { f: 'read', key, value: null };
  return { f: 'add', key, value: random.pick(SMALL_AMOUNTS) };
}

/**
 * The amount of a key's increment with this rank. Amounts fall, so the indeterminate adds of the past are too
 * large to account for an error in a new one. The steps are irregular, so that few subsets have equal sums.
 */
function amountAt(rank: number, random: Random): number {
  const ceilingAt = (at: number): number => {
    const decay = 1 + at / DECAY_ADDS;
    return Math.floor(AMOUNT_MAX / MODULUS / (decay * decay));
  };
  const least = ceilingAt(rank + 1);
  return 1 + MODULUS * (least + random.int(Math.max(1, ceilingAt(rank) - least)));
}

interface State {
  readonly keyCount: number;
  /** The number of increments so far, by key modulo `RANKS_MAX`. */
  readonly ranks: readonly number[];
  /** Whether an add has ended indeterminate since the last successful read, indexed like `ranks`. */
  readonly isUncertain: readonly boolean[];
  /** False while a decrement is in flight, and after an indeterminate one: each would blur all later sums. */
  readonly mayDecrement: boolean;
}

class CounterOperations implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { random } = context;
    const { keyCount, ranks, isUncertain, mayDecrement } = this.#state;
    const key = random.int(keyCount);
    const slot = key % RANKS_MAX;
    if (random.chance(isUncertain[slot] ? UNCERTAIN_READ_RATIO : READ_RATIO))
      return nextOpThen({ f: 'read', key, value: null }, context, this);
    if (mayDecrement && random.chance(DECREMENT_RATIO))
      return nextOpThen({ f: 'add', key, value: -MODULUS }, context, this.#with({ mayDecrement: false }));
    const value = amountAt(ranks[slot]!, random);
    return nextOpThen(
      { f: 'add', key, value },
      context,
      this.#with({ ranks: ranks.with(slot, ranks[slot]! + 1) }),
    );
  }

  update(_context: Context, { op }: GeneratorEvent): Generator {
    const { isUncertain } = this.#state;
    const slot = Number(op.key) % RANKS_MAX;
    if (op.f === 'add' && op.type === 'info' && isUncertain[slot] === false)
      return this.#with({ isUncertain: isUncertain.with(slot, true) });
    if (op.f === 'read' && op.type === 'ok' && isUncertain[slot])
      return this.#with({ isUncertain: isUncertain.with(slot, false) });
    const isDefinite = op.type === 'ok' || op.type === 'fail';
    return isDefinite && op.f === 'add' && op.value === -MODULUS ? this.#with({ mayDecrement: true }) : this;
  }

  #with(changes: Partial<State>): CounterOperations {
    return new CounterOperations({ ...this.#state, ...changes });
  }
}

const counterWorkload: Workload = {
  name: 'counter',
  summary: 'a counter read is the sum of the adds it must include and some of those it may include',
  operations: [
    {
      f: 'add',
      access: 'write',
      takes: 'an integer',
      gives: 'the same',
      doc:
        'Adds to the counter of the key, which starts at 0. The keys are 0 to 2, or as many as `--key-count` says. ' +
        'Amounts range from -5 to a million, and totals fit into a signed 32-bit integer. ' +
        'With `--small-counters`, amounts range from -1 to 5.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'the number',
      doc: 'Returns the current value of the counter. Stale reads are not allowed.',
    },
  ],
  generator(options) {
    const keyCount = keyCountOf(options);
    if (options.smallCounters) return ({ random }: Context) => smallOperation(keyCount, random);
    const ranks = new Array<number>(Math.min(keyCount, RANKS_MAX)).fill(0);
    return new CounterOperations({
      keyCount,
      ranks,
      isUncertain: ranks.map(() => false),
      mayDecrement: true,
    });
  },
  finalGenerator: (options) => finalReads(options, { keyCount: keyCountOf(options), times: FINAL_READS }),
  simplifiers: [firstKeys, smallerAmounts(valuesOf('add'))],
  checkers: (options) => [counter({ compareReads: true }), ...standardCheckers(options)],
};

export default counterWorkload;

/**
 * Read-write registers with mini-transactions, which read one or two keys and write some of them (Wei et al.,
 * ICDE 2025). Each value is written to a key only once, so a read identifies its write. Each write follows a
 * read of the same key, so the version order is fully observable and cannot hide an anomaly.
 *
 * Keys come from a small pool, because read skew and write skew need transactions that conflict on two keys.
 */
import { rwRegister } from '../checkers/rw-register/index.ts';
import {
  type Asked,
  type Context,
  type Generator,
  nextOpThen,
  numbersAt,
  type Random,
  renumbered,
  type Workload,
} from '../src/index.ts';
import { finalTxnReads } from './shared/final-txn-reads.ts';
import { KeyPool } from './shared/key-pool.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const WRITE_RATIO = 0.5;
const REVISIT_RATIO = 0.05;
const SINGLE_KEY_RATIO = 0.3;

type MicroOp = readonly [f: 'r' | 'w', key: number, value: number | null];

class MiniTransactions implements Generator {
  readonly #pool: KeyPool;

  constructor(pool: KeyPool) {
    this.#pool = pool;
  }

  op(context: Context): Asked {
    const { random } = context;
    let pool = this.#pool;
    const retired = pool.recentlyRetired();
    if (retired.length > 0 && random.chance(REVISIT_RATIO)) return this.#revisit(retired, context);
    const value: MicroOp[] = [];
    for (const index of this.#pickIndices(random)) {
      const { key, writes } = pool.active[index]!;
      value.push(['r', key, null]);
      if (!random.chance(WRITE_RATIO)) continue;
      value.push(['w', key, writes + 1]);
      pool = pool.afterWrite(index, random);
    }
    return nextOpThen({ f: 'txn', value }, context, new MiniTransactions(pool));
  }

  #pickIndices(random: Random): number[] {
    const first = this.#pool.pickIndex(random);
    if (this.#pool.active.length === 1 || random.chance(SINGLE_KEY_RATIO)) return [first];
    return [first, this.#pool.pickIndex(random, first)];
  }

  #revisit(retired: readonly number[], context: Context): Asked {
    const { random } = context;
    const keys = new Set([random.pick(retired), random.pick(retired)]);
    return nextOpThen({ f: 'txn', value: [...keys].map((key): MicroOp => ['r', key, null]) }, context, this);
  }

  update(): Generator {
    return this;
  }
}

const workload: Workload = {
  name: 'rw-register',
  summary: 'transactions over registers are strictly serializable',
  usesKeyPool: true,
  operations: [
    {
      f: 'txn',
      access: 'write',
      takes: 'a list of ["r", key, null] and ["w", key, value]; keys and values are integers',
      gives: 'the same, with the value that each read observed (null if the key was never written)',
      doc: 'Executes the reads and writes in order, in one transaction. Each value is written to a key only once.',
    },
  ],
  generator: (options) =>
    new MiniTransactions(KeyPool.of(options, { keyCount: 6, keyDist: 'uniform', writeRatio: WRITE_RATIO })),
  finalGenerator: finalTxnReads({ read: 'r', keysPerTxn: 2 }),
  simplifiers: [renumbered(numbersAt(1), 0), renumbered(numbersAt(2))],
  checkers: (options) => [rwRegister(), ...standardCheckers(options)],
};

export default workload;

/**
 * List append: transactions append to lists and read them. A list reveals the order of its writes, so every
 * dependency between transactions is observable (Kingsbury and Alvaro, "Elle", VLDB 2021, section 2.2). Each
 * element is appended to a key only once.
 *
 * A transaction has one to four micro-operations on a small pool of keys, because only transactions that
 * conflict twice form short cycles. By default the key choice is skewed, so that some keys are retired
 * quickly and others stay active for a long time.
 */
import { listAppend } from '../checkers/list-append/index.ts';
import {
  type Asked,
  type Context,
  fewerSteps,
  type Generator,
  nextOpThen,
  numbersAt,
  renumbered,
  type Workload,
} from '../src/index.ts';
import { finalTxnReads } from './shared/final-txn-reads.ts';
import { KeyPool } from './shared/key-pool.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const MICRO_OPS_MAX = 4;
const APPEND_RATIO = 0.5;
const REVISIT_RATIO = 0.05;

type MicroOp = readonly [f: 'append' | 'r', key: number, value: number | null];

class ListTransactions implements Generator {
  readonly #pool: KeyPool;

  constructor(pool: KeyPool) {
    this.#pool = pool;
  }

  op(context: Context): Asked {
    const { random } = context;
    let pool = this.#pool;
    const value = Array.from({ length: 1 + random.int(MICRO_OPS_MAX) }, (): MicroOp => {
      const index = pool.pickIndex(random);
      const { key, writes } = pool.active[index]!;
      if (!random.chance(APPEND_RATIO))
        return ['r', this.#pool.maybeRetired(REVISIT_RATIO, random) ?? key, null];
      pool = pool.afterWrite(index, random);
      return ['append', key, writes + 1];
    });
    return nextOpThen({ f: 'txn', value }, context, new ListTransactions(pool));
  }

  update(): Generator {
    return this;
  }
}

const append: Workload = {
  name: 'append',
  summary:
    'list-append transactions provide the requested isolation level, by default strict serializability',
  transactional: true,
  usesKeyPool: true,
  operations: [
    {
      f: 'txn',
      access: 'write',
      takes: 'a list of ["append", key, element] and ["r", key, null]; keys and elements are integers',
      gives: 'the same, with the list that each read observed (null or [] for an empty list)',
      doc:
        'Executes the appends and reads in order, in one transaction. Reads observe earlier appends of the ' +
        'same transaction. Each element is appended to a key only once.',
    },
  ],
  generator: (options) =>
    new ListTransactions(
      KeyPool.of(options, { keyCount: 8, keyDist: 'exponential', writeRatio: APPEND_RATIO }),
    ),
  finalGenerator: finalTxnReads({ read: 'r', keysPerTxn: MICRO_OPS_MAX }),
  simplifiers: [fewerSteps('txn'), renumbered(numbersAt(1), 0), renumbered(numbersAt(2))],
  checkers: (options) => [
    listAppend(
      options.consistencyModels === undefined ? {} : { consistencyModels: options.consistencyModels },
    ),
    ...standardCheckers(options),
  ],
};

export default append;

/**
 * Predicate reads: transactions insert and delete rows, and read all rows of a key. Each row is inserted once
 * and deleted at most once, so its version order is known in advance and every dependency is observable, even
 * on rows that a read does not return (Adya, "Weak Consistency", MIT 1999, chapter 3).
 *
 * A transaction has one to four micro-operations on a small pool of keys, because only transactions that
 * conflict twice form short cycles. Deletes are rare and spare the newest rows: if the insert and the delete
 * of a row are concurrent, a read that misses the row could precede the one or follow the other.
 */
import { predicate } from '../checkers/predicate/index.ts';
import {
  type Asked,
  type Context,
  fewerSteps,
  type Generator,
  nextOpThen,
  type Workload,
} from '../src/index.ts';
import { finalTxnReads } from './shared/final-txn-reads.ts';
import { KeyPool } from './shared/key-pool.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const MICRO_OPS_MAX = 4;
const INSERT_RATIO = 0.4;
const DELETE_RATIO = 0.08;
const REVISIT_RATIO = 0.05;
/** The newest rows of a key are never deleted. Larger than `MICRO_OPS_MAX`. */
const SPARED_ROWS = 6;

type MicroOp = readonly [f: 'rp' | 'i' | 'd', key: number, row: number | null];

class RowTransactions implements Generator {
  readonly #pool: KeyPool;

  constructor(pool: KeyPool) {
    this.#pool = pool;
  }

  op(context: Context): Asked {
    const { random } = context;
    let pool = this.#pool;
    const value = Array.from({ length: 1 + random.int(MICRO_OPS_MAX) }, (): MicroOp => {
      const index = pool.pickIndex(random);
      const { key, writes, deletes } = pool.active[index]!;
      const draw = random.unit();
      if (draw < DELETE_RATIO && writes - deletes > SPARED_ROWS) {
        pool = pool.afterDelete(index);
        return ['d', key, deletes + 1];
      }
      if (draw >= DELETE_RATIO + INSERT_RATIO)
        return ['rp', this.#pool.maybeRetired(REVISIT_RATIO, random) ?? key, null];
      pool = pool.afterWrite(index, random);
      return ['i', key, writes + 1];
    });
    return nextOpThen({ f: 'txn', value }, context, new RowTransactions(pool));
  }

  update(): Generator {
    return this;
  }
}

const workload: Workload = {
  name: 'predicate',
  summary: 'transactions with predicate reads see no phantoms, and are by default strictly serializable',
  transactional: true,
  usesKeyPool: true,
  operations: [
    {
      f: 'txn',
      access: 'write',
      takes: 'a list of ["rp", key, null], ["i", key, row] and ["d", key, row]; keys and rows are integers',
      gives: 'the same, with all rows of the key, in any order, as the value of each "rp"',
      doc:
        'Executes the micro-operations in order, in one transaction: read all rows of a key, insert a row, ' +
        'delete a row. Each row is inserted into a key only once. Deleting a missing row fails the whole ' +
        'transaction with `precondition-failed` and changes nothing.',
    },
  ],
  generator: (options) =>
    new RowTransactions(
      KeyPool.of(options, { keyCount: 8, keyDist: 'exponential', writeRatio: INSERT_RATIO }),
    ),
  finalGenerator: finalTxnReads({ read: 'rp', keysPerTxn: MICRO_OPS_MAX }),
  simplifiers: [fewerSteps('txn')],
  checkers: ({ consistencyModels, ...options }) => [
    predicate(consistencyModels === undefined ? {} : { consistencyModels }),
    ...standardCheckers(options),
  ],
};

export default workload;

/**
 * A table backed by a compacted changelog. The latest value of each key must survive compaction, and a
 * deleted key must stay deleted. After a delete the key is only read for a while, so that its tombstone is
 * compacted away before the next write.
 */
import { linearizable } from '../checkers/linearizable/index.ts';
import {
  type Asked,
  type Context,
  concurrentKeys,
  firstKeys,
  type Generator,
  type Invocation,
  limit,
  nextOpThen,
  processLimit,
  renumbered,
  valuesOf,
  type Workload,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const READ: Invocation = { f: 'read', value: null };
const REMOVE: Invocation = { f: 'write', value: null };
const REMOVE_RATIO = 1 / 6;
const READS_AFTER_REMOVAL = 30;
const THREADS_PER_KEY = 3;
/** A key stays active across several processes, so that data lost in a compaction is noticed later. */
const PROCESSES_MAX = 20;

class KeyOperations implements Generator {
  readonly #next: number;
  readonly #reads: number;

  /** `next` is the next value to write, and `reads` the number of reads that must come first. */
  constructor(next: number, reads: number) {
    this.#next = next;
    this.#reads = reads;
  }

  op(context: Context): Asked {
    const { random } = context;
    if (this.#reads > 0) return nextOpThen(READ, context, new KeyOperations(this.#next, this.#reads - 1));
    if (random.chance(0.5)) return nextOpThen(READ, context, this);
    if (random.chance(REMOVE_RATIO))
      return nextOpThen(REMOVE, context, new KeyOperations(this.#next, READS_AFTER_REMOVAL));
    return nextOpThen({ f: 'write', value: this.#next }, context, new KeyOperations(this.#next + 1, 0));
  }

  update(): Generator {
    return this;
  }
}

const table: Workload = {
  name: 'table',
  summary: 'compaction keeps the latest value of each key, and deleted keys stay deleted',
  operations: [
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'the value, or null if there is none',
      doc: 'Returns the current value of the key.',
    },
    {
      f: 'write',
      access: 'write',
      takes: 'an integer, or null',
      gives: 'the same',
      doc: 'Replaces the value of the key; null deletes it.',
    },
  ],
  generator: ({ concurrency, opsPerKey }) =>
    concurrentKeys({
      threadsPerKey: Math.min(concurrency, THREADS_PER_KEY),
      keys: (index) => index,
      generator: () => processLimit(PROCESSES_MAX, limit(opsPerKey, new KeyOperations(1, 0))),
    }),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [linearizable({ model: 'register' }), ...standardCheckers(options)],
};

export default table;

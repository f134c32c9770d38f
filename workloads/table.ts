/**
 * A table that is kept as its changes: the last value of each key is there, whatever was written before it
 * and has been cleared away, and a key that was removed stays so. After a removal a key is only read for a
 * while, so that the removal itself is cleared away too before anything new is written.
 */
import { linearizable } from '../checkers/linearizable/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  concurrentKeys,
  firstKeys,
  type Generator,
  type Invocation,
  limit,
  processLimit,
  renumbered,
  valuesOf,
  type Workload,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const READ: Invocation = { f: 'read', value: null };
const REMOVE: Invocation = { f: 'write', value: null };
const REMOVE_RATIO = 1 / 6;
const READS_AFTER_REMOVAL = 30;
const THREADS_PER_KEY = 3;
/** A key stays in use while others come and go: what a clearing takes away is missed later. */
const PROCESSES_MAX = 20;

class KeyOperations implements Generator {
  readonly #next: number;
  readonly #reads: number;

  /** The next value, and so many reads before anything is written. */
  constructor(next: number, reads: number) {
    this.#next = next;
    this.#reads = reads;
  }

  op(context: Context): Asked {
    const { random } = context;
    if (this.#reads > 0) return askedThen(READ, context, new KeyOperations(this.#next, this.#reads - 1));
    if (random.chance(0.5)) return askedThen(READ, context, this);
    if (random.chance(REMOVE_RATIO))
      return askedThen(REMOVE, context, new KeyOperations(this.#next, READS_AFTER_REMOVAL));
    return askedThen({ f: 'write', value: this.#next }, context, new KeyOperations(this.#next + 1, 0));
  }

  update(): Generator {
    return this;
  }
}

const table: Workload = {
  name: 'table',
  summary: 'the last value of each key is there, and a key that was removed stays so',
  operations: [
    {
      f: 'read',
      takes: 'null',
      gives: 'the value, or null where there is none',
      doc: 'Gives the latest value of the key.',
    },
    {
      f: 'write',
      takes: 'a whole number, or null',
      gives: 'the same',
      doc: 'Replaces the value of the key; null removes it.',
    },
  ],
  generator: ({ concurrency, opsPerKey }) =>
    concurrentKeys({
      threadsPerKey: Math.min(concurrency, THREADS_PER_KEY),
      keys: (index) => index,
      generator: () => processLimit(PROCESSES_MAX, limit(opsPerKey, new KeyOperations(1, 0))),
    }),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [linearizable({ model: 'register' }), ...usualCheckers(options)],
};

export default table;

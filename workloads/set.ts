/**
 * A grow-only set: every added element must remain in it and be visible. Elements are integers from 0. One
 * add in twenty repeats a recent element, which must change nothing. Reads reveal when an element was lost
 * or stale. Their cost is proportional to the size of the set, so they become rarer as it grows. At the end
 * one thread per node reads every set.
 */

import { set } from '../checkers/set/index.ts';
import { setFull } from '../checkers/set-full/index.ts';
import {
  type Asked,
  type Context,
  eachThread,
  firstKeys,
  type Generator,
  type GeneratorLike,
  type Invocation,
  nextOpThen,
  onThreads,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { retried } from './shared/retried.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 1;
const READ_RATIO_MAX = 0.2;
/** The mean number of elements read per operation once the sets are large. */
const READ_PER_OP = 100;
const REPEAT_RATIO = 0.05;
/** Repeated adds pick among this many of the latest elements. */
const REPEATED_MAX = 20;
/** The final read of each set is retried once a second until it succeeds. */
const READ_GAP_NS = 1e9;
const READS_MAX = 30;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

/** Elements are assigned to sets round-robin, so a repeated element goes to the same set. */
class SetOperations implements Generator {
  readonly #keyCount: number;
  readonly #repeats: boolean;
  readonly #next: number;

  constructor(keyCount: number, repeats: boolean, next = 0) {
    this.#keyCount = keyCount;
    this.#repeats = repeats;
    this.#next = next;
  }

  op(context: Context): Asked {
    const { random } = context;
    const size = this.#next / this.#keyCount;
    if (random.unit() * Math.max(READ_PER_OP / READ_RATIO_MAX, size) < READ_PER_OP) {
      return nextOpThen(readOf(random.int(this.#keyCount)), context, this);
    }
    const isRepeated = this.#repeats && this.#next > 0 && random.chance(REPEAT_RATIO);
    const back = isRepeated ? 1 + random.int(Math.min(this.#next, REPEATED_MAX)) : 0;
    const element = this.#next - back;
    const add = { f: 'add', key: element % this.#keyCount, value: element };
    const rest = isRepeated ? this : new SetOperations(this.#keyCount, this.#repeats, element + 1);
    return nextOpThen(add, context, rest);
  }

  update(): Generator {
    return this;
  }
}

function readOf(key: number): Invocation {
  return { f: 'read', key, value: null };
}

function finalGenerator(options: WorkloadOptions): GeneratorLike {
  const reads = Array.from({ length: keyCountOf(options) }, (_, key) =>
    retried(readOf(key), { gapNs: READ_GAP_NS, attemptsMax: READS_MAX }),
  );
  // Consecutive threads use different nodes. Each node is read, because one replica may lack an element.
  return onThreads((thread) => thread >= 0 && thread < options.nodeCount, eachThread(reads));
}

const setWorkload: Workload = {
  name: 'set',
  summary: 'elements added to a set are never lost, and every later read returns them',
  operations: [
    {
      f: 'add',
      access: 'write',
      takes: 'an integer element',
      gives: 'the same',
      doc:
        'Adds the element to the set of the key. Adding an existing element succeeds and changes ' +
        'nothing.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'a list of all elements, in any order',
      doc: 'Returns every element of the set once. Stale reads are not allowed.',
    },
  ],
  generator: (options) => new SetOperations(keyCountOf(options), options.repeats !== false),
  finalGenerator,
  hasRepeatableFinalReads: true,
  simplifiers: [firstKeys, renumbered(valuesOf('add'))],
  checkers: (options) => [set(), setFull({ linearizable: true }), ...standardCheckers(options)],
};

export default setWorkload;

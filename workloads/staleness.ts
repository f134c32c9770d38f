/**
 * Registers whose reads may be behind, by no more than each of them allows. Few keys are written all the
 * time, by all clients, so that whoever has not heard from the others for a while holds something old; most
 * operations are reads, as only they show it. A store that cannot keep to the bound must refuse.
 */
import { staleness as stalenessChecker } from '../checkers/staleness/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  eachThread,
  firstKeys,
  type Generator,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 5;
const READ_RATIO = 0.7;
/** A few times what a healthy system needs, and less than most faults last. */
const BOUND_MS = 1000;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function readOf(key: number) {
  return { f: 'read', key, value: BOUND_MS };
}

/** Reads, and writes of 1, 2, 3, … */
class Operations implements Generator {
  readonly #keyCount: number;
  readonly #next: number;

  constructor(keyCount: number, next = 1) {
    this.#keyCount = keyCount;
    this.#next = next;
  }

  op(context: Context): Asked {
    const { random } = context;
    const key = random.int(this.#keyCount);
    if (random.chance(READ_RATIO)) return askedThen(readOf(key), context, this);
    const write = { f: 'write', key, value: this.#next };
    return askedThen(write, context, new Operations(this.#keyCount, this.#next + 1));
  }

  update(): Generator {
    return this;
  }
}

const staleness: Workload = {
  name: 'staleness',
  summary: 'reads may be behind, but by no more than they allow',
  operations: [
    {
      f: 'read',
      takes: 'how far behind the answer may be, in milliseconds',
      gives: 'the value, or null where nothing was written yet',
      doc: 'Gives a value that was the latest one at some moment within that time before the read, or refuses.',
    },
    {
      f: 'write',
      takes: 'a whole number',
      gives: 'the same',
      doc: 'Replaces the value of the key. Each number is written once.',
    },
  ],
  generator: (options) => new Operations(keyCountOf(options)),
  finalGenerator: (options) =>
    eachThread(Array.from({ length: keyCountOf(options) }, (_, key) => readOf(key))),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [stalenessChecker({ boundMs: BOUND_MS }), ...usualCheckers(options)],
};

export default staleness;

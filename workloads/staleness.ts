/**
 * Bounded staleness: each read states how stale its result may be. All clients write a few keys
 * continuously, so a replica that is out of contact soon holds old values. Most operations are reads,
 * because only reads reveal that. A store that cannot meet the bound must reject the read.
 */
import { staleness as stalenessChecker } from '../checkers/staleness/index.ts';
import {
  type Asked,
  type Context,
  eachThread,
  firstKeys,
  type Generator,
  nextOpThen,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 5;
const READ_RATIO = 0.7;
/** Several times the lag of a healthy system, and shorter than most faults. */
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
    if (random.chance(READ_RATIO)) return nextOpThen(readOf(key), context, this);
    const write = { f: 'write', key, value: this.#next };
    return nextOpThen(write, context, new Operations(this.#keyCount, this.#next + 1));
  }

  update(): Generator {
    return this;
  }
}

const staleness: Workload = {
  name: 'staleness',
  summary: 'reads may be stale, but only within the bound that they state',
  operations: [
    {
      f: 'read',
      access: 'read',
      takes: 'the maximum staleness in milliseconds',
      gives: 'the value, or null if the key was never written',
      doc: 'Returns a value that was current at some point within that time before the read, or fails.',
    },
    {
      f: 'write',
      access: 'write',
      takes: 'an integer',
      gives: 'the same',
      doc: 'Replaces the value of the key. Each value is written only once.',
    },
  ],
  generator: (options) => new Operations(keyCountOf(options)),
  finalGenerator: (options) =>
    eachThread(Array.from({ length: keyCountOf(options) }, (_, key) => readOf(key))),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [stalenessChecker({ boundMs: BOUND_MS }), ...standardCheckers(options)],
};

export default staleness;

/**
 * Multi-value registers, as in Dynamo: concurrent writes are kept as siblings, and a write replaces exactly
 * the values that its process has read. Half of the operations are reads, because only a process that has
 * read can replace anything. One update in five is a removal.
 *
 * A small window of keys is active, so that clients conflict, and it moves: a key that is idle for a while
 * reveals resurrected values and prematurely collected tombstones. At the end every node is read repeatedly
 * until the replicas have had time to converge.
 */
import { siblings as siblingsChecker } from '../checkers/siblings/index.ts';
import {
  type Asked,
  type Context,
  firstKeys,
  type Generator,
  type GeneratorLike,
  nextOp,
  type PlannedOp,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { convergenceS, finalRounds, finalRoundsS } from './shared/final-rounds.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 24;
/** The number of active keys, and of operations before the window moves on by one key. */
const KEYS_IN_USE = 5;
const OPS_PER_TURN = 60;
const READ_RATIO = 0.5;
const REMOVE_RATIO = 0.2;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

/** No operation refers to the result of another, so shrinking can remove any of them. */
class Operations implements Generator {
  readonly #keyCount: number;
  readonly #ops: number;

  constructor(keyCount: number, ops = 0) {
    this.#keyCount = keyCount;
    this.#ops = ops;
  }

  op(context: Context): Asked {
    const { random } = context;
    const ops = this.#ops;
    const inUse = Math.min(KEYS_IN_USE, this.#keyCount);
    const key = (Math.floor(ops / OPS_PER_TURN) + random.int(inUse)) % this.#keyCount;
    const step = nextOp({ f: 'read', key, value: null }, context);
    if (!Array.isArray(step)) return step;
    const [read] = step as [PlannedOp, GeneratorLike];
    const next = new Operations(this.#keyCount, ops + 1);
    if (random.chance(READ_RATIO)) return [read, next];
    if (random.chance(REMOVE_RATIO)) return [{ ...read, f: 'remove', value: {} }, next];
    return [{ ...read, f: 'write', value: { value: ops } }, next];
  }

  update(): Generator {
    return this;
  }
}

const siblings: Workload = {
  name: 'siblings',
  summary: 'concurrent writes become siblings, no acknowledged write is lost, and replicas converge',
  operations: [
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'the values in any order, or [] if there are none',
      doc: 'Returns all values that have not been replaced, according to the responding replica.',
    },
    {
      f: 'write',
      access: 'write',
      takes: '{value}: an integer',
      gives: 'the same',
      doc:
        'Writes the value, replacing those that the process last read from the key. Other values remain ' +
        'as siblings. Each value is written only once.',
    },
    {
      f: 'remove',
      access: 'write',
      takes: '{}',
      gives: 'the same',
      doc: 'Removes the values that the process last read from the key. Other values remain.',
    },
  ],
  generator: (options) => new Operations(keyCountOf(options)),
  finalGenerator: (options) => finalRounds([...Array(keyCountOf(options)).keys()], options),
  finalReadsAwaitData: true,
  finalReadsS: finalRoundsS,
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [
    siblingsChecker({ convergenceMs: 1000 * convergenceS(options) }),
    ...standardCheckers(options),
  ],
};

export default siblings;

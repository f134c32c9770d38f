/**
 * Sequence CRDTs: all clients edit the same lists concurrently, mostly near the front, so that inserts
 * conflict. Each number is inserted once. Some are removed again to keep the lists short and the reads
 * cheap.
 */
import { crdt } from '../checkers/crdt/index.ts';
import { listOrder } from '../checkers/list-order/index.ts';
import {
  type Asked,
  type Context,
  firstKeys,
  type Generator,
  type GeneratorEvent,
  nextOpThen,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { convergenceS, finalRounds, finalRoundsS } from './shared/final-rounds.ts';
import { POSITIONS } from './shared/sequence-positions.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 2;
const READ_RATIO = 0.4;
/** Above this length, removes outnumber adds. */
const SHORT = 30;

function keysOf({ keyCount }: WorkloadOptions): number[] {
  return Array.from({ length: keyCount > 0 ? keyCount : KEYS }, (_, key) => key);
}

class Operations implements Generator {
  readonly #keyCount: number;
  readonly #fresh: number;
  /** By key: the result of the latest read. */
  readonly #observed: ReadonlyMap<number, readonly unknown[]>;

  constructor(keyCount: number, fresh = 1, observed: ReadonlyMap<number, readonly unknown[]> = new Map()) {
    this.#keyCount = keyCount;
    this.#fresh = fresh;
    this.#observed = observed;
  }

  op(context: Context): Asked {
    const { random } = context;
    const key = random.int(this.#keyCount);
    if (random.chance(READ_RATIO)) return nextOpThen({ f: 'read', key, value: null }, context, this);
    const observed = this.#observed.get(key) ?? [];
    if (observed.length > 0 && random.chance(observed.length / (2 * SHORT)))
      return nextOpThen({ f: 'remove', key, value: random.pick(observed) }, context, this);
    const next = new Operations(this.#keyCount, this.#fresh + 1, this.#observed);
    return nextOpThen({ f: 'add', key, value: this.#fresh }, context, next);
  }

  update(_context: Context, { op }: GeneratorEvent): Generator {
    if (op.type !== 'ok' || op.f !== 'read') return this;
    const { value } = (op.value ?? {}) as { value?: unknown };
    if (!Array.isArray(value)) return this;
    return new Operations(this.#keyCount, this.#fresh, new Map(this.#observed).set(op.key as number, value));
  }
}

const UPDATE_RESULT = '{replica}: the name of the replica that applied it';

const sequence: Workload = {
  name: 'sequence',
  summary: 'concurrently edited lists lose no element, and their replicas converge on one order',
  operations: [
    {
      f: 'add',
      access: 'write',
      takes: 'a unique integer',
      gives: UPDATE_RESULT,
      doc:
        `Inserts the number into the responding replica's list at the index (number mod ${POSITIONS}), ` +
        'or appends it to a shorter list.',
    },
    {
      f: 'remove',
      access: 'write',
      takes: 'the number',
      gives: UPDATE_RESULT,
      doc: 'Removes the number from the list, if the replica has it.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: '{value, replica}, and `seen` as in `crdt`; the value is the list',
      doc: 'Returns the state of the responding replica, which may be stale.',
    },
  ],
  generator: (options) => new Operations(keysOf(options).length),
  finalGenerator: (options) => finalRounds(keysOf(options), options),
  finalReadsAwaitData: true,
  finalReadsS: finalRoundsS,
  simplifiers: [firstKeys, renumbered(valuesOf('add', 'remove'))],
  checkers: (options) => [
    crdt({ type: 'or-set', convergenceMs: 1000 * convergenceS(options) }),
    listOrder(),
    ...standardCheckers(options),
  ],
};

export default sequence;

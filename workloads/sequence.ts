/**
 * Lists that all write in at the same time, mostly near the beginning, so that inserts meet. Each number is
 * inserted once; some are removed again, so that the list stays short and reads cheap.
 */
import { crdt } from '../checkers/crdt/index.ts';
import { listOrder } from '../checkers/list-order/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  firstKeys,
  type Generator,
  type GeneratorEvent,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { convergenceS, finalRounds } from './shared/final-rounds.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 2;
const READ_RATIO = 0.4;
/** Elements from which on more is removed than added. */
const SHORT = 30;
const PLACES = 8;

/** So many others stand before the element when it is inserted, or all where the list is shorter. */
export function placeOfInserted(element: number): number {
  return element % PLACES;
}

function keysOf({ keyCount }: WorkloadOptions): number[] {
  return Array.from({ length: keyCount > 0 ? keyCount : KEYS }, (_, key) => key);
}

class Operations implements Generator {
  readonly #keyCount: number;
  readonly #fresh: number;
  /** By key: what the last read showed. */
  readonly #shown: ReadonlyMap<number, readonly unknown[]>;

  constructor(keyCount: number, fresh = 1, shown: ReadonlyMap<number, readonly unknown[]> = new Map()) {
    this.#keyCount = keyCount;
    this.#fresh = fresh;
    this.#shown = shown;
  }

  op(context: Context): Asked {
    const { random } = context;
    const key = random.int(this.#keyCount);
    if (random.chance(READ_RATIO)) return askedThen({ f: 'read', key, value: null }, context, this);
    const shown = this.#shown.get(key) ?? [];
    if (shown.length > 0 && random.chance(shown.length / (2 * SHORT)))
      return askedThen({ f: 'remove', key, value: random.pick(shown) }, context, this);
    const next = new Operations(this.#keyCount, this.#fresh + 1, this.#shown);
    return askedThen({ f: 'add', key, value: this.#fresh }, context, next);
  }

  update(_context: Context, { op }: GeneratorEvent): Generator {
    if (op.type !== 'ok' || op.f !== 'read') return this;
    const { value } = (op.value ?? {}) as { value?: unknown };
    if (!Array.isArray(value)) return this;
    return new Operations(this.#keyCount, this.#fresh, new Map(this.#shown).set(op.key as number, value));
  }
}

const GAVE = '{replica}, the name of the replica that did it';

const sequence: Workload = {
  name: 'sequence',
  summary: 'replicas of lists that many write in lose nothing, and agree on one order',
  operations: [
    {
      f: 'add',
      takes: 'a whole number, each once',
      gives: GAVE,
      doc:
        `Inserts the number behind as many others as it has rest when it is divided by ${PLACES}, or at the end ` +
        'of a shorter list, as the replica that answers has it.',
    },
    {
      f: 'remove',
      takes: 'the number',
      gives: GAVE,
      doc: 'Removes it from the list, if the replica has it.',
    },
    {
      f: 'read',
      takes: 'null',
      gives: '{value, replica}, and `seen` as in `crdt`; the value is the list',
      doc: 'Gives what the replica that answers has, which may be behind what others have.',
    },
  ],
  generator: (options) => new Operations(keysOf(options).length),
  finalGenerator: (options) => finalRounds(keysOf(options), options),
  simplifiers: [firstKeys, renumbered(valuesOf('add', 'remove'))],
  checkers: (options) => [
    crdt({ type: 'or-set', convergenceMs: 1000 * convergenceS(options) }),
    listOrder(),
    ...usualCheckers(options),
  ],
};

export default sequence;

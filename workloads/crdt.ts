/**
 * CRDTs: counters, sets and registers that every replica serves from its local state. The key names the
 * type. Updates go to all replicas and to few keys, so that they are concurrent:
 *
 * - Most elements added to a set are new, so that their outcome can be tracked. In an OR-set, recent
 *   elements are re-added and removed concurrently, and elements that a read returned are removed later to
 *   keep the set small. Reads of a G-set become rarer as it grows, because their cost is proportional to its
 *   size.
 * - Every value written to a register is new, so a read identifies its write.
 * - A counter gets large random amounts, and is replaced after a few indeterminate updates, so that its final
 *   value identifies the updates that it includes.
 */
import { CRDT_TYPES, crdt } from '../checkers/crdt/index.ts';
import { crdtTypeOf } from '../checkers/crdt/types.ts';
import {
  type Asked,
  type Context,
  type Generator,
  type GeneratorEvent,
  type History,
  type Invocation,
  type Key,
  nextOpThen,
  type Random,
  renumbered,
  smallerAmounts,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { ActiveKeys, AMOUNT_MAX } from './shared/crdt-keys.ts';
import { convergenceS, finalRounds, finalRoundsS } from './shared/final-rounds.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 12;
const READ_RATIO = 0.5;
/** The mean number of elements read per operation on a large set. */
const READ_PER_OP = 50;
const SMALL_AMOUNTS = [1, 2, 3, 5] as const;
const REMOVE_RATIO = 0.5;
/** The fraction of adds to an OR-set that re-add a recent element. */
const READD_RATIO = 0.3;
const RECENT_MAX = 10;

function keysOf({ keyCount }: WorkloadOptions): Key[] {
  const types = CRDT_TYPES.length;
  return Array.from({ length: keyCount > 0 ? keyCount : KEYS }, (_, i) => {
    return `${CRDT_TYPES[i % types]}-${Math.floor(i / types)}`;
  });
}

/** The initial keys, and the counters that have replaced some of them. */
function usedKeys(options: WorkloadOptions, history?: History): Key[] {
  const keys = new Set(keysOf(options));
  for (let i = 0; history !== undefined && i < history.length; i++) {
    const key = history.keyAt(i);
    if (key !== undefined && history.isClient(i)) keys.add(key);
  }
  return [...keys];
}

/** The generator's knowledge of a set. */
interface SetState {
  /** An upper bound on its size, according to its adds and reads. */
  readonly size: number;
  readonly recent: readonly number[];
  /** The result of the latest read of an OR-set. */
  readonly observed: readonly unknown[];
}

const EMPTY: SetState = { size: 0, recent: [], observed: [] };

interface State {
  readonly smallCounters: boolean;
  /** The next value that was never added or written. */
  readonly fresh: number;
  readonly sets: ReadonlyMap<Key, SetState>;
}

/** An update, and the state of the set after it. */
interface Updated {
  readonly invocation: Invocation;
  readonly set?: SetState;
}

class Operations implements Generator {
  readonly #active: ActiveKeys;
  readonly #state: State;

  constructor(active: ActiveKeys, state: State) {
    this.#active = active;
    this.#state = state;
  }

  op(context: Context): Asked {
    const { random } = context;
    const key = random.pick(this.#active.keys);
    const set = this.#state.sets.get(key) ?? EMPTY;
    const isRead = random.unit() * Math.max(READ_PER_OP, READ_RATIO * set.size) < READ_RATIO * READ_PER_OP;
    if (isRead) return nextOpThen({ f: 'read', key, value: null }, context, this);
    const { invocation, set: after } = this.#updated(key, set, random);
    const fresh = this.#state.fresh + (invocation.value === this.#state.fresh ? 1 : 0);
    const next = this.#with({ fresh, ...(after && { sets: new Map(this.#state.sets).set(key, after) }) });
    return nextOpThen({ ...invocation, key }, context, next);
  }

  #updated(key: Key, set: SetState, random: Random): Updated {
    const { fresh, smallCounters } = this.#state;
    const amount = (): number => (smallCounters ? random.pick(SMALL_AMOUNTS) : 1 + random.int(AMOUNT_MAX));
    switch (crdtTypeOf(key)) {
      case 'g-counter':
        return { invocation: { f: 'increment', value: amount() } };
      case 'pn-counter':
        return {
          invocation: {
            f: random.pick(['increment', 'decrement'] as const),
            value: amount(),
          },
        };
      case 'g-set':
        return { invocation: { f: 'add', value: fresh }, set: { ...set, size: set.size + 1 } };
      case 'or-set':
        return changedSet(set, fresh, random);
      default:
        return { invocation: { f: 'write', value: fresh } };
    }
  }

  update(_context: Context, { op }: GeneratorEvent): Generator {
    if (op.type !== 'invoke' && (op.f === 'increment' || op.f === 'decrement'))
      return this.#state.smallCounters ? this : new Operations(this.#active.after(op), this.#state);
    if (op.type !== 'ok' || op.f !== 'read' || op.key === undefined) return this;
    if (crdtTypeOf(op.key) !== 'or-set') return this;
    const { value: observed } = (op.value ?? {}) as { value?: unknown };
    if (!Array.isArray(observed)) return this;
    const set = { ...(this.#state.sets.get(op.key) ?? EMPTY), size: observed.length, observed };
    return this.#with({ sets: new Map(this.#state.sets).set(op.key, set) });
  }

  #with(change: Partial<State>): Operations {
    return new Operations(this.#active, { ...this.#state, ...change });
  }
}

function changedSet(set: SetState, fresh: number, random: Random): Updated {
  const { recent, observed, size } = set;
  if (recent.length > 0 && random.chance(REMOVE_RATIO)) {
    const isObserved = observed.length > 0 && random.chance(0.5);
    return { invocation: { f: 'remove', value: random.pick<unknown>(isObserved ? observed : recent) } };
  }
  if (recent.length > 0 && random.chance(READD_RATIO)) {
    return { invocation: { f: 'add', value: random.pick(recent) } };
  }
  const latest = [...recent, fresh].slice(-RECENT_MAX);
  return { invocation: { f: 'add', value: fresh }, set: { size: size + 1, recent: latest, observed } };
}

const UPDATE_RESULT = '{replica}: the name of the replica that applied it';

const crdtWorkload: Workload = {
  name: 'crdt',
  summary: 'CRDT counters, sets and registers are served locally, lose no update and converge',
  operations: [
    {
      f: 'increment',
      access: 'write',
      takes: 'a positive integer; the key starts with g-counter- or pn-counter-',
      gives: UPDATE_RESULT,
      doc:
        'Adds to the counter, which starts at 0. Like every update, it takes effect at the responding ' +
        'replica, and is acknowledged once it is durable there. Amounts are at most 100,000. A new ' +
        'key replaces a counter that has had ten indeterminate updates. With `--small-counters`, ' +
        'amounts are at most 5 and no key is replaced.',
    },
    {
      f: 'decrement',
      access: 'write',
      takes: 'a positive integer; the key starts with pn-counter-',
      gives: UPDATE_RESULT,
      doc: 'Subtracts from the counter, which may become negative.',
    },
    {
      f: 'add',
      access: 'write',
      takes: 'an integer element; the key starts with g-set- or or-set-',
      gives: UPDATE_RESULT,
      doc: 'Adds the element, which may already be present.',
    },
    {
      f: 'remove',
      access: 'write',
      takes: 'an integer element; the key starts with or-set-',
      gives: UPDATE_RESULT,
      doc:
        'Removes the adds of the element that the replica has observed; a concurrent add wins. Removing ' +
        'an absent element succeeds.',
    },
    {
      f: 'write',
      access: 'write',
      takes: 'an integer; the key starts with lww-register- or mv-register-',
      gives: UPDATE_RESULT,
      doc:
        'Replaces the value that the replica has. In a last-writer-wins register, all replicas pick the ' +
        'same one of two concurrent writes, regardless of clocks. A multi-value register keeps ' +
        'concurrent values as siblings. Each value is written only once.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives:
        '{value, replica}, plus `seen` (a version vector) if the replica can report one; the value is ' +
        'the number, the elements in any order, the value or null, or the list of values',
      doc: 'Returns the state of the responding replica, which may be stale. Every key always exists.',
    },
  ],
  generator: (options) =>
    new Operations(new ActiveKeys(keysOf(options)), {
      smallCounters: options.smallCounters === true,
      fresh: 1,
      sets: new Map(),
    }),
  finalGenerator: (options, history) => finalRounds(usedKeys(options, history), options),
  finalReadsAwaitData: true,
  finalReadsS: finalRoundsS,
  simplifiers: [
    renumbered(valuesOf('add', 'remove', 'write')),
    smallerAmounts(valuesOf('increment', 'decrement')),
  ],
  checkers: (options) => [
    crdt({ type: crdtTypeOf, convergenceMs: 1000 * convergenceS(options) }),
    ...standardCheckers(options),
  ],
};

export default crdtWorkload;

/**
 * The load of the workload `resources`. Races need several requests for the same record, so only a few
 * records are in use at a time, and requests that can conflict are sent one right after the other.
 *
 * That does not suffice in a burst. A server with 4 workers and 64 waiting requests seldom runs two given
 * requests at the same moment, and most clients create records while they wait for an id. The second half of
 * a burst therefore consists of *duels*: the load waits until the server is nearly idle, and then sends two
 * conflicting writes for a record that nothing else touches. The final read of the record shows the outcome.
 *
 * Two updates run the same code, so they reach their critical sections together if they start together. An
 * update and a delete do not: an update may load its record after 5 ms, when a simultaneous delete has
 * already locked it. Most such duels therefore send the second write at a random moment during the first.
 */
import {
  type Asked,
  type Context,
  type CreateValue,
  type Generator,
  type GeneratorEvent,
  type Invocation,
  type Key,
  nextOpThen,
  type Op,
  type Random,
  type ReadValue,
  type ResourceShape,
  type WrittenFields,
} from '../../src/index.ts';
import { WriteDurations } from './write-durations.ts';

const TURNS_PER_RECORD = 10;
/** The share of turns that create a record while too few are in use, and otherwise. */
const CREATE_RATIOS = { refilling: 0.3, full: 0.03 } as const;
/** The share of creates that are sent twice with one idempotency key, or that contest a unique value. */
const PAIRED_CREATE_RATIO = 0.2;
const LATE_RETRY_RATIO = 0.04;
const RETRIABLE_MAX = 10;
const READ_RATIO = 0.55;
const CONDITIONAL_RATIO = 0.35;
const DELETED_RATIO = 0.5;
/** A record is deleted when it has this many turns left, so that later turns can see it return. */
const TURNS_AFTER_DELETE = 3;
/** Some records are deleted at once, because a server most likely reuses the id of its newest record. */
const EARLY_DELETE_RATIO = 0.3;
const LIST_RATIO_MAX = 0.05;
/** Lists become rarer as they grow, so that a turn reads at most about this many records on average. */
const LISTED_PER_TURN = 2;
/** A duel begins when at most this many operations are in flight, so that one slow request stalls nothing. */
const IN_FLIGHT_BEFORE_DUEL_MAX = 1;
/** The share of duels between an update and a delete in which the second write is delayed. */
const DELAYED_DUEL_RATIO = 0.75;

interface ActiveRecord {
  readonly key: Key;
  readonly shape: ResourceShape;
  readonly turnsLeft: number;
  readonly willBeDeleted: boolean;
  /** A read has returned the record, so the client knows a version of it. */
  readonly wasRead: boolean;
}

interface State {
  readonly shapes: readonly ResourceShape[];
  readonly activeMax: number;
  readonly nextKey: number;
  readonly nextMark: number;
  /** The remaining operations of the current turn. */
  readonly queue: readonly Invocation[];
  readonly active: readonly ActiveRecord[];
  /** The keys of the creates in flight whose records may become active. */
  readonly awaited: readonly Key[];
  /** Recent creates with an idempotency key. Their records never change, since a retry could undo that. */
  readonly retriable: readonly Invocation[];
  /** The number of operations until the duels begin. Infinity unless the run is a burst. */
  readonly opsUntilDuels: number;
  /** In a burst: the surplus records that have had no duel yet. */
  readonly untouched: readonly Pick<ActiveRecord, 'key' | 'shape' | 'wasRead'>[];
  /** Measured only during the duels, when the server is nearly idle. */
  readonly durations: WriteDurations;
  /** The time from the first write of the current duel to its second. */
  readonly duelDelayNs: number;
}

type Turn = Partial<State> & Pick<State, 'queue'>;

class RecordLoad implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { queue: rest, durations, duelDelayNs } = this.#state;
    const dueNs = durations.lastStartNs + duelDelayNs;
    if (rest.length > 0 && duelDelayNs > 0 && context.timeNs < dueNs) return dueNs;
    const turn = this.#turn(context);
    if (turn === undefined) return 'pending';
    const [op, ...queue] = turn.queue;
    const opsUntilDuels = this.#state.opsUntilDuels - 1;
    return nextOpThen(op!, context, this.#with({ ...turn, queue, opsUntilDuels }));
  }

  #turn({ random, threadCount, freeCount }: Context): Turn | undefined {
    const state = this.#state;
    if (state.queue.length > 0) return state;
    if (state.opsUntilDuels > 0) return nextTurn(state, random);
    if (threadCount - freeCount > IN_FLIGHT_BEFORE_DUEL_MAX) return undefined;
    const duel = nextDuel(state, random);
    const isMixed = new Set(duel.queue.map(({ f }) => f)).size > 1;
    const isDelayed = isMixed && random.chance(DELAYED_DUEL_RATIO);
    return { ...duel, duelDelayNs: isDelayed ? random.int(state.durations.medianNs() + 1) : 0 };
  }

  update({ random, timeNs }: Context, { op }: GeneratorEvent): Generator {
    if (this.#state.opsUntilDuels < 0 && (op.f === 'update' || op.f === 'delete'))
      return this.#with({ durations: this.#state.durations.after(op, timeNs) });
    if (op.type === 'invoke') return this;
    if (op.f === 'create') return this.#afterCreate(op, random);
    if (op.f !== 'read' || op.type !== 'ok' || !(op.value as ReadValue).fields) return this;
    const active = this.#state.active.map((each) =>
      each.key === op.key ? { ...each, wasRead: true } : each,
    );
    return this.#with({ active });
  }

  #afterCreate({ type, key, value, error }: Op, random: Random): Generator {
    const { shapes, active, activeMax, retriable, opsUntilDuels, untouched } = this.#state;
    // The creates that an outage refuses must not displace those that the system may have forgotten.
    if (error === 'connection-refused' && retriable.at(-1)?.key === key)
      return this.#with({ retriable: retriable.slice(0, -1) });
    if (!this.#state.awaited.includes(key!)) return this;
    const awaited = this.#state.awaited.filter((each) => each !== key);
    if (type !== 'ok') return this.#with({ awaited });
    const shape = shapes.find(({ name }) => name === (value as CreateValue).resource)!;
    const isSurplus = active.length >= activeMax || opsUntilDuels <= 0;
    // Outside a burst, a surplus record stays untouched, so no update can hide its loss.
    if (isSurplus && opsUntilDuels === Infinity) return this.#with({ awaited });
    if (isSurplus)
      return this.#with({ awaited, untouched: [...untouched, { key: key!, shape, wasRead: false }] });
    const willBeDeleted = shape.hasDelete && random.chance(DELETED_RATIO);
    const turnsLeft =
      willBeDeleted && random.chance(EARLY_DELETE_RATIO) ? TURNS_AFTER_DELETE : TURNS_PER_RECORD;
    const record = { key: key!, shape, turnsLeft, willBeDeleted, wasRead: false };
    return this.#with({ awaited, active: [...active, record] });
  }

  #with(changes: Partial<State>): RecordLoad {
    return new RecordLoad({ ...this.#state, ...changes });
  }
}

export function recordLoad(
  shapes: readonly ResourceShape[],
  activeMax: number,
  opsUntilDuels: number,
): Generator {
  return new RecordLoad({
    shapes,
    activeMax,
    nextKey: 0,
    nextMark: 1,
    queue: [],
    active: [],
    awaited: [],
    retriable: [],
    opsUntilDuels,
    untouched: [],
    durations: new WriteDurations(),
    duelDelayNs: 0,
  });
}

function nextTurn(state: State, random: Random): Turn {
  const { shapes, active, activeMax, retriable, nextKey, nextMark } = state;
  const shape = random.pick(shapes);
  const listRatio = Math.min(LIST_RATIO_MAX, (LISTED_PER_TURN * shapes.length) / nextKey);
  if (shape.hasList && nextMark > 1 && random.chance(listRatio)) return { queue: [listing(shape)] };
  if (retriable.length > 0 && random.chance(LATE_RETRY_RATIO)) return { queue: [random.pick(retriable)] };
  const createRatio = active.length < activeMax ? CREATE_RATIOS.refilling : CREATE_RATIOS.full;
  // The first records cover every resource, even in a short run.
  if (nextKey < shapes.length) return plainCreate(state, shapes[nextKey]!);
  if (active.length === 0 || random.chance(createRatio)) return creatingTurn(state, shape, random);
  const record = random.pick(active);
  const queue = recordOperations(record, nextMark, random);
  const used = { ...record, turnsLeft: record.turnsLeft - 1 };
  return {
    queue,
    nextMark: nextMark + queue.filter(({ f }) => f === 'update').length,
    active: active.map((each) => (each === record ? used : each)).filter(({ turnsLeft }) => turnsLeft > 0),
  };
}

function nextDuel(state: State, random: Random): Turn {
  const { shapes, nextKey, nextMark } = state;
  const [record, ...untouched] = state.untouched;
  // A few records in reserve give a read the time to return before the duel on its record.
  if (record === undefined || untouched.length <= IN_FLIGHT_BEFORE_DUEL_MAX)
    return creatingTurn(state, shapes[nextKey % shapes.length]!, random);
  const { key, shape, wasRead } = record;
  // A conditional update needs a version of the record.
  if (shape.hasConditionalUpdate && shape.hasRead && !wasRead && random.chance(CONDITIONAL_RATIO))
    return {
      queue: [{ f: 'read', key, value: { resource: shape.name } }],
      untouched: untouched.toSpliced(IN_FLIGHT_BEFORE_DUEL_MAX + 1, 0, { ...record, wasRead: true }),
    };
  const willBeDeleted = shape.hasDelete && !wasRead && random.chance(DELETED_RATIO);
  const lastTurn = { ...record, turnsLeft: TURNS_AFTER_DELETE, willBeDeleted };
  const queue = recordOperations(lastTurn, nextMark, random, { read: 0, conditional: 1 });
  return { queue, untouched, nextMark: nextMark + queue.filter(({ f }) => f === 'update').length };
}

function plainCreate({ nextKey, nextMark, awaited }: State, shape: ResourceShape): Turn {
  const value = { resource: shape.name, fields: marked(shape.fields, nextMark) };
  return {
    queue: [{ f: 'create', key: nextKey, value }],
    nextKey: nextKey + 1,
    nextMark: nextMark + 1,
    awaited: [...awaited, nextKey],
  };
}

function creatingTurn(state: State, shape: ResourceShape, random: Random): Turn {
  const { nextKey, nextMark, awaited } = state;
  if (shape.uniqueFields.length > 0 && random.chance(PAIRED_CREATE_RATIO)) {
    const contested = random.pick(shape.uniqueFields);
    const queue = [0, 1].map((i) => {
      const fields = { ...marked(shape.fields, nextMark + 1 + i), [contested]: nextMark };
      return { f: 'create', key: nextKey + i, value: { resource: shape.name, fields, contested } };
    });
    return { queue, nextKey: nextKey + 2, nextMark: nextMark + 3 };
  }
  const turn = plainCreate(state, shape);
  if (!shape.hasIdempotencyKey || !random.chance(PAIRED_CREATE_RATIO)) return turn;
  const retriable = [...state.retriable, ...turn.queue].slice(-RETRIABLE_MAX);
  return { ...turn, queue: [...turn.queue, ...turn.queue], awaited, retriable };
}

/** The operations of one turn on an active record. Its updates use the marks from `mark` on. */
function recordOperations(
  record: ActiveRecord,
  mark: number,
  random: Random,
  ratios = { read: READ_RATIO, conditional: CONDITIONAL_RATIO },
): Invocation[] {
  const { key, shape, turnsLeft, willBeDeleted, wasRead } = record;
  const resource = shape.name;
  const canUpdate = shape.updatedFields.length > 0 && !(shape.hasUpsert && willBeDeleted);
  const names = random.shuffle(shape.updatedFields);
  const update = (i: number, isConditional = false): Invocation => {
    const fields = marked(
      shape.hasPartialUpdate ? [names[i % names.length]!] : shape.updatedFields,
      mark + i,
    );
    return { f: 'update', key, value: { resource, fields, ...(isConditional && { isConditional }) } };
  };
  if (willBeDeleted && turnsLeft === TURNS_AFTER_DELETE) {
    const deletion = { f: 'delete', key, value: { resource } };
    return canUpdate ? random.shuffle([update(0), deletion]) : [deletion];
  }
  if (!canUpdate || (willBeDeleted && turnsLeft < TURNS_AFTER_DELETE) || random.chance(ratios.read))
    return [shape.hasRead ? { f: 'read', key, value: { resource } } : listing(shape)];
  const isConditional = shape.hasConditionalUpdate && wasRead && random.chance(ratios.conditional);
  return [update(0, isConditional), update(1, isConditional)];
}

function listing({ name }: ResourceShape): Invocation {
  return { f: 'list', value: { resource: name } };
}

function marked(names: readonly string[], mark: number): WrittenFields {
  return Object.fromEntries(names.map((name) => [name, mark]));
}

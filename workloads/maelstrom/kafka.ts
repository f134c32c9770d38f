/**
 * The operations of Maelstrom's `kafka` workload, as the `log` checker reads them: no transactions or groups.
 */

import {
  type Asked,
  type Context,
  eachThread,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type History,
  nextOp,
  nextOpThen,
  timeLimit,
  type WorkloadOptions,
} from '../../src/index.ts';
import type { KeyPool } from '../shared/key-pool.ts';
import { afterQuietPeriod } from './final-phase.ts';
import { keyPoolOf, pickIndex, WRITE_RATIO } from './keys.ts';

/** Maelstrom's ratio, and a higher one for a client without keys, so that short runs poll something too. */
const ASSIGN_RATIO = { again: 1 / 64, first: 1 / 4 } as const;
/** The fraction of assignments that include every key with messages that were not polled yet. */
const CATCH_UP_RATIO = 1 / 3;
const DRAIN_NS = 10e9;
/**
 * The fraction of the keys in the first round of final polls. Maelstrom polls all at once, but its published
 * runs reach only 74 to 86 % of `--rate`. Our logs are longer, and a reply with all of them can exceed the
 * line limit of its Go library where Maelstrom's does not.
 */
const FIRST_ROUND_RATIO = 0.75;
/** The wait after a final operation that brought nothing new. */
const RETRY_NS = 0.25e9;
const POLL = { f: 'poll', value: [['poll']] } as const;

/** By key: the highest offset that was acknowledged and is still to be polled. */
type Unread = ReadonlyMap<string, bigint>;

interface LoadState {
  readonly options: WorkloadOptions;
  readonly pool: KeyPool;
  readonly unread: Unread;
  /** By thread: the process that has keys assigned. */
  readonly consumers: Readonly<Record<number, number>>;
}

class LogOperations implements Generator {
  readonly #state: LoadState;

  constructor(state: LoadState) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const step = nextOp(POLL, context);
    if (!Array.isArray(step)) return step;
    const [op] = step;
    const { random } = context;
    const { options, pool, unread, consumers } = this.#state;
    const index = pickIndex(pool, options, random);
    const { key, writes } = pool.active[index]!;
    const hasKeys = consumers[op.thread] === context.processOf(op.thread);
    if (random.chance(hasKeys ? ASSIGN_RATIO.again : ASSIGN_RATIO.first)) {
      const keys = new Set([String(key), ...(random.chance(CATCH_UP_RATIO) ? unread.keys() : [])]);
      return [{ ...op, f: 'assign', value: [...keys] }, this];
    }
    if (!random.chance(WRITE_RATIO)) return [op, this];
    const value = [['send', String(key), writes + 1]];
    return [{ ...op, f: 'send', value }, this.#with({ pool: pool.afterWrite(index, random) })];
  }

  update(_: Context, { op, thread }: GeneratorEvent): Generator {
    const { unread, consumers } = this.#state;
    if (op.type !== 'ok') return this;
    if (op.f === 'send') return this.#with({ unread: addSend(new Map(unread), op.value) });
    if (op.f === 'poll') return this.#with({ unread: afterPoll(unread, op.value) });
    return op.f === 'assign'
      ? this.#with({ consumers: { ...consumers, [thread]: op.process as number } })
      : this;
  }

  #with(changes: Partial<LoadState>): LogOperations {
    return new LogOperations({ ...this.#state, ...changes });
  }
}

export function logOperations(options: WorkloadOptions): GeneratorLike {
  return new LogOperations({ options, pool: keyPoolOf(options), unread: new Map(), consumers: {} });
}

interface DrainState {
  readonly all: Unread;
  readonly unread: Unread;
  readonly isAssigned: boolean;
  readonly notBeforeNs: number;
}

/** One client reads keys from the beginning. An empty poll does not mean that it has reached the end. */
class Drain implements Generator {
  readonly #state: DrainState;

  constructor(state: DrainState) {
    this.#state = state;
  }

  static from(all: Unread, notBeforeNs: number): Drain {
    return new Drain({ all, unread: all, isAssigned: false, notBeforeNs });
  }

  op(context: Context): Asked {
    const { all, isAssigned, notBeforeNs } = this.#state;
    if (context.timeNs < notBeforeNs) return notBeforeNs;
    if (isAssigned) return nextOpThen(POLL, context, this);
    return nextOpThen({ f: 'assign', value: { keys: [...all.keys()], seek: 'beginning' } }, context, this);
  }

  update({ timeNs }: Context, { op }: GeneratorEvent): GeneratorLike {
    const state = this.#state;
    if (op.type === 'invoke') return this;
    // The next process of this thread has no keys.
    if (op.type === 'info') return Drain.from(state.all, timeNs + RETRY_NS);
    if (op.type === 'fail') return new Drain({ ...state, notBeforeNs: timeNs + RETRY_NS });
    if (op.f === 'assign') return new Drain({ ...state, isAssigned: true });
    const unread = afterPoll(state.unread, op.value);
    if (unread.size === 0) return null;
    return new Drain({
      ...state,
      unread,
      notBeforeNs: polledIn(op.value).length === 0 ? timeNs + RETRY_NS : 0,
    });
  }
}

type Entry = readonly [offset: number | { readonly $integer: string }, message: unknown];

function offsetOf([offset]: Entry): bigint {
  return BigInt(typeof offset === 'number' ? offset : offset.$integer);
}

function polledIn(value: unknown): [key: string, entries: readonly Entry[]][] {
  const [[, messages]] = value as [['poll', Readonly<Record<string, readonly Entry[]>>]];
  return Object.entries(messages);
}

function afterPoll(unread: Unread, value: unknown): Unread {
  const finished = polledIn(value).filter(
    ([key, entries]) => unread.has(key) && offsetOf(entries.at(-1)!) >= unread.get(key)!,
  );
  if (finished.length === 0) return unread;
  const rest = new Map(unread);
  for (const [key] of finished) rest.delete(key);
  return rest;
}

function addSend(unread: Map<string, bigint>, value: unknown): Unread {
  const [[, key, entry]] = value as [['send', string, Entry]];
  const offset = offsetOf(entry);
  return offset < (unread.get(key) ?? offset) ? unread : unread.set(key, offset);
}

export function drainLogs(options: WorkloadOptions, history?: History): GeneratorLike {
  const all = new Map<string, bigint>();
  for (const op of history ?? []) if (op.type === 'ok' && op.f === 'send') addSend(all, op.value);
  const keys = [...all];
  const split = Math.ceil(FIRST_ROUND_RATIO * keys.length);
  const rounds = split < keys.length ? [keys.slice(0, split), keys.slice(split)] : [keys];
  const drains = rounds.map((round) => timeLimit(DRAIN_NS, Drain.from(new Map(round), 0)));
  return afterQuietPeriod(options, eachThread(drains));
}

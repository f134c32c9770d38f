/**
 * The operations of Maelstrom's `kafka` workload, as the `log` checker reads them: no transactions or groups.
 */
import {
  type Asked,
  type Context,
  eachProcess,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type History,
  nextOp,
  nextOpThen,
  timeLimit,
  type WorkloadOptions,
} from '../../src/index.ts';
import { afterQuietPeriod } from './final-phase.ts';

const KEYS = 4;
const REASSIGN_RATIO = 0.05;
const DRAIN_NS = 10e9;
/** The wait after a final poll that brought nothing new. */
const RETRY_NS = 0.25e9;
const POLL = { f: 'poll', value: [['poll']] } as const;

/** By key: the highest offset. */
type Offsets = Readonly<Record<string, number>>;

function keysOf({ keyCount }: WorkloadOptions): string[] {
  return Array.from({ length: keyCount > 0 ? keyCount : KEYS }, (_, key) => String(key));
}

class LogOperations implements Generator {
  readonly #keys: readonly string[];
  readonly #nextValue: number;
  /** By thread: the process that has keys assigned. */
  readonly #consumers: Readonly<Record<number, number>>;

  constructor(keys: readonly string[], nextValue: number, consumers: Readonly<Record<number, number>>) {
    this.#keys = keys;
    this.#nextValue = nextValue;
    this.#consumers = consumers;
  }

  op(context: Context): Asked {
    const step = nextOp(POLL, context);
    if (!Array.isArray(step)) return step;
    const [op] = step;
    const { random } = context;
    const keys = this.#keys;
    const hasKeys = this.#consumers[op.thread] === context.processOf(op.thread);
    if (random.chance(0.5)) {
      const value = [['send', random.pick(keys), this.#nextValue]];
      return [{ ...op, f: 'send', value }, new LogOperations(keys, this.#nextValue + 1, this.#consumers)];
    }
    if (hasKeys && !random.chance(REASSIGN_RATIO)) return [op, this];
    const value = random.shuffle(keys).slice(random.int(keys.length)).sort();
    return [{ ...op, f: 'assign', value }, this];
  }

  update(_: Context, { op, thread }: GeneratorEvent): Generator {
    if (op.f !== 'assign' || op.type !== 'ok') return this;
    return new LogOperations(this.#keys, this.#nextValue, {
      ...this.#consumers,
      [thread]: op.process as number,
    });
  }
}

export function logOperations(options: WorkloadOptions): GeneratorLike {
  return new LogOperations(keysOf(options), 0, {});
}

interface DrainState {
  readonly keys: readonly string[];
  /** The keys that it has not read to their end. */
  readonly unread: Offsets;
  readonly isAssigned: boolean;
  readonly notBeforeNs: number;
}

/** One process reads all keys from the beginning. An empty poll does not mean that it has reached the end. */
class Drain implements Generator {
  readonly #state: DrainState;

  constructor(state: DrainState) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { keys, isAssigned, notBeforeNs } = this.#state;
    if (context.timeNs < notBeforeNs) return notBeforeNs;
    return nextOpThen(isAssigned ? POLL : { f: 'assign', value: { keys, seek: 'beginning' } }, context, this);
  }

  update({ timeNs }: Context, { op }: GeneratorEvent): GeneratorLike {
    const state = this.#state;
    if (op.type === 'invoke') return this;
    if (op.type === 'ok' && op.f === 'assign') return new Drain({ ...state, isAssigned: true });
    const polled = op.type === 'ok' ? highestPolled(op.value) : {};
    const unread = Object.entries(state.unread).filter(([key, offset]) => (polled[key] ?? -1) < offset);
    if (op.type === 'ok' && unread.length === 0) return null;
    const notBeforeNs = Object.keys(polled).length === 0 ? timeNs + RETRY_NS : 0;
    return new Drain({ ...state, unread: Object.fromEntries(unread), notBeforeNs });
  }
}

function highestPolled(value: unknown): Offsets {
  const [[, messages]] = value as [
    ['poll', Readonly<Record<string, readonly (readonly [number, unknown])[]>>],
  ];
  return Object.fromEntries(Object.entries(messages).map(([key, entries]) => [key, entries.at(-1)![0]]));
}

function highestAcknowledged(history: History): Offsets {
  const offsets: Record<string, number> = {};
  for (let i = 0; i < history.length; i++) {
    if (history.typeAt(i) !== 'ok' || history.fAt(i) !== 'send') continue;
    const [[, key, [offset]]] = history.valueAt(i) as [['send', string, [number, unknown]]];
    offsets[key] = Math.max(offsets[key] ?? 0, offset);
  }
  return offsets;
}

export function drainLogs(options: WorkloadOptions, history?: History): GeneratorLike {
  const unread = history === undefined ? {} : highestAcknowledged(history);
  const drain = new Drain({ keys: keysOf(options), unread, isAssigned: false, notBeforeNs: 0 });
  return afterQuietPeriod(options, timeLimit(DRAIN_NS, eachProcess(drain)));
}

/**
 * Causally consistent registers: a client that observes a write also observes the writes that precede it.
 * There are few keys, so that most writes depend on writes to other keys, and all keys are used throughout,
 * so that a stale or reordered value contradicts a newer one that was observed earlier. Every value is
 * written once, so a read identifies its write.
 *
 * A session is a process. After an indeterminate operation the client continues as a new process, which
 * need not observe the effects of the old one.
 */
import { causal as causalChecker } from '../checkers/causal/index.ts';
import { sessions } from '../checkers/sessions/index.ts';
import {
  type Asked,
  type Context,
  firstKeys,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Key,
  nextOp,
  nextOpThen,
  type PlannedOp,
  renumbered,
  type ThreadId,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { finalReads } from './shared/final-reads.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 5;
/**
 * With more writes, most versions are overwritten before any read observes them, and so prove nothing.
 * Against simulated stores that lose, reorder or mix up updates, 80% reads found the bug a third more often
 * than 60%.
 */
const READ_RATIO = 0.8;
/** The fraction of writes that go to the key that the thread read last, which establishes a version order. */
const FOLLOW_RATIO = 0.5;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

/** Reads, and writes of 1, 2, 3, … */
class Operations implements Generator {
  readonly #keyCount: number;
  readonly #next: number;
  /** By thread: the key that it read last. */
  readonly #read: ReadonlyMap<ThreadId, Key>;

  constructor(keyCount: number, next = 1, read: ReadonlyMap<ThreadId, Key> = new Map()) {
    this.#keyCount = keyCount;
    this.#next = next;
    this.#read = read;
  }

  op(context: Context): Asked {
    const { random } = context;
    const key = random.int(this.#keyCount);
    if (random.chance(READ_RATIO)) return nextOpThen({ f: 'read', key, value: null }, context, this);
    const step = nextOp({ f: 'write', key, value: this.#next }, context);
    if (!Array.isArray(step)) return step;
    const [op] = step as [PlannedOp, GeneratorLike];
    const next = new Operations(this.#keyCount, this.#next + 1, this.#read);
    return [random.chance(FOLLOW_RATIO) ? { ...op, key: this.#read.get(op.thread) ?? key } : op, next];
  }

  update(_context: Context, { op, thread }: GeneratorEvent): Generator {
    if (op.type !== 'ok' || op.f !== 'read' || op.key === undefined) return this;
    return new Operations(this.#keyCount, this.#next, new Map(this.#read).set(thread, op.key));
  }
}

const causal: Workload = {
  name: 'causal',
  summary: 'causal consistency: a visible write implies its predecessors, and all agree on the write order',
  operations: [
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'the value, or null if the key was never written',
      doc:
        'Returns the value of the key. It may lag behind other sessions, but not behind its own causal ' +
        'past.',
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
  finalGenerator: (options) => finalReads(options, { keyCount: keyCountOf(options) }),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [causalChecker(), sessions(), ...standardCheckers(options)],
};

export default causal;

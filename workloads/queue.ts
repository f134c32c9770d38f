/**
 * A queue: every value is enqueued once, and must be dequeued once. Enqueues and dequeues are equally
 * likely, so the queue's length varies and it is often empty. At the end every thread dequeues until the
 * queue is empty; only then is a missing value provably lost.
 *
 * The final operations are single dequeues and not drains. An indeterminate dequeue can excuse one missing
 * value, whereas an indeterminate drain would excuse any number.
 */
import { answered } from '../checkers/answered.ts';
import { queue } from '../checkers/queue/index.ts';
import { totalQueue } from '../checkers/total-queue/index.ts';
import {
  type Asked,
  type Context,
  eachThread,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  limit,
  nextOpThen,
  type Op,
  renumbered,
  valuesOf,
  type Workload,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const DEQUEUE: Invocation = { f: 'dequeue', value: null };
const ENQUEUE_RATIO = 0.5;
/** A thread gives up after this many consecutive failures. */
const FAILURES_MAX = 20;
/** A queue that never becomes empty must not keep the run from ending. */
const FINAL_OPS_MAX = 50_000;

/** Enqueues 1, 2, 3, …, mixed with dequeues. */
class QueueOperations implements Generator {
  readonly #next: number;

  constructor(next: number) {
    this.#next = next;
  }

  op(context: Context): Asked {
    const isEnqueue = context.random.chance(ENQUEUE_RATIO);
    if (!isEnqueue) return nextOpThen(DEQUEUE, context, this);
    return nextOpThen({ f: 'enqueue', value: this.#next }, context, new QueueOperations(this.#next + 1));
  }

  update(): Generator {
    return this;
  }
}

/** One thread's dequeues, until the queue is empty. */
class UntilEmpty implements Generator {
  readonly #failures: number;

  constructor(failures: number) {
    this.#failures = failures;
  }

  op(context: Context): Asked {
    return nextOpThen(DEQUEUE, context, this);
  }

  update(_context: Context, { op }: GeneratorEvent): GeneratorLike {
    if (op.type === 'invoke' || op.f !== 'dequeue') return this;
    if (isEmpty(op)) return null;
    const failures = op.type === 'ok' ? 0 : this.#failures + 1;
    if (failures === FAILURES_MAX) return null;
    return failures === this.#failures ? this : new UntilEmpty(failures);
  }
}

function isEmpty({ type, value, error }: Op): boolean {
  return type === 'ok' ? (value ?? null) === null : type === 'fail' && error === 'empty';
}

const queueWorkload: Workload = {
  name: 'queue',
  summary: 'every enqueued value is dequeued exactly once',
  operations: [
    {
      f: 'enqueue',
      takes: 'a unique integer',
      gives: 'the same',
      doc: 'Enqueues the value. Once acknowledged, it must survive any fault.',
    },
    {
      f: 'dequeue',
      takes: 'null',
      gives: 'the dequeued value',
      doc:
        'Removes a value permanently. Fails with `empty` if there is none. A client that does not know ' +
        'whether it removed a value must report `info`.',
    },
  ],
  generator: () => new QueueOperations(1),
  finalGenerator: () => limit(FINAL_OPS_MAX, eachThread(new UntilEmpty(0))),
  simplifiers: [renumbered(valuesOf('enqueue'))],
  checkers: (options) => [totalQueue(), queue(), answered(), ...standardCheckers(options)],
};

export default queueWorkload;

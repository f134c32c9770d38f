/**
 * Exactly-once effects, as for jobs, payments or stream records. Every submission has a unique id. One in
 * five is a retry, as from a client that got no response, and some retries overlap the first attempt. A
 * final read returns all effects.
 */
import { exactlyOnce } from '../checkers/exactly-once/index.ts';
import {
  type Asked,
  type Context,
  type Generator,
  type Invocation,
  nextOp,
  renumbered,
  valuesOf,
  type Workload,
} from '../src/index.ts';
import { retried } from './shared/retried.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const RETRY_RATIO = 0.2;
/** Retries pick among this many of the latest submissions. */
const RETRIED_MAX = 20;
/** The final read is retried once a second until it succeeds. */
const READ_GAP_NS = 1e9;
const READS_MAX = 60;

const READ: Invocation = { f: 'effects', value: null };

/** Submits the ids 0, 1, 2, …, and occasionally retries a recent one. */
class Submissions implements Generator {
  readonly #repeats: boolean;
  readonly #next: number;

  constructor(repeats: boolean, next: number) {
    this.#repeats = repeats;
    this.#next = next;
  }

  op(context: Context): Asked {
    const { random } = context;
    const isRetry = this.#repeats && this.#next > 0 && random.chance(RETRY_RATIO);
    const id = isRetry ? this.#next - 1 - random.int(Math.min(this.#next, RETRIED_MAX)) : this.#next;
    const step = nextOp({ f: 'submit', value: id }, context);
    if (!Array.isArray(step)) return step;
    return [step[0], isRetry ? this : new Submissions(this.#repeats, id + 1)];
  }

  update(): Generator {
    return this;
  }
}

const effects: Workload = {
  name: 'effects',
  summary: 'a submission takes effect exactly once, however often it is retried',
  operations: [
    {
      f: 'submit',
      access: 'write',
      takes: 'an integer id',
      gives: 'the same',
      doc:
        'Takes effect exactly once if it succeeds. A duplicate id succeeds without a further effect. A ' +
        'failed submission never takes effect.',
    },
    {
      f: 'effects',
      access: 'read',
      takes: 'null',
      gives: 'an id or [id, count] for each effect, in order of acceptance',
      doc: 'Returns all effects, including those of every submission acknowledged before the read.',
    },
  ],
  generator: ({ repeats }) => new Submissions(repeats !== false, 0),
  finalGenerator: () => retried(READ, { gapNs: READ_GAP_NS, attemptsMax: READS_MAX }),
  hasRepeatableFinalReads: true,
  simplifiers: [renumbered(valuesOf('submit'))],
  checkers: (options) => [exactlyOnce(), ...standardCheckers(options)],
};

export default effects;

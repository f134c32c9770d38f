/**
 * The load of the workload `effects`. A retry tests deduplication, but it also repairs a loss: if a system
 * acknowledges job 4, loses it and receives it again, the job has one effect, as it should. The two tests
 * therefore use different ids:
 *
 *   0 ok, 1 ok, 10000 ok, 2 timeout, 3 ok, 10000 ok, 4 ok, 2 ok, 5 ok, 10000 ok, …
 *
 * - The *jobs* 0, 1, 2, … are sent again only after an attempt has ended without an acknowledgment, as 2 is.
 *   The loss of any acknowledged job therefore shows.
 * - The few *repeated ids* 10000, 10001, … are sent several times whatever the outcome, also while an earlier
 *   attempt is in flight.
 */
import {
  type Asked,
  type Context,
  type Generator,
  type GeneratorEvent,
  nextOpThen,
  type Random,
} from '../../src/index.ts';

/** The share of the submissions that are no new job. */
const RETRY_RATIO = 0.2;
/** The share of those that go to an unacknowledged job, if there is one. */
const UNACKNOWLEDGED_RATIO = 0.5;
/** A retry also hides that a failed attempt has taken effect, so only this share of the failures gets one. */
const RETRIED_FAILURE_RATIO = 0.2;
/** Only this many of the latest jobs are retried, because a system may forget old ids. */
const RETRIED_MAX = 20;
const ATTEMPTS_PER_REPEATED_ID = 4;
/** Jobs and repeated ids take blocks of this size in turn, which keeps all ids small. */
const BLOCK_SIZE = 10_000;

interface State {
  readonly jobCount: number;
  /** The attempts of all repeated ids so far. */
  readonly repeatCount: number;
  /** The jobs that may be retried. They have no acknowledged attempt, and none in flight. */
  readonly unacknowledged: readonly number[];
}

function jobId(index: number): number {
  return index + BLOCK_SIZE * Math.floor(index / BLOCK_SIZE);
}

function isJob(id: number): boolean {
  return id % (2 * BLOCK_SIZE) < BLOCK_SIZE;
}

function nextSubmission(state: State, random: Random): [id: number, next: State] {
  const { jobCount, repeatCount } = state;
  const oldestId = jobId(Math.max(0, jobCount - RETRIED_MAX));
  const unacknowledged = state.unacknowledged.filter((id) => id >= oldestId);
  if (jobCount === 0 || !random.chance(RETRY_RATIO))
    return [jobId(jobCount), { jobCount: jobCount + 1, repeatCount, unacknowledged }];
  if (unacknowledged.length > 0 && random.chance(UNACKNOWLEDGED_RATIO)) {
    const id = random.pick(unacknowledged);
    return [id, { jobCount, repeatCount, unacknowledged: unacknowledged.filter((each) => each !== id) }];
  }
  const id = BLOCK_SIZE + jobId(Math.floor(repeatCount / ATTEMPTS_PER_REPEATED_ID));
  return [id, { jobCount, repeatCount: repeatCount + 1, unacknowledged }];
}

function withRetries(state: State): Generator {
  const generator: Generator = {
    op(context: Context): Asked {
      const [id, next] = nextSubmission(state, context.random);
      return nextOpThen({ f: 'submit', value: id }, context, withRetries(next));
    },
    update({ random }: Context, { op: { type, f, value } }: GeneratorEvent): Generator {
      if (f !== 'submit' || typeof value !== 'number' || !isJob(value)) return generator;
      const mayRetry = type === 'info' || (type === 'fail' && random.chance(RETRIED_FAILURE_RATIO));
      if (!mayRetry) return generator;
      return withRetries({ ...state, unacknowledged: [...state.unacknowledged, value] });
    },
  };
  return generator;
}

function withoutRetries(id: number): Generator {
  const generator: Generator = {
    op: (context) => nextOpThen({ f: 'submit', value: id }, context, withoutRetries(id + 1)),
    update: () => generator,
  };
  return generator;
}

export function submissions(repeats: boolean): Generator {
  return repeats ? withRetries({ jobCount: 0, repeatCount: 0, unacknowledged: [] }) : withoutRetries(0);
}

/**
 * Finds values that were enqueued and never dequeued. This is decidable only for values acknowledged before
 * the queue was last observed empty, at the end of a drain. If anything was dequeued after that, the queue
 * was not really empty and nothing can be concluded. Each indeterminate dequeue may have taken one value, so
 * that many may be missing without a loss; after an indeterminate drain, any number may be.
 */
import { type History, NONE } from '../../src/index.ts';
import { keyPrefix } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { countsOf, type QueuePart } from '../lib/queues/queue-part.ts';
import { counted } from '../lib/wording.ts';

export interface Losses {
  /** Enqueues acknowledged before the queue was observed empty, whose values were never dequeued. */
  readonly missing: readonly number[];
  /** The last operation that observed an empty queue; `NONE` if there is none. */
  readonly finalRead: number;
  /** Indeterminate dequeues, each of which may have taken one of the missing values. */
  readonly takers: readonly number[];
  /** Why some values cannot be checked; undefined if all are accounted for. */
  readonly unknownReason: string | undefined;
}

export interface LossesInput {
  readonly history: History;
  readonly part: QueuePart;
  readonly realtime: boolean;
  /** False if indeterminate operations never remove a value permanently. */
  readonly mayTake: boolean;
}

export function lossesOf(input: LossesInput): Losses {
  const { history, part, mayTake } = input;
  const absent = absentEnqueues(history, part);
  const finalRead = part.fullReads.at(-1) ?? NONE;
  const unknownReason = absent.length === 0 ? undefined : whyUnknown(input, finalRead);
  if (absent.length === 0 || unknownReason !== undefined) {
    const never = `${counted(absent.length, 'value')} never dequeued`;
    const described =
      unknownReason === undefined ? undefined : `${keyPrefix(part.key)}${never}, and ${unknownReason}`;
    return { missing: [], finalRead, takers: [], unknownReason: described };
  }
  const missing = absent.filter((enqueue) => history.pairOf(enqueue) < finalRead);
  const seenBy = history.pairOf(finalRead);
  const takers = mayTake ? part.unknownDequeues.filter((index) => index < seenBy) : [];
  return { missing, finalRead, takers, unknownReason: whyOpen(part, absent.length - missing.length) };
}

/**
 * Acknowledged enqueues of values that were dequeued fewer times than that. Among equal values, those
 * acknowledged first count as dequeued, because the others had less time.
 */
function absentEnqueues(history: History, part: QueuePart): number[] {
  const came = countsOf(part.taken, part);
  const acknowledged = part.enqueues.flatMap((enqueue, i) =>
    history.outcomeOf(enqueue) === 'ok' ? [{ enqueue, code: part.enqueued[i]! }] : [],
  );
  acknowledged.sort((a, b) => history.pairOf(a.enqueue) - history.pairOf(b.enqueue));
  const absent = acknowledged.filter(({ code }) => --came[code]! < 0);
  return absent.map(({ enqueue }) => enqueue).sort((a, b) => a - b);
}

/** Why it cannot be determined whether values remain in the queue. */
function whyUnknown(
  { history, part, realtime, mayTake }: LossesInput,
  finalRead: number,
): string | undefined {
  if (!realtime) return 'without a real-time order they may still be in the queue';
  if (finalRead === NONE) return 'the queue was never seen empty: there was no drain';
  const seenBy = history.pairOf(finalRead);
  const late = part.takes.findLastIndex((take) => history.pairOf(take) > seenBy);
  if (late >= 0) {
    const value = formatValue(part.elements.values[part.taken[late]!]);
    return `operation ${part.takes[late]} returned ${value} after operation ${finalRead} had seen the queue empty for the last time`;
  }
  const drain = mayTake ? part.unknownDrains.find((index) => index < seenBy) : undefined;
  return drain === undefined ? undefined : `the result of operation ${drain}, a drain, is unknown`;
}

/** Explains that some values were acknowledged after the queue was last observed empty. */
function whyOpen(part: QueuePart, late: number): string | undefined {
  if (late === 0) return undefined;
  const values = counted(late, 'value');
  return `${keyPrefix(part.key)}${values} may have been enqueued after the queue was last seen empty`;
}

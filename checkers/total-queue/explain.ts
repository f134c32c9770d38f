/**
 * Explains losses: a single lost value, or more missing values than indeterminate dequeues can have taken.
 */
import type { Anomaly, History } from '../../src/index.ts';
import { completionsOf, describeOp, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { forKey, lacking, wrongValue } from '../lib/mismatch.ts';
import { type QueuePart, takesOf } from '../lib/queues/queue-part.ts';
import { counted, listed } from '../lib/wording.ts';
import type { Losses } from './losses.ts';

type Explained = Omit<Anomaly, 'type'>;

/** Maximum values named in a message. */
const NAMED_MAX = 8;

export interface Lost {
  readonly part: QueuePart;
  readonly losses: Losses;
}

export function explainLoss(history: History, { part, losses }: Lost, enqueue: number): Explained {
  const { finalRead } = losses;
  const value = history.valueAt(enqueue);
  const done = history.pairOf(enqueue);
  const at = timesOf(history, [done, finalRead]);
  const put = `${keyPrefix(part.key)}element ${formatValue(value)} was enqueued ${completionsOf(history, [enqueue])(enqueue)}`;
  const saw = history.fAt(finalRead) === 'drain' ? 'a drain' : 'a dequeue that found nothing';
  const until = `up to ${describeOp(history, finalRead)}${forKey(part.key)}`;
  // A value that was enqueued several times may have been dequeued too, but not often enough.
  const takeCount = takesOf(part, part.elements.code(value)).length;
  return {
    message: `${put} but never dequeued, although the queue was empty later`,
    mismatch:
      takeCount === 0
        ? lacking(`the values dequeued ${until}`, [value])
        : wrongValue(
            `the number of times that ${formatValue(value)} was dequeued, ${until}`,
            { kind: 'range', min: takeCount + 1 },
            takeCount,
          ),
    steps: [
      `The enqueue of ${formatValue(value)}, operation ${enqueue}, completed at ${at(done)}.`,
      `Operation ${finalRead}, ${saw}, began at ${at(finalRead)}: nothing was left when it ended, ` +
        'and nothing was dequeued after it.',
      `No operation returned ${formatValue(value)}, or not as often as it was enqueued.`,
    ],
    ops: inOrder([enqueue, finalRead]),
    ...(part.key === undefined ? {} : { key: part.key }),
    detail: { value },
  };
}

/**
 * More values are missing than indeterminate dequeues can have taken, so some are lost, but not known which.
 */
export function explainLosses(history: History, { part, losses }: Lost): Explained {
  const { missing, takers, finalRead } = losses;
  const lost = missing.length - takers.length;
  const shownMissing = missing.slice(0, takers.length + 1);
  const values = shownMissing.slice(0, NAMED_MAX).map((enqueue) => formatValue(history.valueAt(enqueue)));
  if (missing.length > values.length) values.push(`${missing.length - values.length} more`);
  const unknown = `${counted(takers.length, 'dequeue')} of unknown outcome`;
  const least = `at least ${lost} ${lost === 1 ? 'is' : 'are'} lost`;
  const never = `${keyPrefix(part.key)}${listed(values)} were enqueued and never dequeued`;
  const named = listed(takers.slice(0, NAMED_MAX).map(String));
  const who = `operations ${named}${takers.length > NAMED_MAX ? ' and so on' : ''}`;
  const isOne = takers.length === 1;
  const until = `up to ${describeOp(history, finalRead)}${forKey(part.key)}`;
  return {
    message: `${never}, and only ${unknown} can have taken one${isOne ? '' : ' each'}: ${least}`,
    mismatch: wrongValue(
      `the number of enqueued values that no dequeue returned, ${until}`,
      { kind: 'range', max: takers.length },
      missing.length,
    ),
    steps: [
      `${counted(missing.length, 'value')} had been enqueued when operation ${finalRead} began, ` +
        'which saw the queue empty; nothing was dequeued after it.',
      isOne
        ? `The result of operation ${named} is unknown, but it took at most one value.`
        : `The results of ${who} are unknown, but each took at most one value.`,
    ],
    ops: inOrder([...shownMissing, ...takers, finalRead]),
    ...(part.key === undefined ? {} : { key: part.key }),
    detail: { lost, missing: missing.length, unknownDequeues: takers.length },
  };
}

/** Explains a FIFO violation: which value was enqueued first, and which was dequeued first. */
import { type Anomaly, type History, NONE } from '../../src/index.ts';
import { describeOp, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { forKey, textSide } from '../lib/mismatch.ts';
import type { Overtaking } from './reorderings.ts';

export function explainOvertaking(history: History, overtaking: Overtaking): Omit<Anomaly, 'type'> {
  const { part, overtaken, overtaker } = overtaking;
  const { values } = part.elements;
  const first = formatValue(values[overtaken.code]);
  const second = formatValue(values[overtaker.code]);
  const done = history.pairOf(overtaken.enqueue);
  const took = history.pairOf(overtaker.take);
  const indices = [done, overtaker.enqueue, took, ...(overtaken.take === NONE ? [] : [overtaken.take])];
  const at = timesOf(history, indices);
  const output = `${describeOp(history, overtaker.take)} returned ${second}`;
  const waiting = overtaken.take === NONE ? 'and never dequeued' : 'and was still in the queue';
  return {
    message: `${keyPrefix(part.key)}${output}, although ${first} was enqueued before it ${waiting}`,
    mismatch: {
      subject: `the dequeues up to ${describeOp(history, overtaker.take)}${forKey(part.key)}`,
      expected: textSide(`${first} before ${second}`),
      observed: textSide(`${second} while ${first} was still in the queue`),
    },
    steps: [
      `The enqueue of ${first}, operation ${overtaken.enqueue}, completed at ${at(done)}.`,
      `The enqueue of ${second}, operation ${overtaker.enqueue}, began at ${at(overtaker.enqueue)}: ${first} was ahead of it.`,
      lastStep(overtaking, { first, second, at, took }),
    ],
    ops: inOrder(
      [overtaken.enqueue, overtaker.enqueue, overtaker.take, overtaken.take].filter((op) => op !== NONE),
    ),
    ...(part.key === undefined ? {} : { key: part.key }),
    detail: { overtaken: values[overtaken.code], overtaker: values[overtaker.code] },
  };
}

interface QueueTerms {
  readonly first: string;
  readonly second: string;
  readonly at: (index: number) => string;
  readonly took: number;
}

function lastStep({ overtaken, overtaker }: Overtaking, { first, second, at, took }: QueueTerms): string {
  if (overtaken.take === overtaker.take) {
    return `Operation ${overtaker.take} lists ${second} before ${first}, and so took it first.`;
  }
  const output = `Operation ${overtaker.take} returned ${second} at ${at(took)}`;
  if (overtaken.take === NONE) {
    return `${output}; no operation returned ${first}, and none is indeterminate.`;
  }
  return `${output}; operation ${overtaken.take}, which returned ${first}, began at ${at(overtaken.take)}.`;
}

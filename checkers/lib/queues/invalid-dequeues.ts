/**
 * Finds dequeued values that cannot have been in the queue: by then they had been enqueued never, or fewer
 * times than they were taken. An enqueue counts from its invocation and a take from its completion, which
 * gives concurrent operations the benefit of the doubt.
 */
import { type Anomaly, type History, NONE } from '../../../src/index.ts';
import { describeOp, inOrder, keyPrefix, timesOf } from '../describe-op.ts';
import { type Findings, formatValue } from '../findings.ts';
import { forKey, resultSize, resultSubject, surplus, wrongValue } from '../mismatch.ts';
import { counted, listed } from '../wording.ts';
import { countsOf, enqueuesOf, type QueuePart, takesOf } from './queue-part.ts';

/** A value taken once too often; `take` is an index into the part's lists. */
export interface WrongTake {
  readonly type: 'unexpected' | 'duplicated';
  readonly part: QueuePart;
  readonly take: number;
}

export interface WrongTakesInput {
  readonly history: History;
  readonly part: QueuePart;
  /** False if event order is not meaningful; all enqueues then count, whenever they were invoked. */
  readonly realtime: boolean;
}

/** In completion order. */
export function* wrongTakes({ history, part, realtime }: WrongTakesInput): Generator<WrongTake> {
  const { enqueues, enqueued, takes, taken } = part;
  const requested = realtime ? new Int32Array(part.elements.size) : countsOf(enqueued, part);
  const given = new Int32Array(part.elements.size);
  let next = realtime ? 0 : enqueues.length;
  for (let take = 0; take < takes.length; take++) {
    const completion = history.pairOf(takes[take]!);
    for (; next < enqueues.length && enqueues[next]! < completion; next++) requested[enqueued[next]!]!++;
    const code = taken[take]!;
    given[code]!++;
    if (given[code]! <= requested[code]!) continue;
    yield { type: requested[code] === 0 ? 'unexpected' : 'duplicated', part, take };
  }
}

/** Adds all of them to the findings, by type. */
export function findWrongTakes(
  input: WrongTakesInput,
  findingsOf: (type: WrongTake['type']) => Findings,
): void {
  for (const wrong of wrongTakes(input)) {
    const explain = wrong.type === 'unexpected' ? explainUnexpected : explainDuplicated;
    findingsOf(wrong.type).add(wrong.type, () => explain(input, wrong));
  }
}

type Explained = Omit<Anomaly, 'type'>;

function explainUnexpected({ history }: WrongTakesInput, { part, take }: WrongTake): Explained {
  const operation = part.takes[take]!;
  const code = part.taken[take]!;
  const value = part.elements.values[code];
  const [later = NONE] = enqueuesOf(part, code);
  const failed = part.failed.get(code) ?? NONE;
  const { why, step, source } = whyUnexpected(history, { operation, later, failed });
  const subject = resultSubject(history, operation);
  return {
    message: `${keyPrefix(part.key)}${describeOp(history, operation)} returned ${formatValue(value)}, but ${why}`,
    mismatch:
      history.fAt(operation) === 'dequeue'
        ? wrongValue(subject, 'a value that had been enqueued', value)
        : surplus(subject, [value], resultSize(history, operation)),
    steps: [`Operation ${operation} returned ${formatValue(value)}.`, step],
    ops: inOrder(source === NONE ? [operation] : [source, operation]),
    ...(part.key === undefined ? {} : { key: part.key }),
    detail: { value, reason: later !== NONE ? 'too-early' : failed !== NONE ? 'failed' : 'never-enqueued' },
  };
}

interface Sources {
  readonly operation: number;
  readonly later: number;
  readonly failed: number;
}

function whyUnexpected(history: History, { operation, later, failed }: Sources) {
  if (later !== NONE) {
    const completion = history.pairOf(operation);
    const at = timesOf(history, [completion, later]);
    const began = `the first enqueue of it, operation ${later}, began only at ${at(later)}`;
    const step = `It completed at ${at(completion)}; ${began}.`;
    return { why: `${began}, after that had completed`, step, source: later };
  }
  if (failed === NONE)
    return { why: 'it was never enqueued', step: 'No operation enqueues it.', source: NONE };
  const step = `Operation ${failed} tried to enqueue it, and failed, and no other operation can have enqueued it.`;
  return { why: `its enqueue, operation ${failed}, had failed`, step, source: failed };
}

function explainDuplicated({ history, realtime }: WrongTakesInput, { part, take }: WrongTake): Explained {
  const operation = part.takes[take]!;
  const completion = history.pairOf(operation);
  const code = part.taken[take]!;
  const value = part.elements.values[code];
  const sources = enqueuesOf(part, code).filter((index) => !realtime || index < completion);
  const takers = takesOf(part, code).filter((index) => history.pairOf(index) <= completion);
  const others = takers.filter((index) => index !== operation);
  const who = others.length === 0 ? 'twice in one list' : `which ${operationsText(others)} had also returned`;
  const times = `${counted(sources.length, 'enqueue')} of it`;
  const until = `up to ${describeOp(history, operation)}${forKey(part.key)}`;
  const subject = `the number of times that ${formatValue(value)} was dequeued, ${until}`;
  return {
    message:
      `${keyPrefix(part.key)}${describeOp(history, operation)} returned ${formatValue(value)}, ${who}, ` +
      `but there ${sources.length === 1 ? 'was' : 'were'} only ${times}`,
    mismatch: wrongValue(subject, { kind: 'range', max: sources.length }, takers.length),
    steps: [
      `${formatValue(value)} was enqueued by ${operationsText(sources)}${realtime ? ', counting all that began in time' : ''}.`,
      `It was dequeued ${counted(takers.length, 'time')}, from ${operationsText(takers)}.`,
    ],
    ops: inOrder([...sources, ...takers]),
    ...(part.key === undefined ? {} : { key: part.key }),
    detail: { value, enqueues: sources.length, times: takers.length },
  };
}

/** `operations 3, 5 and 9` */
function operationsText(indices: readonly number[]): string {
  const distinct = inOrder(indices);
  return `${distinct.length === 1 ? 'operation' : 'operations'} ${listed(distinct.map(String))}`;
}

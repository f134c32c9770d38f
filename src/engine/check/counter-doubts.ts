/** The model `counter` starts at 0 and skips no number. The totals in a file can put both rules in doubt. */
import { type CounterOp, opsByCounter } from '../../core/history/counter-ops.ts';
import type { History } from '../../core/history/history.ts';
import type { CheckedReading, Doubt } from './checked-reading.ts';
import { type CheckerRequest, optionNamesOf } from './checker-selection.ts';

/** The totals before and after a successful operation. They are equal for a read. */
interface Transition {
  readonly before: number;
  readonly after: number;
}

/** A counter that only grows may have started at the lowest total that any operation met. */
export function counterStart(reading: CheckedReading, request: CheckerRequest): Doubt | undefined {
  if (!isInvalidCounter(reading) || optionNamesOf(request).includes('init')) return undefined;
  const counters = transitionsByCounter(reading.subject.history);
  const [init = 0, ...others] = new Set(counters.map(([lowest]) => lowest!.before));
  if (init <= 0 || others.length > 0 || !counters.flat().some(isUpdate)) return undefined;
  return {
    about: 'how the counters start',
    request: { ...request, checkerOptions: { ...request.checkerOptions, 'linearizable.init': String(init) } },
    choices: ['-o init=0', `-o init=${init}`],
    evidence: `the totals suggest that the counter started at ${init}`,
  };
}

/** A faulty counter skips a number now and then, whereas a generator of ids may do so all the time. */
export function sparseSequence(reading: CheckedReading, request: CheckerRequest): Doubt | undefined {
  if (!isInvalidCounter(reading) || (request.model ?? request.checkers) !== undefined) return undefined;
  if (reading.subject.history.fs.includes('add-and-get')) return undefined;
  const gaps = transitionsByCounter(reading.subject.history).flatMap((transitions) => {
    const updates = transitions.filter(isUpdate);
    return updates.slice(1).map(({ before }, i) => before - updates[i]!.after);
  });
  if (gaps.filter((gap) => gap > 0).length <= gaps.length / 2) return undefined;
  return {
    about: 'how the file is read',
    request: { checkers: ['monotonic', 'unique-ids'], checkerOptions: { 'monotonic.order': 'realtime' } },
    choices: ['--model counter', '--checker monotonic,unique-ids -o monotonic.order=realtime'],
    evidence: 'most results skip numbers, which is right for ids or timestamps, and wrong for a counter',
  };
}

function isInvalidCounter({ found }: CheckedReading): boolean {
  return (found.choices ?? []).some(
    ({ options }, i) => options.model === 'counter' && found.results[i]?.valid === false,
  );
}

function isUpdate({ before, after }: Transition): boolean {
  return before !== after;
}

/** Each counter's transitions, from its lowest total. The result is empty if a counter can decrease. */
function transitionsByCounter(history: History): Transition[][] {
  const counters = opsByCounter(history);
  if (counters.some((ops) => ops.some(({ amount }) => amount < 0))) return [];
  return counters.map(sortedTransitions).filter((transitions) => transitions.length > 0);
}

function sortedTransitions(ops: readonly CounterOp[]): Transition[] {
  return ops
    .flatMap(({ amount, total }) => (total === undefined ? [] : { before: total - amount, after: total }))
    .sort((a, b) => a.before - b.before);
}

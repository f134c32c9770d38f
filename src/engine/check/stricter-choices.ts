/**
 * A file does not say what its system promises. Where `check` has chosen the weaker of two plausible checks,
 * this table has the stricter one. The history is valid only if that finds no anomaly either.
 */
import type { History } from '../../core/history/history.ts';
import type { CheckerOptions } from '../../core/verdict/checker.ts';
import { FORMATS } from '../../formats/read.ts';
import { NO_REASON, TEST_AND_DELETE } from '../../formats/vocabulary.ts';
import type { LoadedHistory } from '../history-source.ts';
import type { CheckedReading } from './checked-reading.ts';
import { type CheckerRequest, type Choice, clientFs, optionNamesOf } from './checker-selection.ts';
import { hasEvent } from './client-events.ts';
import { distinguishesEqualTexts, hasReportingDeletes, isPlainStore } from './key-value.ts';

interface Rule {
  /** The checker that the operations have suggested. */
  readonly after: string;
  /** The stricter checker, if it is another one. */
  readonly checker?: string;
  readonly option?: readonly [name: string, value: string];
  /** A function that the stricter check reads as another one. */
  readonly renames?: readonly [from: string, to: string];
  /** Completes the sentence "the history is invalid if …". */
  readonly promise: string;
  isPlausible?(subject: LoadedHistory, chosen: CheckerOptions): boolean;
}

export interface StricterChoice {
  readonly request: CheckerRequest;
  /** The options that select it. */
  readonly choice: string;
  readonly promise: string;
  /** The choice checks the chosen level more thoroughly, so an anomaly that it finds decides the verdict. */
  readonly isSameLevel: boolean;
}

/** The search for an order of transactions is exponential, and rarely ends on a longer history. */
const SEARCHED_EVENTS_MAX = 2000;
const CONCURRENT_EVENTS_MAX = 200;

const TRUTHFUL_DELETES = 'the result of a delete says whether the key existed';

const RULES: readonly Rule[] = [
  {
    after: 'set-full',
    option: ['linearizable', 'true'],
    promise: 'reads must not be stale',
    isPlausible: (subject) => !isEventual(subject),
  },
  { after: 'queue', option: ['order', 'fifo'], promise: 'the queue is first-in, first-out' },
  {
    after: 'total-queue',
    option: ['unknownDequeues', 'take-nothing'],
    promise: 'an indeterminate dequeue removes nothing',
  },
  {
    after: 'counter',
    checker: 'linearizable',
    option: ['model', 'counter'],
    promise: 'the counter is linearizable',
    isPlausible: (subject) => !isEventual(subject),
  },
  ...['add', 'inc', 'increment'].map(
    (f): Rule => ({
      after: 'counter',
      checker: 'linearizable',
      option: ['model', 'counter'],
      renames: [f, 'add-and-get'],
      promise: `each ${f} returns the new total`,
      isPlausible: (subject) => !isEventual(subject) && returnsOtherNumbers(subject.history, f),
    }),
  ),
  {
    after: 'queue',
    checker: 'linearizable',
    option: ['model', 'fifo-queue'],
    promise: 'a dequeue returns nothing only when the queue is empty',
    // Jepsen records a dequeue that gets nothing as a failure, which says nothing about the queue.
    isPlausible: ({ history }) =>
      hasEvent(history, ({ type, f, value }) => type === 'ok' && f === 'dequeue' && value === null),
  },
  {
    after: 'bank',
    checker: 'linearizable',
    option: ['model', 'bank'],
    promise: 'a read must show every transfer that completed before it',
    // A long test of snapshot isolation may well have stale reads, but its balances do change.
    isPlausible: ({ history }) => history.length <= CONCURRENT_EVENTS_MAX || readsNeverChange(history),
  },
  {
    after: 'linearizable',
    option: ['model', 'register'],
    promise: 'the empty string differs from a missing key, and a number from its text',
    isPlausible: ({ history }) => isPlainStore(history) && distinguishesEqualTexts(history),
  },
  {
    after: 'linearizable',
    option: ['model', 'register'],
    promise: TRUTHFUL_DELETES,
    isPlausible: ({ history }) => isPlainStore(history) && hasReportingDeletes(history),
  },
  {
    after: 'linearizable',
    option: ['model', 'cas-register'],
    promise: TRUTHFUL_DELETES,
    isPlausible: ({ history }, { model }) => model === 'cas-register' && hasReportingDeletes(history),
  },
  {
    after: 'linearizable',
    option: ['model', 'kv'],
    renames: ['delete', TEST_AND_DELETE],
    promise: TRUTHFUL_DELETES,
    isPlausible: ({ history }, { model }) =>
      model === 'kv' && !isPlainStore(history) && hasReportingDeletes(history),
  },
  { after: 'monotonic', checker: 'counter', promise: 'the counter starts at 0' },
  {
    after: 'monotonic',
    checker: 'bank',
    promise: 'the numbers are balances with a constant total',
    isPlausible: ({ history }) => clientFs(history).length === 1,
  },
  {
    after: 'linearizable',
    option: ['failObserves', 'true'],
    promise: 'a cas fails only when it finds another value',
    // In Jepsen, a failure says only that the operation had no effect.
    isPlausible: ({ history, format }, { failObserves }) =>
      failObserves !== true && format !== 'jepsen-log' && hasRefusedCas(history),
  },
  { after: 'long-fork', checker: 'rw-register', promise: 'the transactions are strictly serializable' },
  {
    after: 'causal',
    checker: 'rw-register',
    promise: 'all processes must agree on one serial order',
    // AWDIT tests only the weak levels. The tools of the other formats also test stronger ones.
    isPlausible: ({ format }) => format !== 'awdit',
  },
  {
    after: 'causal',
    option: ['level', 'cm'],
    promise: 'the store is a causal memory',
    isPlausible: ({ format }) => format === undefined || FORMATS[format].realtime,
  },
  {
    after: 'rw-register',
    checker: 'linearizable',
    option: ['model', 'multi-register'],
    promise: 'the transactions are strictly serializable',
    isPlausible: isSearchable,
  },
  {
    after: 'causal',
    checker: 'linearizable',
    option: ['model', 'multi-register'],
    promise: 'the transactions are serializable',
    isPlausible: ({ history, format }) => format !== 'awdit' && history.length <= CONCURRENT_EVENTS_MAX,
  },
];

/** Empty if the user has named a checker, a model or a level. */
export function stricterChoices(
  subject: LoadedHistory,
  request: CheckerRequest,
  chosen: readonly Choice[],
): StricterChoice[] {
  if ((request.checkers ?? request.model ?? request.consistencyModels) !== undefined) return [];
  const choiceNamed = (name: string | undefined) => chosen.find(({ checker }) => checker.name === name);
  const given = optionNamesOf(request);
  return RULES.flatMap(({ after, checker = after, option, renames, promise, isPlausible }) => {
    const weaker = choiceNamed(after);
    if (weaker === undefined || isPlausible?.(subject, weaker.options) === false) return [];
    const own = Object.entries(request.checkerOptions ?? {}).filter(
      ([name]) => name in weaker.options || name.startsWith(`${after}.`),
    );
    // A user who gives options to a checker has accepted that checker.
    const isDecided =
      checker === after ? given.includes(option![0]) : own.length > 0 || choiceNamed(checker) !== undefined;
    if (isDecided) return [];
    const checkerOptions = Object.fromEntries(option === undefined ? own : [...own, option]);
    const functions = renames && Object.fromEntries([renames]);
    const renaming = renames === undefined ? '' : ` --functions ${renames.join('=')}`;
    const choice = `--checker ${checker}${renaming}${option === undefined ? '' : ` -o ${option.join('=')}`}`;
    const isSameLevel = checker === 'linearizable' && choiceNamed('rw-register') !== undefined;
    return [{ request: { checkers: [checker], checkerOptions, functions }, choice, promise, isSameLevel }];
  });
}

/** Whether the model `multi-register` can prove the transactions valid at the default level. */
export function maySearchOrders({ subject, found }: CheckedReading, request: CheckerRequest): boolean {
  return (
    ['rw-register', 'long-fork'].includes(found.results[0]?.checker ?? '') &&
    (request.checkers ?? request.consistencyModels ?? request.checkerOptions) === undefined &&
    isSearchable(subject)
  );
}

function isSearchable({ history, realtime }: LoadedHistory): boolean {
  return realtime && history.length <= SEARCHED_EVENTS_MAX;
}

/** A broadcast, and a test that waits before its final reads, expect only eventual consistency. */
function isEventual({ history, finalReadsFrom }: LoadedHistory): boolean {
  return finalReadsFrom !== undefined || history.fs.includes('broadcast');
}

function returnsOtherNumbers(history: History, update: string): boolean {
  return hasEvent(history, ({ index, type, f, value }) => {
    if (type !== 'ok' || f !== update || typeof value !== 'number') return false;
    const amount = history.valueAt(history.pairOf(index));
    return typeof amount === 'number' && amount !== value;
  });
}

function readsNeverChange(history: History): boolean {
  const results = new Set<string>();
  return !hasEvent(
    history,
    ({ type, f, value }) => type === 'ok' && f === 'read' && results.add(JSON.stringify(value)).size > 1,
  );
}

function hasRefusedCas(history: History): boolean {
  for (let i = 0; i < history.length; i++) if (history.errorAt(i) === NO_REASON) return true;
  return false;
}

/**
 * Counters for more keys than anybody wants to remember. What was counted must be in every estimate, and no
 * estimate may be higher than the truth by more than a small part of all that was counted. Some keys are used
 * often and by large amounts, most of them once.
 */
import { estimates } from '../checkers/estimates.ts';
import {
  type Context,
  concat,
  type Invocation,
  limit,
  numbersAt,
  onThreads,
  sleep,
  smallerAmounts,
  type Workload,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 100_000;
const BUSY_KEYS = 20;
const BUSY_RATIO = 0.5;
const AMOUNT_MAX = 20_000;
const REST_NS = 2e9;
const LAST_ESTIMATES = 60;

function keyOf({ random }: Context): string {
  return `k${random.int(random.chance(BUSY_RATIO) ? BUSY_KEYS : KEYS)}`;
}

function estimate(context: Context): Invocation {
  return context.random.chance(0.3)
    ? { f: 'distinct', value: null }
    : { f: 'estimate', value: { key: keyOf(context) } };
}

function request(context: Context): Invocation {
  if (context.random.chance(0.2)) return estimate(context);
  return { f: 'count', value: { key: keyOf(context), amount: 1 + context.random.int(AMOUNT_MAX) } };
}

const usage: Workload = {
  name: 'usage',
  summary: 'counters of very many keys lose nothing, and are too high by no more than they may',
  operations: [
    {
      f: 'count',
      takes: '{key, amount}',
      gives: 'null',
      doc: 'Adds to what this key has used. Who gets no answer does not know whether it was counted.',
    },
    {
      f: 'estimate',
      takes: '{key}',
      gives: 'a number',
      doc: 'What the key has used, or a little more.',
    },
    { f: 'distinct', takes: 'null', gives: 'a number', doc: 'How many different keys there are, about.' },
  ],
  generator: () => request,
  finalGenerator: () =>
    onThreads((thread) => thread === 0, concat(sleep(REST_NS), limit(LAST_ESTIMATES, estimate))),
  simplifiers: [smallerAmounts(numbersAt('amount'))],
  checkers: (options) => [estimates(), ...usualCheckers(options)],
};

export default usage;

/**
 * Explains an out-of-bounds read by the adds that determine the bound. Too low: the fewest, largest definite
 * increments needed, and all possible decrements. Too high: all possible increments, and the fewest definite
 * decrements needed. Two reads that contradict each other are explained by the adds between them.
 */
import type { Anomaly, History } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { describeOp, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { plus, type Sum } from '../lib/exact-sum.ts';
import { resultSubject, valueSide, wrongValue } from '../lib/mismatch.ts';
import { counted, listed } from '../lib/wording.ts';
import { changeOf, outputAt } from './changes.ts';
import type { Bounds } from './sums.ts';
import { INITIAL, type Interval } from './timeline.ts';

export interface WrongRead {
  readonly history: History;
  /** Invocation index. */
  readonly index: number;
  readonly read: number;
  readonly bounds: Bounds;
  /** True if the read is below its bounds, false if above. */
  readonly isLow: boolean;
}

interface Add {
  readonly index: number;
  readonly change: number;
}

/** Maximum adds listed in a witness; thousands may contribute. */
const LISTED_MAX = 100;
const NAMED_MAX = 6;
const EXACT_REASON = 'the total of the adds that were acknowledged before the read';
const RANGE_REASON = `${EXACT_REASON}, plus any that were concurrent or had an unknown outcome`;

export function explainRead(wrong: WrongRead): Omit<Anomaly, 'type'> {
  const { history, index, read, bounds, isLow } = wrong;
  const key = history.keyAt(index);
  const { certain, possible } = addsAround(wrong);
  const over = plus(read, -sumOf(possible));
  const needed = asFewAsNeeded(certain, isLow ? over : -over);
  // The stated limit cannot be derived without these adds, even if the read is out of bounds anyway.
  const further = isLow && needed.length > 0 ? [] : certain.slice(needed.length);
  const limit = isLow ? bounds.low : bounds.high;
  const deciding = [...needed, ...possible, ...further];
  return {
    message:
      `${keyPrefix(key)}${describeOp(history, index)} returned ${resultOf(history, index)}, ` +
      `but the adds until then put the counter at ${limit} or ${isLow ? 'more' : 'less'}`,
    mismatch: {
      ...wrongValue(
        resultSubject(history, index),
        { kind: 'range', min: bounds.low, max: bounds.high },
        read,
      ),
      reason: bounds.low === bounds.high ? EXACT_REASON : RANGE_REASON,
    },
    steps: [
      ...stepsOf(wrong, { certain, needed: [...needed, ...further], possible }),
      `So it ${isLow ? 'must return at least' : 'can return at most'} ${limit}, but it returned ${resultOf(history, index)}.`,
    ],
    ops: inOrder([index, ...deciding.slice(0, LISTED_MAX).map((add) => add.index)]),
    ...(key === undefined ? {} : { key }),
    rulesOut: ['linearizable'],
    detail: { read, ...bounds, adds: deciding.length },
  };
}

export function explainInterval(
  history: History,
  interval: Interval,
  indeterminate: readonly Add[],
): Omit<Anomaly, 'type'> {
  const { earlier, later, between, concurrent, remainder } = interval;
  const key = history.keyAt(later.index);
  const isFirst = earlier === INITIAL;
  const before = isFirst
    ? 'the counter started at 0'
    : `operation ${earlier.index} had returned ${resultOf(history, earlier.index)}`;
  const returned = `returned ${resultOf(history, later.index)}`;
  const when = isFirst ? 'before the read' : 'between the two reads';
  const uncertain = [...concurrent, ...indeterminate].sort((a, b) => b.index - a.index);
  const adds = [...between, ...uncertain];
  const certain = later.value - remainder;
  const steps = [
    `Before operation ${later.index} began, ${before}.`,
    between.length === 0
      ? `No acknowledged add ran entirely ${when}.`
      : `The acknowledged adds that ran entirely ${when} total ${sumOf(between)}: ${named(between)}.`,
    `Operation ${later.index} ${returned}, so other adds must have changed the counter by ${remainder}.`,
    uncertain.length === 0
      ? 'No other add was concurrent or indeterminate.'
      : `No subset of the concurrent and indeterminate adds has that sum: ${named(uncertain)}.`,
  ];
  return {
    message:
      `${keyPrefix(key)}${describeOp(history, later.index)} ${returned}, but ${before} ` +
      `and ${totalText(between, when)}, ` +
      `so a change of ${remainder} is unexplained`,
    mismatch: {
      ...wrongValue(
        resultSubject(history, later.index),
        uncertain.length === 0
          ? valueSide(certain)
          : `${certain} plus any subset of ${counted(uncertain.length, 'concurrent or indeterminate add')}`,
        later.value,
      ),
      ...(isFirst ? {} : { ops: [earlier.index] }),
    },
    steps,
    ops: inOrder(
      [...(isFirst ? [] : [earlier]), later, ...adds.slice(0, LISTED_MAX)].map(({ index }) => index),
    ),
    ...(key === undefined ? {} : { key }),
    rulesOut: ['linearizable'],
    detail: { read: later.value, earlier: earlier.value, remainder, adds: adds.length },
  };
}

function totalText(acknowledged: readonly Add[], when: string): string {
  return acknowledged.length === 0
    ? `no acknowledged add ran entirely ${when}`
    : `the acknowledged adds ${when} total ${sumOf(acknowledged)}`;
}

export function resultOf(history: History, read: number): string {
  const completion = history.pairOf(read);
  return String(outputAt(history, completion) ?? `${history.valueAt(completion) ?? null} (counted as 0)`);
}

interface Sides {
  readonly certain: readonly Add[];
  /** A sufficient subset of the definite adds. */
  readonly needed: readonly Add[];
  readonly possible: readonly Add[];
}

/**
 * For a read that is too low: increments that succeeded before its invocation, and decrements that may have
 * taken effect. For one that is too high: the converse. Largest first.
 */
function addsAround({ history, index, isLow }: WrongRead): { certain: Add[]; possible: Add[] } {
  const completion = history.pairOf(index);
  const key = history.keyAt(index);
  const certain: Add[] = [];
  const possible: Add[] = [];
  eachClientOp(history, (op) => {
    if (op.index > completion || op.outcome === 'fail' || history.keyAt(op.index) !== key) return;
    const change = changeOf(history, op.index) ?? 0;
    const add = { index: op.index, change };
    if (change === 0) return;
    if (change > 0 !== isLow) possible.push(add);
    else if (op.outcome === 'ok' && op.completion < index) certain.push(add);
  });
  const bySize = (a: Add, b: Add) => Math.abs(b.change) - Math.abs(a.change) || a.index - b.index;
  return { certain: certain.sort(bySize), possible: possible.sort(bySize) };
}

/** The shortest prefix whose absolute sum exceeds `size`. */
function asFewAsNeeded(adds: readonly Add[], size: Sum): readonly Add[] {
  if (size < 0) return [];
  let sum: Sum = 0;
  const enough = adds.findIndex(({ change }) => {
    sum = plus(sum, Math.abs(change));
    return sum > size;
  });
  return enough < 0 ? adds : adds.slice(0, enough + 1);
}

function stepsOf({ history, index, isLow }: WrongRead, { certain, needed, possible }: Sides): string[] {
  const completion = history.pairOf(index);
  const at = timesOf(history, [index, completion]);
  const begun = `By the completion of operation ${index}, at ${at(completion)},`;
  const negative = ' of negative amounts';
  const positive = (isLow ? possible : certain).length > 0 ? ' of positive amounts' : '';
  const away = isLow ? negative : positive;
  const possibleStep =
    possible.length === 0
      ? `${begun} nothing could have been ${isLow ? 'subtracted' : 'added'}.`
      : `${begun} the adds${away} that may have taken effect total ${sumOf(possible)}: ${named(possible)}.`;
  if (needed.length === 0) return [possibleStep];
  const which = needed.length < certain.length ? ', among them ' : ': ';
  const began = `When operation ${index} began, at ${at(index)},`;
  const certainStep = `${began} acknowledged adds${isLow ? positive : negative} totaled ${sumOf(certain)}${which}${named(needed)}.`;
  return isLow ? [certainStep, possibleStep] : [possibleStep, certainStep];
}

/** `operations 0 (5) and 4 (2)`. */
function named(adds: readonly Add[]): string {
  const names = adds.slice(0, NAMED_MAX).map(({ index, change }) => `${index} (${change})`);
  if (adds.length > NAMED_MAX) names.push(counted(adds.length - NAMED_MAX, 'other'));
  return `${adds.length === 1 ? 'operation' : 'operations'} ${listed(names)}`;
}

function sumOf(adds: readonly Add[]): Sum {
  return adds.reduce((sum: Sum, { change }) => plus(sum, change), 0);
}

/**
 * Builds witnesses for counter anomalies. For a read that is too low: the fewest, largest increments that it
 * must have seen, and all decrements that it may have seen. For a read that is too high: the converse.
 */

import type { Mismatch } from '../../src/index.ts';
import { isSettled } from '../lib/facts.ts';
import { wrongValue } from '../lib/mismatch.ts';
import { counted, listed } from '../lib/wording.ts';
import { capital, type Explainer } from './explainer.ts';
import type { ObjectContext } from './object-checker.ts';
import type { Read, Update } from './operations.ts';
import { amountOf } from './operations.ts';

export interface OutOfBounds {
  readonly read: Read;
  readonly bound: number;
  readonly isLow: boolean;
  /** All updates that may have taken effect before the read completed. */
  readonly updates: readonly Update[];
}

/** Maximum updates listed in a witness; thousands may contribute. */
const LISTED_MAX = 100;
const NAMED_MAX = 6;

export function explainOutOfBounds({ explainer, settling }: ObjectContext, wrong: OutOfBounds) {
  const { read, bound, isLow, updates } = wrong;
  const isAgainst = (update: Update) => amountOf(update)! < 0 === isLow;
  const may = updates.filter((update) => isAgainst(update) && amountOf(update) !== 0);
  const must = updates
    .filter((update) => !isAgainst(update) && mustSee(read, update, settling))
    .sort((a, b) => size(b) - size(a));
  const needed = asFewAsNeeded(must, sizeOf(may) + (isLow ? 1 : -1) * (read.value as number));
  const [ups, downs] = isLow ? ['increments', 'decrements'] : ['decrements', 'increments'];
  const name = capital(explainer.operation(read));
  const last = needed.at(-1);
  const at = explainer.completions(read);
  return explainer.evidence({
    ops: [read, ...[...needed, ...may].slice(0, LISTED_MAX)],
    claim:
      `a read ${at(read)} returned ${read.value}, ` +
      `but the updates until then put the counter at ${bound} or ${isLow ? 'more' : 'less'}`,
    mismatch: boundMismatch(explainer, wrong),
    steps: [
      ...(last === undefined
        ? []
        : [
            `${name} had to see ${ups} totaling ${sizeOf(must)}, among them ${named(needed)}.`,
            explainer.mustHaveSeen(read, last),
          ]),
      may.length === 0
        ? `No ${downs} could have taken effect before it completed.`
        : `The ${downs} that had begun when it completed, and not failed, total ${sizeOf(may)}: ${named(may)}.`,
      `So it ${isLow ? 'must return at least' : 'can return at most'} ${bound}, but it returned ${read.value}.`,
    ],
    detail: { read: read.value, bound, updates: needed.length + may.length },
  });
}

/** The read is within its bounds, but no choice of indeterminate updates results in its value. */
export function explainImpossible(
  { explainer }: ObjectContext,
  { read, acknowledged, updates }: Pick<OutOfBounds, 'read' | 'updates'> & { readonly acknowledged: number },
) {
  const must = updates.filter((update) => update.isOk && size(update) > 0);
  const may = updates.filter(({ isOk }) => !isOk);
  const rest = (read.value as number) - acknowledged;
  const last = must.at(-1);
  const at = explainer.completions(read);
  return explainer.evidence({
    ops: [read, ...[...may, ...must].slice(0, LISTED_MAX)],
    claim:
      `a read ${at(read)} returned ${read.value}, but the acknowledged updates total ${acknowledged}, ` +
      `and no combination of those of unknown outcome totals the other ${rest}`,
    mismatch: wrongValue(
      explainer.subject(read),
      `${acknowledged} plus any subset of ${counted(may.length, 'indeterminate update')}`,
      read.value,
    ),
    steps: [
      ...(last === undefined
        ? []
        : [
            `${capital(explainer.operation(read))} had to see ${counted(must.length, 'acknowledged update')} totaling ${acknowledged}.`,
            explainer.mustHaveSeen(read, last),
          ]),
      `The read may also include indeterminate updates of ${listed(may.map((update) => String(amountOf(update))))}.`,
      `No subset of those amounts totals ${rest}, so the read cannot return ${read.value}.`,
    ],
    detail: { read: read.value, acknowledged },
  });
}

/** The read is lower or higher than an earlier read allows. */
export function explainContradiction(
  { explainer }: ObjectContext,
  wrong: OutOfBounds & { readonly before: Read },
) {
  const { read, before, bound, isLow, updates } = wrong;
  const may = updates.filter((update) => amountOf(update)! < 0 === isLow && amountOf(update) !== 0);
  const least = Math.abs(bound - (before.value as number));
  const kind = isLow ? 'decrements' : 'increments';
  const between =
    may.length === 0
      ? `No ${kind} could have taken effect before it completed.`
      : `Of the ${kind} that had begun when it completed, and not failed (${named(may)}), ` +
        `those that ${explainer.operation(before)} need not have seen total ${least}.`;
  const since =
    least === 0 ? `and no ${kind} explain the change` : `and ${kind} explain a change of at most ${least}`;
  const sources = sourcesOf(wrong, sizeOf(may) - least);
  const at = explainer.completions(read, before);
  return explainer.evidence({
    ops: [before, read, ...[...sources, ...may].slice(0, LISTED_MAX)],
    claim: `a read ${at(read)} returned ${read.value}, after a read ${at(before)} had returned ${before.value}, ${since}`,
    mismatch: boundMismatch(explainer, wrong),
    steps: [
      `${capital(explainer.operation(before))} returned ` +
        `${before.value}${sources.length === 0 ? '' : `: ${named(sources)} may account for that`}.`,
      explainer.mustHaveSeen(read, before),
      between,
      `So it ${isLow ? 'must return at least' : 'can return at most'} ${bound}, but it returned ${read.value}.`,
    ],
    detail: { before: before.value, after: read.value, bound },
  });
}

function boundMismatch(explainer: Explainer, { read, bound, isLow }: OutOfBounds): Mismatch {
  return wrongValue(explainer.subject(read), { kind: 'range', [isLow ? 'min' : 'max']: bound }, read.value);
}

/** The fewest updates that explain the earlier read's result, given the opposing updates that it saw. */
function sourcesOf(
  { before, isLow, updates }: OutOfBounds & { readonly before: Read },
  against: number,
): readonly Update[] {
  const begun = updates.filter((update) => update.begin < before.end && amountOf(update)! < 0 !== isLow);
  const value = (isLow ? 1 : -1) * (before.value as number);
  begun.sort((a, b) => size(b) - size(a));
  return asFewAsNeeded(begun, value + against - 1).toSorted((a, b) => a.begin - b.begin);
}

function mustSee(read: Read, update: Update, settling: ObjectContext['settling']): boolean {
  if (!update.isOk || update.end > read.begin) return false;
  const isOwn = read.replica !== undefined && read.replica === update.replica;
  return isOwn || isSettled(settling, update, read);
}

/** The shortest prefix whose sum exceeds the limit. */
function asFewAsNeeded(updates: readonly Update[], limit: number): readonly Update[] {
  if (limit < 0) return [];
  let sum = 0;
  const enough = updates.findIndex((update) => {
    sum += size(update);
    return sum > limit;
  });
  return enough < 0 ? updates : updates.slice(0, enough + 1);
}

/** `operations 0 (5) and 4 (2)`. */
function named(updates: readonly Update[]): string {
  const names = updates.slice(0, NAMED_MAX).map((update) => `${update.begin} (${size(update)})`);
  if (updates.length > NAMED_MAX) names.push(counted(updates.length - NAMED_MAX, 'other'));
  return `${updates.length === 1 ? 'operation' : 'operations'} ${listed(names)}`;
}

function size(update: Update): number {
  return Math.abs(amountOf(update)!);
}

function sizeOf(updates: readonly Update[]): number {
  return updates.reduce((sum, update) => sum + size(update), 0);
}

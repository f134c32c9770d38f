/**
 * Finds the adds that account for a wrong read. An explanation says that some adds were lost, repeated, or
 * applied although they failed. It fits if the read, corrected by their amounts, is a possible total: one
 * that the adds can reach from 0, and also from the baseline, which is the last possible read before it.
 *
 * For example, after adds of 2, 5 and 1, a read of 3 lacks the 5. After adds of 2, 5 and 5, a read of 7 lacks
 * either 5, and the history does not say which. An explanation never affects the verdict.
 */
import type { Misapplied, MisappliedWrite } from '../../src/index.ts';
import { hasSubsetSum } from '../lib/subset-sum.ts';
import { type Add, INITIAL, type Interval, type Read, type Timeline, totalOf } from './timeline.ts';

export type Attribution =
  | { readonly misapplied: Misapplied; readonly baseline: Read }
  /** Too many explanations fit, none fits, the search could not finish, or the fit may be chance. */
  | { readonly unidentified: 'ambiguous' | 'unexplained' | 'undecided' | 'doubtful' };

interface Explanation extends Omit<MisappliedWrite, 'op'> {
  readonly adds: readonly Add[];
}

/** More alternatives than this do not help a reader. */
const ALTERNATIVES_MAX = 6;
/** With more adds than this since the baseline, some group of them would often fit by chance. */
const COMBINED_MAX = 8;
/** The longest series of consecutive adds that an explanation may call lost. */
const SERIES_MAX = 50;
/** Without a limit on its repetitions, an add of 1 would explain every read that is too high. */
export const TIMES_MAX = 100;
/** The number of earlier reads that are tried as the baseline. */
const BASELINES_MAX = 20;
/** The total number of amounts in the subset searches for one read. */
const WORK_MAX = 50_000;

export function attributionOf(timeline: Timeline, failed: readonly Add[], read: Read): Attribution {
  if (!timeline.isExact || !Number.isSafeInteger(read.value)) return { unidentified: 'undecided' };
  const baseline = baselineOf(timeline, read);
  const totals = new PossibleTotals(timeline, baseline, read);
  // If the read is possible as it is, the mistake is in the read with which it was compared.
  if (totals.fits({ adds: [], effect: 'lost' })) return { unidentified: 'unexplained' };
  const singles = totals.fitting(singleMistakes(timeline, failed, read), ALTERNATIVES_MAX + 1);
  // An add that the baseline had already counted is no simpler an explanation than several recent adds.
  const isRecent = singles.some(({ adds }) => adds[0]!.end > baseline.index);
  const groups = isRecent ? [] : totals.fitting(groupMistakes(timeline, baseline, read), 2);
  const simple = [...singles, ...groups];
  const multiples = simple.length > 0 ? [] : fewestRepetitions(totals, timeline, read);
  const all = [...simple, ...multiples];
  if (all.length > (groups.length > 0 ? 1 : ALTERNATIVES_MAX)) return { unidentified: 'ambiguous' };
  if (groups.some((group) => isInterchangeable(group, timeline, read))) return { unidentified: 'ambiguous' };
  if (totals.isUndecided) return { unidentified: 'undecided' };
  if (all.length === 0) return { unidentified: 'unexplained' };
  if (multiples.length > 0 && multiples.every((each) => mayFitByChance(each, timeline, baseline, read)))
    return { unidentified: 'doubtful' };
  const writes = all
    .flatMap(({ adds, ...mistake }) => adds.map(({ index }): MisappliedWrite => ({ op: index, ...mistake })))
    .sort((a, b) => a.op - b.op);
  return { baseline, misapplied: { certainty: all.length === 1 ? 'exact' : 'one-of', writes } };
}

function baselineOf(timeline: Timeline, read: Read): Read {
  let earlier = timeline.readBefore(read.index);
  for (let tried = 0; tried < BASELINES_MAX && earlier !== INITIAL; tried++) {
    if (earlier.low <= earlier.value && earlier.value <= earlier.high) {
      const { uncertain, remainder } = gapOf(timeline, timeline.interval(INITIAL, earlier));
      if (hasSubsetSum(amountsOf(uncertain), remainder) !== false) return earlier;
    }
    earlier = timeline.readBefore(earlier.index);
  }
  return INITIAL;
}

function* singleMistakes(timeline: Timeline, failed: readonly Add[], read: Read): Generator<Explanation> {
  for (const add of timeline.acknowledged.concat(timeline.indeterminate)) {
    if (add.index > read.end) continue;
    yield { adds: [add], effect: 'lost' };
    yield { adds: [add], effect: 'repeated' };
  }
  for (const add of failed) if (add.index < read.end) yield { adds: [add], effect: 'despite-failure' };
}

/**
 * Races and retries hit any of the adds since the baseline. A crash or a stale replica loses a series of
 * consecutive adds, which may begin before the baseline.
 */
function* groupMistakes(timeline: Timeline, baseline: Read, read: Read): Generator<Explanation> {
  const done = timeline.acknowledged.filter(({ end }) => end < read.index).sort((a, b) => a.end - b.end);
  const recent = done.filter(({ end }) => end > baseline.index);
  if (recent.length > COMBINED_MAX) return;
  for (let bits = 1; bits < 1 << recent.length; bits++) {
    const adds = recent.filter((_, i) => bits & (1 << i));
    if (adds.length < 2) continue;
    yield { adds, effect: 'lost' };
    yield { adds, effect: 'repeated' };
  }
  const firstRecent = done.length - recent.length;
  for (let end = firstRecent; end <= done.length; end++)
    for (let start = Math.max(0, end - SERIES_MAX); start < Math.min(firstRecent, end - 1); start++)
      yield { adds: done.slice(start, end), effect: 'lost' };
}

/** The explanations in which one add counts more than twice, and as seldom as possible. */
function fewestRepetitions(totals: PossibleTotals, timeline: Timeline, read: Read): Explanation[] {
  const { value, low, high } = read;
  let adds = timeline.acknowledged.concat(timeline.indeterminate).filter(({ index }) => index < read.end);
  for (let times = 3; times <= TIMES_MAX; times++) {
    adds = adds.filter(
      ({ change }) => (times - 1) * Math.abs(change) <= (change > 0 ? value - low : high - value),
    );
    const explanations = adds
      .filter(({ change }) => totals.isInBounds((1 - times) * change))
      .map((add): Explanation => ({ adds: [add], effect: 'repeated', times }));
    const found = totals.fitting(explanations, ALTERNATIVES_MAX + 1);
    if (found.length > 0) return found;
  }
  return [];
}

/** Old adds are numerous, and the multiples of a small add fill the gaps between the sums of large ones. */
function mayFitByChance(
  { adds, times = 2 }: Explanation,
  timeline: Timeline,
  baseline: Read,
  read: Read,
): boolean {
  const add = adds[0]!;
  const { uncertain } = gapOf(timeline, timeline.interval(baseline, read));
  const isOld = add.end < baseline.index && !uncertain.includes(add);
  return isOld || uncertain.some(({ change }) => Math.abs(change) > times * Math.abs(add.change));
}

/** Amounts locate a group in the history only if no other add could replace its first or its last member. */
function isInterchangeable({ adds }: Explanation, { acknowledged }: Timeline, read: Read): boolean {
  const ends = [adds[0]!.change, adds.at(-1)!.change];
  return acknowledged.some((add) => add.end < read.index && ends.includes(add.change) && !adds.includes(add));
}

/** The part of a read's value that some of the uncertain adds have to account for. */
interface Gap {
  readonly remainder: number;
  readonly uncertain: readonly Add[];
}

function gapOf(timeline: Timeline, { later, concurrent, remainder }: Interval): Gap {
  return { remainder, uncertain: concurrent.concat(timeline.indeterminateFor(later)) };
}

function amountsOf(adds: readonly Add[]): number[] {
  return adds.map(({ change }) => change);
}

/** Tests explanations of one read, within one budget. */
class PossibleTotals {
  /** An explanation was neither confirmed nor refuted, so no other is known to be the only one. */
  isUndecided = false;
  readonly #read: Read;
  readonly #sinceStart: Gap;
  readonly #sinceBaseline: Gap;
  #work = 0;

  constructor(timeline: Timeline, baseline: Read, read: Read) {
    this.#read = read;
    this.#sinceStart = gapOf(timeline, timeline.interval(INITIAL, read));
    this.#sinceBaseline = gapOf(timeline, timeline.interval(baseline, read));
  }

  /** The first explanations that fit. */
  fitting(explanations: Iterable<Explanation>, countMax: number): Explanation[] {
    const found: Explanation[] = [];
    for (const each of explanations) {
      if (this.isUndecided || found.length === countMax) break;
      if (this.fits(each)) found.push(each);
    }
    return found;
  }

  isInBounds(correction: number): boolean {
    const { value, low, high } = this.#read;
    return low <= value + correction && value + correction <= high;
  }

  fits({ adds, effect, times = 2 }: Explanation): boolean {
    const correction = effect === 'lost' ? totalOf(adds) : (1 - times) * totalOf(adds);
    if (!this.isInBounds(correction)) return false;
    const recent = this.#sinceBaseline;
    const isReachable = this.#hasSum(recent.uncertain, recent.remainder + correction);
    this.isUndecided ||= isReachable === undefined;
    if (isReachable !== true) return false;
    // The corrected total has a lost or repeated add once, even if that add is concurrent or indeterminate.
    const { uncertain, remainder } = this.#sinceStart;
    const included = uncertain.filter((add) => adds.includes(add));
    const others = uncertain.filter((add) => !adds.includes(add));
    // After many indeterminate adds this search seldom finishes, and the baseline decides alone.
    return this.#hasSum(others, remainder + correction - totalOf(included)) !== false;
  }

  #hasSum(adds: readonly Add[], target: number): boolean | undefined {
    this.#work += adds.length;
    this.isUndecided ||= this.#work > WORK_MAX;
    return hasSubsetSum(amountsOf(adds), target);
  }
}

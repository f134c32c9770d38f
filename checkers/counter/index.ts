/**
 * Checks counter reads against bounds. A read must see the adds that succeeded before it was invoked, and may
 * also see any non-failed add invoked before it completed. The lower bound is the definite adds plus the
 * possible negative ones; the upper bound is the definite adds plus the possible positive ones.
 *
 * Based on Jepsen's `counter`, which does not support negative amounts and treats a failed add as possible
 * until it fails. The bounds are necessary but not sufficient: two reads within bounds may contradict each
 * other, or no subset of the amounts may sum to the value read. The option `compareReads` detects most
 * such histories; see `compare-reads.ts`.
 *
 * Each key is a separate counter. `add` and `add-and-get` take a number, `increment` and `decrement` take a
 * number or null for 1, and `read` returns the total. A read of null counts as 0, because most stores have no
 * value for a key before its first add.
 */
import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
  TYPE,
} from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { withExcused } from '../lib/excused.ts';
import { nothingExamined, unknownResult, validResult, withSkippedResponses } from '../lib/findings.ts';
import { startsAboveZero } from '../lib/increments.ts';
import { FLAG, INDEX, oneOf, optional, parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { changeOf, inputErrorIn } from './changes.ts';
import { impossibleIntervals } from './compare-reads.ts';
import { excusedAdds } from './excused-adds.ts';
import { explainInterval } from './explain.ts';
import { ReadChecker, type ReadScope } from './read-checker.ts';

const NAME = 'counter';

const ANOMALY_TRAITS: AnomalyTable = {
  'read-too-low': { symptom: 'too-low', severity: 'inconsistency' },
  'read-too-high': { symptom: 'too-high', severity: 'inconsistency' },
  'impossible-read': TRAITS.inconsistent,
};

const READS: readonly ReadScope[] = ['every', 'final'];

/** Selects the reads to check. */
export interface CounterOptions {
  /**
   * `every` (the default), or `final`: only reads invoked after all successful adds completed. A counter that
   * allows stale reads is valid if its final reads lie within the bounds.
   */
  readonly reads?: ReadScope;
  /** Reads invoked before this history index are not checked, as where a history marks its final reads. */
  readonly fromIndex?: number;
  /**
   * Also requires that adds account exactly for the difference of two reads, as in a linearizable counter.
   * It has no effect if only final reads are checked. Default: false; the `counter` workload sets it.
   */
  readonly compareReads?: boolean;
}

export function counter(options: CounterOptions = {}): Checker {
  const { reads = 'every', fromIndex = 0, compareReads = false } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: reads === 'final' ? Object.keys(plugin.anomalies) : [],
    ...configurable(counter, options),
    check(history, context) {
      const result = check(history, context, { reads, fromIndex, compareReads });
      if (fromIndex === 0) return result;
      return {
        ...result,
        summary: `${result.summary}; only the final reads, from operation ${fromIndex} on, are checked`,
      };
    },
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'each read of a counter lies between the sums of acknowledged and of attempted adds',
  anomalies: {
    'read-too-low': 'A read returned less than the sum of the adds acknowledged before it began.',
    'read-too-high': 'A read returned more than the sum of the adds invoked before it completed.',
    'impossible-read':
      'No combination of adds leads from an earlier value to the value read; only with the option `compareReads`.',
  },
  create(options) {
    const { reads, fromIndex, compareReads } = parseOptions(NAME, options, {
      reads: optional(oneOf(READS), 'every'),
      fromIndex: optional(INDEX, 0),
      compareReads: optional(FLAG),
    });
    return counter({ reads, ...(fromIndex > 0 && { fromIndex }), ...(compareReads && { compareReads }) });
  },
  suggest(history, { finalReadsFrom } = {}) {
    if (!isOfCounters(history) || (finalReadsFrom === undefined && startsAboveZero(history)))
      return undefined;
    return finalReadsFrom === undefined ? {} : { fromIndex: finalReadsFrom };
  },
};
export default plugin;

const LOOKED_AT_MAX = 1000;

/** True if adds take numbers and reads return numbers or null. Null alone could also be an empty set. */
function isOfCounters(history: History): boolean {
  const fs = clientFs(history);
  const names = ['add', 'inc', 'increment', 'decrement'];
  if (!fs.has('read') || !names.some((f) => fs.has(f))) return false;
  if (![...fs].every((f) => f === 'read' || names.includes(f))) return false;
  let reads = 0;
  for (let i = 0; i < history.length && (i < LOOKED_AT_MAX || reads === 0); i++) {
    if (!history.isClient(i)) continue;
    const isRead = history.fAt(i) === 'read';
    if (!isRead && history.typeAt(i) === 'invoke' && changeOf(history, i) === undefined) return false;
    if (!isRead || history.typeAt(i) !== 'ok' || (history.valueAt(i) ?? null) === null) continue;
    if (typeof history.valueAt(i) !== 'number') return false;
    reads++;
  }
  return reads > 0;
}

function check(
  history: History,
  { realtime = true }: CheckContext,
  options: Required<CounterOptions>,
): CheckResult {
  const { reads, fromIndex } = options;
  const inputError = inputErrorIn(history);
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  if (!realtime) {
    return unknownResult(NAME, 'the history has no real-time order, so reads have no bounds');
  }
  const checker = new ReadChecker(history, reads);
  const { type } = history.columns();
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    const invocation = type[i] === TYPE.invoke ? i : history.pairOf(i);
    if (invocation < fromIndex && history.fAt(i) === 'read') continue;
    if (type[i] === TYPE.invoke) checker.begin(i);
    else if (type[i] === TYPE.ok) checker.end(history.pairOf(i), i);
  }
  return withSkippedResponses(afterBounds(history, checker, options), checker.malformedRead);
}

/** If all reads are within their bounds, compares them with each other, and estimates what that proves. */
function afterBounds(
  history: History,
  checker: ReadChecker,
  { reads, fromIndex, compareReads }: Required<CounterOptions>,
): CheckResult {
  if (checker.findings.count > 0) return conclusion(checker, reads);
  const timelines = checker.timelines();
  // The replicas of an eventually consistent counter may disagree about an indeterminate add.
  const comparison = reads === 'final' || fromIndex > 0 ? 'inapplicable' : compareReads ? 'on' : 'off';
  for (const timeline of comparison === 'on' ? timelines : []) {
    for (const interval of impossibleIntervals(timeline))
      checker.report('impossible-read', interval.later, () =>
        explainInterval(history, interval, timeline.indeterminateFor(interval.later)),
      );
  }
  if (checker.stats.reads === 0 && fromIndex > 0) {
    const why =
      'no final read succeeded (the option fromIndex=0 checks all reads, and then allows no stale read)';
    return { ...nothingExamined(NAME, 'reads', why), stats: checker.stats };
  }
  const result = conclusion(checker, reads, comparison === 'on' && timelines.every(({ isExact }) => isExact));
  const mayBeExcused =
    result.valid === true && timelines.some(({ indeterminate }) => indeterminate.length > 0);
  return mayBeExcused ? withExcused(result, excusedAdds(timelines, comparison)) : result;
}

function conclusion(checker: ReadChecker, readScope: ReadScope, areCompared = false): CheckResult {
  const { findings, stats, nullReads } = checker;
  const { reads, adds, counters, exactReads } = stats;
  const why = readScope === 'final' ? 'no successful read began after the last add' : 'no read succeeded';
  const scope = `${counted(reads, 'read')} of ${counted(counters, 'counter')} with ${counted(adds, 'add')}`;
  const examined: Examined = { count: reads, unit: 'reads', ifNone: `${why}, so there is nothing to check` };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const exact = exactReads === reads ? 'all' : `${exactReads || 'none'}`;
  const precision = areCompared
    ? 'and no two were found to contradict each other'
    : `and ${exact} of the reads could be compared with an exact total`;
  const note = nullReads === 0 ? '' : `; ${counted(nullReads, 'read')} returned null, which counts as 0`;
  const summary = `${scope}: all within their bounds, ${precision}${note}`;
  return validResult({ checker: NAME, summary, stats, examined });
}

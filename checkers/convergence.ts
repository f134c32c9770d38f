/**
 * Checks the final reads of an eventually consistent set or counter. They are invoked with the value
 * `"final"`, after the last update and a quiet period. A set must then contain every acknowledged element. A
 * counter must equal the sum of the acknowledged adds and some subset of the indeterminate ones.
 *
 * Each final read is checked on its own, so a single replica that never catches up is found. `set-full`
 * calls an element lost only if the very last read lacks it.
 */
import {
  type Anomaly,
  type AnomalyTable,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  TRAITS,
} from '../src/index.ts';
import { eachClientOp } from './lib/client-ops.ts';
import { completionsOf, timesOf } from './lib/describe-op.ts';
import { someValues } from './lib/difference.ts';
import { type Excused, excusedAmongAdds, withExcused } from './lib/excused.ts';
import {
  Findings,
  formatValue,
  malformed,
  nothingExamined,
  unknownResult,
  validResult,
  withSkippedResponses,
} from './lib/findings.ts';
import { lacking, resultSize, resultSubject, valueSide, wrongValue } from './lib/mismatch.ts';
import { parseOptions } from './lib/options.ts';
import { subsetSumsOf } from './lib/subset-sum.ts';
import { counted } from './lib/wording.ts';

const NAME = 'convergence';

const ANOMALY_TRAITS: AnomalyTable = {
  'lost-element': TRAITS.lost,
  'wrong-sum': TRAITS.inconsistent,
};

/** The value with which a final read is invoked. */
export const FINAL = 'final';
/** A witness lists every add if there are no more than this. */
const LISTED_ADDS_MAX = 12;

export function convergence(): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost-element', 'wrong-sum'],
    check,
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'after a quiet period, every final read of a set or counter reflects all acknowledged updates',
  anomalies: {
    'lost-element': 'A final read lacks an element whose add was acknowledged.',
    'wrong-sum': 'A final read is not the sum of the acknowledged adds and any of the indeterminate ones.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return convergence();
  },
};
export default plugin;

/** Invocation indices. */
interface Operations {
  readonly acknowledged: number[];
  readonly indeterminate: number[];
  readonly finalReads: number[];
}

function check(history: History): CheckResult {
  const operations: Operations = { acknowledged: [], indeterminate: [], finalReads: [] };
  const { acknowledged, indeterminate, finalReads } = operations;
  eachClientOp(history, ({ index, outcome }) => {
    if (history.fAt(index) === 'read') {
      if (outcome === 'ok' && history.valueAt(index) === FINAL) finalReads.push(index);
    } else if (outcome !== 'fail') (outcome === 'ok' ? acknowledged : indeterminate).push(index);
  });
  const [first] = finalReads;
  if (first === undefined)
    return nothingExamined(NAME, 'final reads', 'no final read succeeded, so there is nothing to check');
  const late =
    acknowledged.find((add) => history.pairOf(add) > first) ?? indeterminate.find((add) => add > first);
  if (late !== undefined) return unknownResult(NAME, `operation ${late} does not precede the final reads`);
  const results = finalReads.map((read) => resultOf(history, read));
  const isSet = Array.isArray(results.find((each) => Array.isArray(each) || Number.isSafeInteger(each)));
  const fits = (read: number): boolean =>
    (isSet ? Array.isArray : Number.isSafeInteger)(resultOf(history, read));
  const misfit = finalReads.find((read) => !fits(read));
  const problem = `did not return ${isSet ? 'a list' : 'an integer'}`;
  return withSkippedResponses(
    checkReads(history, { ...operations, finalReads: finalReads.filter(fits) }, isSet),
    misfit === undefined ? undefined : malformed({ index: misfit, f: 'read' }, problem),
  );
}

function checkReads(history: History, operations: Operations, isSet: boolean): CheckResult {
  const { acknowledged, indeterminate, finalReads } = operations;
  const findings = new Findings(ANOMALY_TRAITS);
  const outcome = (isSet ? checkSet : checkCounter)(history, operations, findings);
  if (typeof outcome === 'string') return unknownResult(NAME, outcome);
  const stats = {
    acknowledged: acknowledged.length,
    indeterminate: indeterminate.length,
    finalReads: finalReads.length,
  };
  const scope = `${counted(finalReads.length, 'final read')} after ${counted(acknowledged.length, 'acknowledged update')}`;
  const examined: Examined = {
    count: isSet && acknowledged.length === 0 ? 0 : finalReads.length,
    unit: 'final reads',
    ifNone: 'no add succeeded, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const result = validResult({ checker: NAME, summary: `${scope}: none is missing`, stats, examined });
  return outcome === undefined ? result : withExcused(result, outcome);
}

function resultOf(history: History, index: number): unknown {
  return history.valueAt(history.pairOf(index));
}

function checkSet(history: History, { acknowledged, finalReads }: Operations, findings: Findings) {
  for (const read of finalReads) {
    const elements = resultOf(history, read) as readonly unknown[];
    const present = new Set(elements.map((element) => JSON.stringify(element)));
    const missing = acknowledged.filter((add) => !present.has(JSON.stringify(history.valueAt(add))));
    if (missing.length > 0) findings.add('lost-element', () => explainMissing(history, read, missing));
  }
  return undefined;
}

function explainMissing(history: History, read: number, missing: readonly number[]): Omit<Anomaly, 'type'> {
  const add = missing[0]!;
  const element = formatValue(history.valueAt(add));
  const at = timesOf(history, [history.pairOf(add), read]);
  const done = completionsOf(history, [add, read]);
  const all = someValues(missing.map((each) => history.valueAt(each)));
  return {
    message: `the final read ${done(read)} lacks element ${element}, which was added ${done(add)}`,
    mismatch: lacking(
      resultSubject(history, read),
      missing.map((each) => history.valueAt(each)),
      resultSize(history, read),
    ),
    steps: [
      `The add of ${element} was acknowledged at ${at(history.pairOf(add))}.`,
      `The final read began at ${at(read)}, when every node should have had it.`,
      ...(missing.length === 1 ? [] : [`It lacks ${missing.length} acknowledged elements: ${all}.`]),
    ],
    ops: [add, read],
    detail: { missing: missing.length },
  };
}

function checkCounter(history: History, operations: Operations, findings: Findings) {
  const { acknowledged, indeterminate, finalReads } = operations;
  const amountOf = (add: number) => history.valueAt(add) as number;
  const odd = [...acknowledged, ...indeterminate].find((add) => !Number.isSafeInteger(amountOf(add)));
  if (odd !== undefined) return malformed({ index: odd, f: history.fAt(odd) }, 'does not add an integer');
  const magnitude = [...acknowledged, ...indeterminate].reduce(
    (sum, add) => sum + Math.abs(amountOf(add)),
    0,
  );
  if (!Number.isSafeInteger(magnitude))
    return 'the amounts total 2^53 or more, which only the checker counter sums exactly';
  const certain = acknowledged.reduce((sum, add) => sum + amountOf(add), 0);
  const amounts = indeterminate.map(amountOf);
  const low = amounts.reduce((sum, amount) => sum + Math.min(0, amount), certain);
  const high = amounts.reduce((sum, amount) => sum + Math.max(0, amount), certain);
  const mayBeSum = subsetSumsOf(amounts);
  for (const read of finalReads) {
    const value = resultOf(history, read) as number;
    if (mayBeSum(value - certain)) continue;
    const adds = [...acknowledged, ...indeterminate];
    const expected =
      low === high
        ? `the adds total ${certain}`
        : `the acknowledged adds total ${certain}, ` +
          `and no combination of those of unknown outcome totals the other ${value - certain}`;
    findings.add('wrong-sum', () => ({
      message: `the final read ${completionsOf(history, [read])(read)} returned ${value}, but ${expected}`,
      mismatch: wrongValue(
        resultSubject(history, read),
        low === high
          ? valueSide(certain)
          : `${certain} plus any subset of ${counted(amounts.length, 'indeterminate add')}`,
        value,
      ),
      steps: [
        `The sum of ${counted(acknowledged.length, 'acknowledged add')} is ${certain}.`,
        amounts.length === 0
          ? 'No add is indeterminate.'
          : `No subset of the indeterminate adds, ${formatValue(amounts)}, totals ${value - certain}, which is ${value} minus ${certain}.`,
      ],
      ops: [...(adds.length <= LISTED_ADDS_MAX ? adds.sort((a, b) => a - b) : []), read],
      detail: { value, low, high },
    }));
  }
  const surpluses = [...new Set(finalReads.map((read) => (resultOf(history, read) as number) - certain))];
  return excusedAdds(
    acknowledged.map(amountOf).filter((amount) => amount !== 0),
    (error) => surpluses.every((surplus) => mayBeSum(surplus + error)),
  );
}

/** `hides` says whether the final reads would still pass if they were off by this error. */
function excusedAdds(amounts: readonly number[], hides: (error: number) => boolean): Excused {
  const magnitude = amounts.reduce((sum, amount) => sum + Math.abs(amount), 0);
  return {
    ...excusedAmongAdds(amounts, (amount) => hides(-amount) || hides(amount)),
    advice: 'a run with a lower --rate or --time-limit has fewer indeterminate adds',
    findsLargerErrors: !hides(-magnitude) || !hides(magnitude),
  };
}

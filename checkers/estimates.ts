/**
 * Checks approximate counters that do not store keys. A count-min sketch never underestimates, and rarely
 * overestimates by more than a fraction of the total count. A HyperLogLog has a relative error. Operations:
 * `count` with {key, amount}, `estimate` with {key}, and `distinct`, which returns the number of distinct
 * keys.
 *
 * The true value lies between what had definitely been counted at the estimate's invocation and what may have
 * been counted by its completion.
 */

import {
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  NEMESIS_PROCESS,
  NONE,
  TYPE,
} from '../src/index.ts';
import { describeOp } from './lib/describe-op.ts';
import { Findings, formatValue, malformed, unknownResult, validResult } from './lib/findings.ts';
import { type Response, skippingMalformed } from './lib/malformed-responses.ts';
import { outOfRange } from './lib/mismatch.ts';
import { optional, POSITIVE, parseOptions } from './lib/options.ts';
import { counted } from './lib/wording.ts';

const NAME = 'estimates';
/** e / 2048: the error bound of a count-min sketch of width 2048. */
const COUNT_RATIO = 0.001_33;
/** Five standard errors of a HyperLogLog with 4096 registers. */
const DISTINCT_RATIO = 0.08;
/** Absolute error allowed when there are few keys. */
const DISTINCT_MIN = 3;

/** Options of `estimates`. */
export interface EstimatesOptions {
  /** Allowed overestimate of a key's count, as a fraction of the total count. */
  readonly countRatio?: number;
  /** Allowed relative error in the number of distinct keys. */
  readonly distinctRatio?: number;
}

export function estimates(options: EstimatesOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: {
      'too-low': { symptom: 'too-low', severity: 'inconsistency' },
      'too-high': { symptom: 'too-high', severity: 'inconsistency' },
    },
    curableByWaiting: [],
    ...configurable(estimates, options),
    check: skippingMalformed(isMalformed, (history) => check(history, options)),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'approximate counters stay within their error bound',
  anomalies: {
    'too-low': 'An estimate was lower than the acknowledged count.',
    'too-high': 'An estimate exceeded the attempted count by more than the error bound.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      countRatio: optional(POSITIVE, COUNT_RATIO),
      distinctRatio: optional(POSITIVE, DISTINCT_RATIO),
    });
    return estimates(parsed);
  },
};
export default plugin;

/** Sums per key and in total. */
class Sums {
  readonly #byKey = new Map<string, number>();
  total = 0;

  add(key: string, amount: number): void {
    this.#byKey.set(key, this.of(key) + amount);
    this.total += amount;
  }

  of(key: string): number {
    return this.#byKey.get(key) ?? 0;
  }

  get keys(): number {
    return this.#byKey.size;
  }
}

/** What had definitely been counted at the estimate's invocation. */
interface RequestArgs {
  readonly least: number;
}

class Scan {
  readonly findings = new Findings();
  scope = 0;
  inputError: string | undefined;
  readonly #history: History;
  readonly #bounds: Required<EstimatesOptions>;
  readonly #certain = new Sums();
  readonly #possible = new Sums();
  readonly #requested = new Map<number, RequestArgs>();

  constructor(history: History, bounds: Required<EstimatesOptions>) {
    this.#history = history;
    this.#bounds = bounds;
  }

  onInvoke(index: number): void {
    const history = this.#history;
    const f = history.fAt(index);
    const { key, amount } = fieldsOf(history.valueAt(index));
    if (f === 'count' && key !== undefined && amount !== undefined) {
      if (history.outcomeOf(index) !== 'fail') this.#possible.add(key, amount);
    } else if (f === 'distinct') this.#requested.set(index, { least: this.#certain.keys });
    else if (f === 'estimate' && key !== undefined)
      this.#requested.set(index, { least: this.#certain.of(key) });
    else
      this.inputError ??= malformed(
        { index, f },
        `has an invalid value: ${formatValue(history.valueAt(index))}`,
      );
  }

  onOk(index: number, completion: number): void {
    const history = this.#history;
    const { key = '', amount = 0 } = fieldsOf(history.valueAt(index));
    if (history.fAt(index) === 'count') {
      this.#certain.add(key, amount);
      return;
    }
    const value = history.valueAt(completion);
    const requested = this.#requested.get(index);
    if (typeof value !== 'number' || requested === undefined) {
      this.inputError ??= malformed(
        { index, f: history.fAt(index) },
        `returned ${formatValue(value)}, which is not a number`,
      );
      return;
    }
    this.scope++;
    const { least, most } =
      history.fAt(index) === 'distinct' ? this.#keys(requested) : this.#count(key, requested);
    if (value >= least && value <= most) return;
    const isLow = value < least;
    this.findings.add(isLow ? 'too-low' : 'too-high', () => ({
      message:
        `${describeOp(history, index)} returned ${value}, and ${isLow ? 'at least' : 'at most'} ` +
        `${isLow ? Math.ceil(least) : Math.floor(most)} was expected`,
      mismatch: outOfRange(
        `the result of ${describeOp(history, index)}`,
        Number.isInteger(value)
          ? { min: Math.max(0, Math.ceil(least)), max: Math.floor(most) }
          : { min: least, max: most },
        value,
      ),
      ops: [index],
      detail: { value, least, most },
    }));
  }

  #count(key: string, { least }: RequestArgs): { least: number; most: number } {
    return { least, most: this.#possible.of(key) + this.#bounds.countRatio * this.#possible.total };
  }

  #keys({ least }: RequestArgs): { least: number; most: number } {
    const { distinctRatio } = this.#bounds;
    return {
      least: least * (1 - distinctRatio) - DISTINCT_MIN,
      most: this.#possible.keys * (1 + distinctRatio) + DISTINCT_MIN,
    };
  }
}

function fieldsOf(value: unknown): { key?: string; amount?: number } {
  const { key, amount } = (typeof value === 'object' && value !== null ? value : {}) as Record<
    string,
    unknown
  >;
  return {
    ...(typeof key === 'string' ? { key } : {}),
    ...(typeof amount === 'number' && Number.isFinite(amount) && amount >= 0 ? { amount } : {}),
  };
}

function check(history: History, options: EstimatesOptions): CheckResult {
  const scan = new Scan(history, { countRatio: COUNT_RATIO, distinctRatio: DISTINCT_RATIO, ...options });
  const { type, process, pair } = history.columns();
  for (let i = 0; i < history.length && scan.inputError === undefined; i++) {
    if (process[i] === NEMESIS_PROCESS) continue;
    if (type[i] === TYPE.invoke) scan.onInvoke(i);
    else if (type[i] === TYPE.ok && pair[i] !== NONE) scan.onOk(pair[i]!, i);
  }
  if (scan.inputError !== undefined) return unknownResult(NAME, scan.inputError);
  const scope = counted(scan.scope, 'estimate');
  const stats = { estimates: scan.scope };
  const examined: Examined = {
    count: scan.scope,
    unit: 'estimates',
    ifNone: 'no estimate was returned, so there is nothing to check',
  };
  if (scan.findings.count > 0) return scan.findings.result({ checker: NAME, scope, stats, examined });
  return validResult({ checker: NAME, summary: `${scope} within their bounds`, stats, examined });
}

function isMalformed({ f, value }: Response): boolean {
  return f !== 'count' && typeof value !== 'number';
}

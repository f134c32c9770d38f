/** Turns a function over a history's operations into a checker. */

import { type History, NONE } from '../history/history.ts';
import type { CompletionType, Key } from '../history/op.ts';
import { counted } from '../wording.ts';
import type { Checker } from './checker.ts';
import { withExamined } from './examined.ts';
import type { Anomaly, CheckResult } from './verdict.ts';

/** A client operation: its invocation together with its completion. */
export interface CompletedOp {
  /** The history index of the invocation. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key: Key | undefined;
  /** The argument. */
  readonly value: unknown;
  /** `ok`: it happened. `fail`: it did not. `info`: it may take effect at any later time, or never. */
  readonly outcome: CompletionType;
  /** The result; undefined unless the outcome is `ok`. */
  readonly output: unknown;
  readonly error: string | undefined;
  readonly startNs: number;
  /** Infinity if the outcome is `info`. */
  readonly endNs: number;
}

/** One violation of an invariant. */
export interface Violation {
  /** One sentence that states the contradiction, with its values. */
  readonly message: string;
  /** The smallest set of operations that shows it. The report highlights them. */
  readonly ops?: readonly CompletedOp[];
}

const ANOMALIES_MAX = 100;

/** The client operations of a history, in order of invocation. */
export function completedOps(history: History): CompletedOp[] {
  const ops: CompletedOp[] = [];
  for (let index = 0; index < history.length; index++) {
    if (!history.isClient(index) || history.typeAt(index) !== 'invoke') continue;
    const [outcome, end] = [history.outcomeOf(index), history.pairOf(index)];
    ops.push({
      index,
      process: history.processAt(index) as number,
      f: history.fAt(index),
      key: history.keyAt(index),
      value: history.valueAt(index),
      outcome,
      output: outcome === 'ok' ? history.valueAt(end) : undefined,
      error: end === NONE ? undefined : history.errorAt(end),
      startNs: history.timeNsAt(index),
      endNs: outcome === 'info' ? Infinity : history.timeNsAt(end),
    });
  }
  return ops;
}

/**
 * A checker that is valid if `findViolations` returns or yields nothing. `name` is also the type of the
 * anomalies that it reports.
 */
export function invariant(
  name: string,
  findViolations: (ops: readonly CompletedOp[]) => Iterable<Violation>,
): Checker {
  return {
    name,
    check(history) {
      const ops = completedOps(history);
      // The user's function may rely on a successful operation.
      const count = ops.some(({ outcome }) => outcome === 'ok') ? ops.length : 0;
      const violations = count > 0 ? validated(findViolations(ops)) : [];
      const summary =
        violations.length === 0
          ? `holds for ${ops.length} operations`
          : `${counted(violations.length, 'violation')} in ${ops.length} operations`;
      const anomalies = violations.slice(0, ANOMALIES_MAX).map((each) => anomalyOf(name, each));
      const stats = { anomalyCounts: { [name]: violations.length } };
      const isTruncated = violations.length > anomalies.length;
      const result: CheckResult = {
        checker: name,
        valid: violations.length === 0,
        summary,
        anomalies,
        ...(isTruncated && { stats }),
      };
      return withExamined(result, { count, unit: 'operations', ifNone: 'no operation succeeded' });
    },
  };
}

/** JavaScript callers may return a boolean or strings, which must not pass for "no violations". */
function validated(result: Iterable<Violation>): Violation[] {
  const isIterable = typeof result === 'object' && result !== null && Symbol.iterator in result;
  const violations = isIterable ? [...result] : [];
  const isViolation = (each: Violation) =>
    typeof each?.message === 'string' && (each.ops ?? []).every((op) => Number.isInteger(op?.index));
  if (isIterable && violations.every(isViolation)) return violations;
  throw new TypeError('an invariant must return or yield objects like { message, ops: [op] }');
}

function anomalyOf(type: string, { message, ops = [] }: Violation): Anomaly {
  const key = ops[0]?.key;
  const hasOneKey = key !== undefined && ops.every((op) => op.key === key);
  const indices = [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b);
  return { type, message, ops: indices, ...(hasOneKey ? { key } : {}) };
}

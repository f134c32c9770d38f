/**
 * What a headline and its message claim, restated as a condition on the plain history. Claims share no code
 * with the checkers or the views.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Anomaly, FaultRecord, LogLine } from '../../../src/index.ts';
import type { PlainOp, PlainOps } from '../plain-ops.ts';

export interface Facts {
  readonly checker: string;
  readonly anomaly: Anomaly;
  readonly ops: PlainOps;
  readonly faults: readonly FaultRecord[];
  readonly logs: readonly LogLine[];
}

export interface Subject extends Facts {
  /** The operations of the witness, in order of invocation. */
  readonly named: readonly PlainOp[];
  /** The last of them. */
  readonly last: PlainOp;
  /** The client operations on the same object. */
  readonly onKey: readonly PlainOp[];
  /** The groups of the pattern in the message, parsed if they are JSON. Throws if it does not match. */
  says<Groups extends unknown[] = number[]>(pattern: RegExp): Groups;
}

export type Claim = (subject: Subject) => boolean;

/** By headline. */
export type Claims = Readonly<Record<string, Claim>>;

/**
 * For a headline that only names the type of the anomaly. The checker's fuzzer compares that with the
 * definition, and the sentences of the witness are checked like all others.
 */
export const byReference: Claim = ({ named }) => named.length > 0;

export function subjectOf(facts: Facts): Subject {
  const { anomaly, ops } = facts;
  const named = anomaly.ops.toSorted((a, b) => a - b).map((op) => ops.at(op));
  return {
    ...facts,
    named,
    last: named.at(-1)!,
    onKey: ops.all.filter(({ key }) => key === named[0]?.key),
    says<Groups>(pattern: RegExp) {
      const match = pattern.exec(anomaly.message);
      if (match === null) throw new Error(`"${anomaly.message}" does not match ${pattern}`);
      return match.slice(1).map(parsed) as Groups;
    },
  };
}

export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

export const isEqual = isDeepStrictEqual;
export const isOk = ({ outcome }: PlainOp) => outcome === 'ok';
export const sum = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);
export const count = (list: unknown, value: unknown) =>
  [list].flat().filter((item) => isEqual(item, value)).length;
export const withF = (ops: readonly PlainOp[], ...fs: string[]) => ops.filter(({ f }) => fs.includes(f));

/** Those that succeeded before `op` began. */
export const doneBefore = (ops: readonly PlainOp[], op: PlainOp) =>
  ops.filter((each) => isOk(each) && each.end < op.index);

/** Those that may have taken effect before `op` completed. */
export const possibleBefore = (ops: readonly PlainOp[], op: PlainOp) =>
  ops.filter((each) => each.outcome !== 'fail' && each.index < op.end);

/** Whether the condition holds for two different items, in either order. */
export function somePair<T>(items: readonly T[], holds: (a: T, b: T) => boolean): boolean {
  return items.some((a, i) => items.some((b, j) => i !== j && holds(a, b)));
}

/** Whether a value occurs anywhere in a JSON value. */
export function contains(json: unknown, value: unknown): boolean {
  if (isEqual(json, value)) return true;
  return (
    typeof json === 'object' && json !== null && Object.values(json).some((item) => contains(item, value))
  );
}

/**
 * Compares register reads invoked after convergence: two reads that observed each other's writes must return
 * the same result. Among reads with equal results, the one with the most settled facts represents the rest.
 */
import { canonicalText } from '../lib/canonical.ts';
import type { Read } from './operations.ts';
import type { RegisterValue } from './register-values.ts';

/** A read and the values it returned, each of which was written once. */
export interface LateRead {
  readonly read: Read;
  readonly values: readonly RegisterValue[];
  /** Number of facts settled at its invocation. */
  readonly settled: number;
}

/** Number of distinct results retained, most recent first. */
const CLASSES_MAX = 8;

export class RegisterAgreement {
  readonly #classes = new Map<string, LateRead>();

  /** Returns the reads that contradict this one. */
  add(late: LateRead): readonly LateRead[] {
    const name = namesOf(late.values);
    const last = this.#classes.get(name);
    const wrong = [...this.#classes.values()].filter((other) => other !== last && contradict(other, late));
    this.#classes.delete(name);
    this.#classes.set(name, last === undefined || last.settled <= late.settled ? late : last);
    if (this.#classes.size > CLASSES_MAX) this.#classes.delete(this.#classes.keys().next().value!);
    return wrong;
  }
}

function contradict(one: LateRead, other: LateRead): boolean {
  const isPlain = one.values.every((value) => value.isPlain);
  return isPlain && hasAll(one, other) && hasAll(other, one);
}

/** True if `one` had observed the writes of all values that `other` returned. */
function hasAll(one: LateRead, other: LateRead): boolean {
  return other.values.every(({ settledAt }) => settledAt <= one.settled);
}

function namesOf(values: readonly RegisterValue[]): string {
  return [...new Set(values.map(({ value }) => canonicalText(value)))].sort().join();
}

/**
 * Strong convergence: replicas that have seen the same updates have the same state. If reads report `seen`,
 * two reads of an object with equal `seen` must return equal values.
 */
import { canonicalText } from '../lib/canonical.ts';
import { formatValue } from '../lib/findings.ts';
import { unequal } from '../lib/mismatch.ts';
import type { ObjectContext } from './object-checker.ts';
import type { Read } from './operations.ts';

export class SeenValues {
  readonly #context: ObjectContext;
  readonly #textOf: (value: unknown) => string;
  /** The first read with each `seen` value. */
  readonly #reads = new Map<string, Read>();

  constructor(context: ObjectContext, textOf: (value: unknown) => string) {
    this.#context = context;
    this.#textOf = textOf;
  }

  read(read: Read): void {
    if (read.seen === undefined || read.seen === null) return;
    const seen = canonicalText(read.seen);
    const before = this.#reads.get(seen);
    if (before === undefined) this.#reads.set(seen, read);
    else if (this.#textOf(before.value) !== this.#textOf(read.value)) {
      this.#context.findings.add('strong-convergence', () => this.#explain(before, read));
    }
  }

  #explain(before: Read, read: Read) {
    const { explainer } = this.#context;
    const { both, time, difference } = explainer.disagreement(before, read);
    return explainer.evidence({
      ops: [before, read],
      claim: `${both} had seen the same updates by ${time}, but ${difference}`,
      mismatch: unequal(explainer.subject(read, before), before.value, read.value),
      steps: [
        `Operations ${before.begin} and ${read.begin} both reported these updates as seen: ${formatValue(read.seen)}.`,
        'Replicas that have seen the same updates, in any order, must have the same state.',
      ],
      detail: { seen: read.seen, values: [before.value, read.value] },
    });
  }
}

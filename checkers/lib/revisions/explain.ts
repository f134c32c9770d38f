/** Builds witnesses: a one-sentence explanation of each violation, with the operations involved. */
import type { Anomaly, History } from '../../../src/index.ts';
import { describeOp, inOrder } from '../describe-op.ts';
import { formatValue } from '../findings.ts';
import type { Known } from './known-changes.ts';
import type { Change, Completed } from './operations.ts';

type Evidence = Omit<Anomaly, 'type'>;

/** `3 to key 7 at revision 12`, `key 7 deleted at revision 12`. */
export function describeChange([revision, key, value]: Change): string {
  return value === null
    ? `that key ${key} was deleted at revision ${revision}`
    : `${formatValue(value)} in key ${key} at revision ${revision}`;
}

export class Explainer {
  readonly #history: History;

  constructor(history: History) {
    this.#history = history;
  }

  phantom(change: Change, by: Completed): Evidence {
    const why = change[2] === null ? 'which had not been requested' : 'which had not been written';
    return this.evidence(by, `shows ${describeChange(change)}, ${why}`);
  }

  split(known: Known, change: Change, by: Completed): Evidence {
    const [revision] = known.change;
    const other = revision === change[0] ? describeChange(known.change) : `the same at revision ${revision}`;
    // An operation that shows one key of a write implies the other keys.
    const text = `implies ${describeChange(change)}, but operation ${known.by.index} implies ${other}`;
    return this.evidence(by, text, known.by.index);
  }

  /** A witness made of a sentence about the operation, and the operations that contradict it. */
  evidence({ index }: Completed, text: string, ...others: readonly number[]): Evidence {
    return {
      message: `${describeOp(this.#history, index)} ${text}`,
      ops: inOrder([index, ...others]),
      detail: { op: index },
    };
  }
}

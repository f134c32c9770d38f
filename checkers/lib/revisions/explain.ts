/** Builds witnesses: a one-sentence explanation of each violation, with the operations involved. */

import type { Anomaly, History, Mismatch } from '../../../src/index.ts';
import { describeOp, inOrder } from '../describe-op.ts';
import { formatValue } from '../findings.ts';
import { inWords } from '../mismatch.ts';
import type { Known } from './known-changes.ts';
import type { Change, Completed } from './operations.ts';

type Evidence = Omit<Anomaly, 'type'>;

/** `3 to key 7 at revision 12`, `key 7 deleted at revision 12`. */
export function describeChange([revision, key, value]: Change): string {
  return value === null
    ? `that key ${key} was deleted at revision ${revision}`
    : `${formatValue(value)} in key ${key} at revision ${revision}`;
}

/** `describeChange` as a noun phrase. */
export function changeText(change: Change | undefined): string {
  if (change === undefined) return 'no value';
  return change[2] === null
    ? `the deletion of key ${change[1]} at revision ${change[0]}`
    : describeChange(change);
}

export class Explainer {
  readonly #history: History;

  constructor(history: History) {
    this.#history = history;
  }

  phantom(change: Change, by: Completed): Evidence {
    const why = change[2] === null ? 'which had not been requested' : 'which had not been written';
    const mismatch = inWords(
      `the changes that operation ${by.index} shows`,
      'only changes that a client made',
      changeText(change),
    );
    return this.evidence(by, `shows ${describeChange(change)}, ${why}`, mismatch);
  }

  split(known: Known, change: Change, by: Completed): Evidence {
    const [revision] = known.change;
    const other = revision === change[0] ? describeChange(known.change) : `the same at revision ${revision}`;
    // An operation that shows one key of a write implies the other keys.
    const text = `implies ${describeChange(change)}, but operation ${known.by.index} implies ${other}`;
    const mismatch = inWords(
      `the change that operation ${by.index} implies`,
      `${changeText(known.change)}, as in operation ${known.by.index}`,
      changeText(change),
    );
    return this.evidence(by, text, mismatch, known.by.index);
  }

  /** A witness made of a sentence about the operation, and the operations that contradict it. */
  evidence({ index }: Completed, text: string, mismatch: Mismatch, ...others: readonly number[]): Evidence {
    return {
      message: `${describeOp(this.#history, index)} ${text}`,
      mismatch,
      ops: inOrder([index, ...others]),
      detail: { op: index },
    };
  }
}

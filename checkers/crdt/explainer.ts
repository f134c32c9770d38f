/** Formats operations for the checker's explanations, and builds its witnesses. */
import type { Anomaly, History, Key } from '../../src/index.ts';
import { describeOp, inOrder, keyPrefix } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { msOf } from '../lib/wording.ts';
import type { Read, Update } from './operations.ts';

export interface Argument {
  readonly ops: readonly { readonly begin: number }[];
  readonly claim: string;
  readonly steps: readonly string[];
  readonly detail: object;
}

export class Explainer {
  readonly #history: History;
  readonly #key: Key | undefined;

  constructor(history: History, key: Key | undefined) {
    this.#history = history;
    this.#key = key;
  }

  /** `process 2's read, operation 8, of replica "n1"` */
  op({ begin, replica }: Read | Update): string {
    const at = replica === undefined ? '' : ` at replica ${formatValue(replica)},`;
    return `${describeOp(this.#history, begin)}${at}`;
  }

  /** `operation 8 at replica "n1"` */
  operation({ begin, replica }: Read | Update): string {
    return `operation ${begin}${replica === undefined ? '' : ` at replica ${formatValue(replica)}`}`;
  }

  /** Explains why an operation must have seen what was certain when another completed. */
  mustHaveSeen(read: Read | Update, known: Read | Update): string {
    const name = capital(this.operation(read));
    if (read.replica !== undefined && read.replica === known.replica) {
      return `${name} began after ${this.operation(known)} had completed: a replica must not lose updates.`;
    }
    const gapMs = Math.floor(msOf(read.beginNs - known.endNs));
    return (
      `${name} began ${gapMs} ms after ${this.operation(known)} had completed, and long enough after the last ` +
      'fault: by then all replicas must have converged.'
    );
  }

  evidence({ ops, claim: text, steps, detail }: Argument): Omit<Anomaly, 'type'> {
    return {
      message: `${keyPrefix(this.#key)}${text}`,
      steps,
      ops: inOrder(ops.map(({ begin }) => begin)),
      ...(this.#key === undefined ? {} : { key: this.#key }),
      detail,
    };
  }
}

export function capital(text: string): string {
  return text[0]!.toUpperCase() + text.slice(1);
}

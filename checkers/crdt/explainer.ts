/** Formats operations for the checker's explanations, and builds its witnesses. */
import type { Anomaly, History, Key, Mismatch } from '../../src/index.ts';
import { completionsOf, describeOp, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { describeDifference } from '../lib/difference.ts';
import { formatValue } from '../lib/findings.ts';
import { resultSubject } from '../lib/mismatch.ts';
import type { ReplicaName } from '../lib/replica-read.ts';
import { msOf } from '../lib/wording.ts';
import type { Read, Update } from './operations.ts';

export interface Argument {
  readonly ops: readonly { readonly begin: number }[];
  readonly claim: string;
  readonly mismatch: Mismatch;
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

  /** Formats where and when each of these operations completed: `on n1 at 2.33 s`. */
  completions(...ops: readonly (Read | Update)[]): (op: Read | Update) => string {
    const invocations = ops.map(({ begin }) => begin);
    const text = completionsOf(this.#history, invocations);
    return ({ begin, replica }) => text(begin, replica === undefined ? undefined : replicaText(replica));
  }

  /** The parts of a sentence about two reads that disagree: who read, by when, and how the values differ. */
  disagreement(a: Read, b: Read): { both: string; time: string; difference: string } {
    const [one, other] = [this.#reader(a), this.#reader(b)];
    const [first, second] = one === other ? ['one', 'the other'] : [one, other];
    const ofElements =
      Array.isArray(a.value) &&
      Array.isArray(b.value) &&
      describeDifference({ holder: first, elements: a.value }, { holder: second, elements: b.value });
    const end = Math.max(a.end, b.end);
    return {
      both: one === other ? `two reads of ${one}` : `${one} and ${other}`,
      time: timesOf(this.#history, [end])(end),
      difference:
        ofElements ||
        `${first} returned ${formatValue(a.value)} and ${second} returned ${formatValue(b.value)}`,
    };
  }

  /** The subject of a mismatch. `other` is a read whose result this one must equal. */
  subject(read: Read, other?: Read): string {
    const result = resultSubject(this.#history, read.begin);
    return other === undefined
      ? result
      : `${result}, which must agree with ${describeOp(this.#history, other.begin)}`;
  }

  #reader({ begin, replica, process }: Read): string {
    return replica === undefined
      ? (this.#history.nodeOf(begin) ?? `process ${process}`)
      : replicaText(replica);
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

  evidence({ ops, claim: text, mismatch, steps, detail }: Argument): Omit<Anomaly, 'type'> {
    return {
      message: `${keyPrefix(this.#key)}${text}`,
      mismatch,
      steps,
      ops: inOrder(ops.map(({ begin }) => begin)),
      ...(this.#key === undefined ? {} : { key: this.#key }),
      detail,
    };
  }
}

/** `n1`, `replica 1`. A bare number would read as a value. */
export function replicaText(replica: ReplicaName): string {
  return typeof replica === 'number' ? `replica ${replica}` : replica;
}

export function capital(text: string): string {
  return text[0]!.toUpperCase() + text.slice(1);
}

/**
 * Builds the explanation of one anomaly. Transactions are named T1, T2, … in order of first mention. Every
 * sentence includes the values, so a reader can verify it against the history.
 */
import {
  type Anomaly,
  type History,
  type Key,
  type Mismatch,
  type MismatchSide,
  NONE,
  TYPE,
} from '../../../src/index.ts';
import { describeOp } from '../describe-op.ts';
import { resultSubject, wrongValue } from '../mismatch.ts';
import { counted } from '../wording.ts';
import type { Recorded } from './recorded.ts';

/** Further micro-operations of a transaction are only counted. */
const MICROS_MAX = 12;

/** The conclusion of a proof. */
export interface Conclusion {
  readonly type: string;
  readonly message: string;
  readonly mismatch: Mismatch;
  readonly rulesOut: readonly string[];
  readonly edges?: Anomaly['edges'];
  readonly key?: Key;
  readonly detail?: Readonly<Record<string, unknown>>;
}

export class ExplanationBuilder {
  readonly recorded: Recorded;
  readonly #history: History;
  readonly #labels = new Map<number, string>();
  readonly #steps: string[] = [];
  /** True if the proof relies on session order. */
  usesSessions = false;

  constructor(history: History, recorded: Recorded) {
    this.#history = history;
    this.recorded = recorded;
  }

  name(txn: number): string {
    const known = this.#labels.get(txn);
    if (known !== undefined) return known;
    const name = `T${this.#labels.size + 1}`;
    this.#labels.set(txn, name);
    return name;
  }

  /** History index of the invocation. */
  op(txn: number): number {
    return this.recorded.txns.op[txn]!;
  }

  /** Adds a sentence unless it is a duplicate. */
  say(sentence: string): void {
    if (!this.#steps.includes(sentence)) this.#steps.push(sentence);
  }

  /** Formats a read as `x = 3`, given its index in `Observations.reads`. */
  readText(read: number): string {
    return this.recorded.txns.versions.text(this.recorded.seen.reads[read]!);
  }

  /** Formats the last write by `txn` of the key that this read has. */
  writeText(txn: number, read: number): string {
    return this.recorded.txns.versions.text(this.writtenVersion(txn, read));
  }

  writtenVersion(txn: number, read: number): number {
    const { at, micros, versions } = this.recorded.txns;
    const key = versions.keyOf(this.recorded.seen.reads[read]!);
    const own = Array.from(micros.subarray(at[txn]!, at[txn + 1]!));
    return ~own.findLast((micro) => micro < 0 && versions.keyOf(~micro) === key)!;
  }

  /** `T1, process 3's txn on n2 (op 12)` */
  describe(txn: number): string {
    return `${this.name(txn)}, ${describeOp(this.#history, this.op(txn))}`;
  }

  /** The mismatch of a transaction that read this version. */
  wrongRead(txn: number, version: number, expected: MismatchSide | string): Mismatch {
    const { versions } = this.recorded.txns;
    const subject = resultSubject(this.#history, this.op(txn), versions.keyName(versions.keyOf(version)));
    return wrongValue(subject, expected, versions.valueOf(version));
  }

  process(txn: number): string {
    return String(this.#history.processAt(this.op(txn)));
  }

  keyOfRead(read: number): Key {
    const { versions } = this.recorded.txns;
    return versions.keyName(versions.keyOf(this.recorded.seen.reads[read]!));
  }

  /** The first external read of `reader` from `writer`. */
  readFrom({ reader, writer }: { readonly reader: number; readonly writer: number }): number {
    const { readsAt, from } = this.recorded.seen;
    for (let read = readsAt[reader]!; read < readsAt[reader + 1]!; read++) {
      if (from[read] === writer) return read;
    }
    return NONE;
  }

  sessionClause({ before, after }: { readonly before: number; readonly after: number }): string {
    this.usesSessions = true;
    const process = this.#history.processAt(this.op(after));
    return `process ${process} began ${this.name(after)} after ${this.name(before)}`;
  }

  readClause({ reader, writer }: { readonly reader: number; readonly writer: number }): string {
    const text = this.readText(this.readFrom({ reader, writer }));
    return `${this.name(reader)} read ${text}, which ${this.name(writer)} wrote`;
  }

  anomaly({ type, message, mismatch, rulesOut, edges, key, detail }: Conclusion): Anomaly {
    const transactions = [...this.#labels.keys()];
    return {
      type,
      message,
      mismatch,
      steps: [...transactions.map((txn) => `${this.name(txn)} is ${this.#noun(txn)}.`), ...this.#steps],
      ops: transactions.map((txn) => this.op(txn)).sort((a, b) => a - b),
      ...(key === undefined ? {} : { key }),
      ...(edges === undefined ? {} : { edges }),
      rulesOut,
      detail: {
        transactions: transactions.map((txn) => ({ name: this.name(txn), op: this.op(txn) })),
        ...detail,
      },
    };
  }

  /** `operation 12 of process 3 (w x = 1, r y = 2)` */
  #noun(txn: number): string {
    const { at, micros, versions, outcome } = this.recorded.txns;
    const all = Array.from(micros.subarray(at[txn]!, at[txn + 1]!));
    const shown = all
      .slice(0, MICROS_MAX)
      .map((micro) => (micro < 0 ? `w ${versions.text(~micro)}` : `r ${versions.text(micro)}`));
    const more = all.length > MICROS_MAX ? ` and ${counted(all.length - MICROS_MAX, 'more', 'more')}` : '';
    const ended =
      outcome[txn] === TYPE.ok
        ? ''
        : outcome[txn] === TYPE.fail
          ? ', which failed'
          : ', whose outcome is unknown';
    const process = this.#history.processAt(this.op(txn));
    return `operation ${this.op(txn)} of process ${process} (${shown.join(', ') || 'nothing known'}${more})${ended}`;
  }
}

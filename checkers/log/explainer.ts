/** Formats operations and messages for the checker's explanations, and builds its anomalies. */

import type { Anomaly, History, Mismatch } from '../../src/index.ts';
import { describeOp, inOrder } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { lacking, surplus } from '../lib/mismatch.ts';
import type { LogTable, MessageRows } from './log-table.ts';

export type Evidence = Omit<Anomaly, 'type'>;

export interface Argument {
  /** A message that identifies the finding's key. */
  readonly message: number;
  /** Operations of the table. */
  readonly ops: readonly number[];
  /** The explanation, without the key, which is prepended. */
  readonly claim: string;
  readonly mismatch: Mismatch;
  readonly steps: readonly string[];
  readonly rulesOut?: readonly string[];
  readonly detail: object;
}

export class Explainer {
  readonly #history: History;
  readonly #table: LogTable;

  constructor(history: History, table: LogTable) {
    this.#history = history;
    this.#table = table;
  }

  /** `process 0's poll (op 4)` */
  op(op: number): string {
    return describeOp(this.#history, this.#table.index.at(op));
  }

  /** `operation 4` */
  operation(op: number): string {
    return `operation ${this.#table.index.at(op)}`;
  }

  value(message: number): string {
    return formatValue(this.#table.messages.valueOf(message));
  }

  /** `7 at offset 3`, or only the value. */
  at(rows: MessageRows, row: number): string {
    const offset = rows.offset.at(row);
    const value = this.value(rows.message.at(row));
    return offset < 0 ? value : `${value} at offset ${this.#table.largeOffsets.shown(offset)}`;
  }

  /** The mismatch of a poll that returned a message which it must not return. */
  forbidden(reader: number, message: number): Mismatch {
    const { messages } = this.#table;
    const subject = `the messages of key ${messages.keyNameOf(message)} that ${this.op(reader)} polled`;
    return surplus(subject, [messages.valueOf(message)]);
  }

  /** The mismatch of a committed message that no poll returned. */
  undelivered(message: number): Mismatch {
    const { messages } = this.#table;
    const subject = `the messages of key ${messages.keyNameOf(message)} that consumers received`;
    return lacking(subject, [messages.valueOf(message)]);
  }

  evidence({ message, ops, claim: text, mismatch, steps, rulesOut, detail }: Argument): Evidence {
    const key = this.#table.messages.keyNameOf(message);
    return {
      message: `key ${key}: ${text}`,
      mismatch,
      steps,
      ops: inOrder(ops.map((op) => this.#table.index.at(op))),
      key,
      ...(rulesOut === undefined ? {} : { rulesOut }),
      detail,
    };
  }
}

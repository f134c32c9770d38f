/** Explains two messages sent or polled out of order, by one operation or by two operations of a process. */

import { type Mismatch, NONE } from '../../src/index.ts';
import { inWords, lacking, surplus } from '../lib/mismatch.ts';
import type { MessageRows } from './log-table.ts';
import type { Subject } from './subject.ts';

export interface WrongPair {
  /** Sends or polls. */
  readonly rows: MessageRows;
  readonly before: number;
  readonly row: number;
  /** A skipped position between the two, or `NONE` if the second does not follow the first. */
  readonly leftOut: number;
}

/** The message at a skipped position, and the operations that prove it. */
interface LeftOut {
  readonly message: number;
  readonly proofs: readonly number[];
}

function leftOutOf(
  { table, positions, finder }: Subject,
  { rows, row, leftOut }: WrongPair,
): LeftOut | undefined {
  if (leftOut === NONE) return undefined;
  const key = table.messages.keyOf.at(rows.message.at(row));
  const message = positions.logs[key]!.message[leftOut]!;
  return { message, proofs: finder.proofOf(message, leftOut) };
}

export function explainPair(subject: Subject, pair: WrongPair) {
  const { rows, before, row } = pair;
  const { table, explainer, positions } = subject;
  const between = leftOutOf(subject, pair);
  const [first, second] = [before, row].map((each) => rows.message.at(each)) as [number, number];
  const [firstOp, secondOp] = [before, row].map((each) => rows.op.at(each)) as [number, number];
  const did = rows === table.polls ? 'polled' : 'sent';
  const then = firstOp === secondOp ? '' : ` (${explainer.operation(firstOp)})`;
  const skips = between === undefined ? '' : `, and skipped ${explainer.value(between.message)} between them`;
  const wrong =
    `${explainer.at(rows, row)} ${between === undefined ? 'after' : 'right after'} ` +
    `${explainer.at(rows, before)}${then}${skips}`;
  const [from, to] = [before, row].map((each) => positions.ofRow(rows, each));
  const proofs = [before, row].flatMap((each) => proofOfRow(subject, rows, each));
  const observedBy = (between?.proofs ?? []).map((op) => explainer.operation(op)).join(' and ');
  return explainer.evidence({
    message: second,
    ops: [firstOp, secondOp, ...proofs, ...(between?.proofs ?? [])],
    claim: `${explainer.op(secondOp)} ${did} ${wrong}`,
    mismatch: pairMismatch(subject, pair, between),
    steps: [
      `In the log, ${explainer.value(first)} is at position ${from}, and ${explainer.value(second)} at position ${to}.`,
      ...(between === undefined
        ? []
        : [`Between them is ${explainer.value(between.message)}, according to ${observedBy}.`]),
      rows === table.polls
        ? 'A consumer must continue with the message after the last one that it polled.'
        : 'The log must contain the messages of a producer in the order in which they were sent.',
    ],
    detail: {
      values: [first, second].map((message) => table.messages.valueOf(message)),
      positions: [from, to],
      ...(between === undefined ? {} : { leftOut: table.messages.valueOf(between.message) }),
    },
  });
}

function pairMismatch(
  { table, explainer }: Subject,
  { rows, before, row }: WrongPair,
  between: LeftOut | undefined,
): Mismatch {
  const isPoll = rows === table.polls;
  const [op, first, second] = [
    explainer.op(rows.op.at(row)),
    explainer.at(rows, before),
    explainer.at(rows, row),
  ];
  if (between === undefined)
    return inWords(
      `the message that ${op} ${isPoll ? 'polled' : 'sent'} after ${first}`,
      'a message later in the log',
      second,
    );
  const skipped = table.messages.valueOf(between.message);
  return isPoll
    ? lacking(`the messages that the consumer polled between ${first} and ${second}`, [skipped])
    : surplus(`the log between ${first} and ${second}`, [skipped]);
}

/** Other operations needed to prove the position of a row's message. */
function proofOfRow({ table, finder }: Subject, rows: MessageRows, row: number): number[] {
  const message = rows.message.at(row);
  const position = rows.offset.at(row) === NONE ? finder.proofOfPosition(message) : [];
  return rows === table.sends ? [...position, ...finder.proofOfCommit(message)] : position;
}

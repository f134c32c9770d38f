/**
 * Checks that a consumer's polls of a key continue where they left off, with no skips or repeats. Violations
 * within an operation are `int-poll-skip` and `int-nonmonotonic-poll`; between consecutive successful
 * operations of a process they are `poll-skip` and `nonmonotonic-poll`. Tracking of a key resets when it is
 * newly assigned, rebalanced, or rewound to the beginning.
 *
 * A skip requires a committed message between the two polled positions. A subscribed consumer may silently
 * lose and regain its keys between any two operations.
 */

import { NONE } from '../../src/index.ts';
import type { Skipped } from '../lib/malformed-responses.ts';
import { explainPair } from './explain-pair.ts';
import type { Assignment, Rebalance } from './log-table.ts';
import type { Subject } from './subject.ts';

/** The consumer state of a process. */
interface Consumer {
  isSubscribed: boolean;
  /** By key code: the row polled last. */
  readonly lastRow: Map<number, number>;
}

export interface PollOrderOptions {
  /** Allow a subscribed consumer to skip or rewind between operations. */
  readonly subscribersMayJump: boolean;
  /** Rewinds are violations even so. */
  readonly pollsCommit: boolean;
  /** A consumer's position is unknown after a malformed response. */
  readonly skipped: Skipped;
}

export function checkPollOrder(subject: Subject, options: PollOrderOptions): void {
  const { table, history } = subject;
  const consumers = new Map<number, Consumer>();
  for (let op = 0; op < table.count; op++) {
    const index = table.index.at(op);
    const process = history.processAt(index) as number;
    if (options.skipped.has(index)) consumers.get(process)?.lastRow.clear();
    if (table.outcome(op) !== 'ok') continue;
    const consumer = consumers.get(process) ?? { isSubscribed: false, lastRow: new Map() };
    consumers.set(process, consumer);
    const assignment = table.assignments.get(op);
    if (assignment === undefined) checkOp({ subject, consumer, op, options });
    else reassign(consumer, assignment, options);
  }
}

function reassign(consumer: Consumer, assignment: Assignment, { pollsCommit }: PollOrderOptions): void {
  const { keyCodes, isSubscription, isFromBeginning } = assignment;
  // A subscribed key may have been revoked and advanced by others; no group tracks an assigned key.
  const isSwitch = consumer.isSubscribed ? !isSubscription : isSubscription && pollsCommit;
  const isRestart = isFromBeginning || isSwitch;
  consumer.isSubscribed = isSubscription;
  for (const key of consumer.lastRow.keys()) {
    if (isRestart || !keyCodes.has(key)) consumer.lastRow.delete(key);
  }
}

interface CheckState {
  readonly subject: Subject;
  readonly consumer: Consumer;
  readonly op: number;
  readonly options: PollOrderOptions;
}

function checkOp({ subject, consumer, op, options }: CheckState): void {
  const { polls, messages } = subject.table;
  const maySkip = consumer.isSubscribed && options.subscribersMayJump;
  const mayGoBack = maySkip && !options.pollsCommit;
  const rebalances = subject.table.rebalances.get(op)?.slice() ?? [];
  const end = polls.endOf(op);
  for (let row = polls.startOf(op); row < end; row++) {
    while (rebalances.length > 0 && rebalances[0]!.row <= row) forget(consumer, rebalances.shift()!);
    const key = messages.keyOf.at(polls.message.at(row));
    const before = consumer.lastRow.get(key);
    if (before !== undefined) checkPair({ subject, before, row, maySkip, mayGoBack });
    consumer.lastRow.set(key, row);
  }
  for (const rebalance of rebalances) forget(consumer, rebalance);
}

function forget(consumer: Consumer, { keyCodes }: Rebalance): void {
  for (const key of keyCodes) consumer.lastRow.delete(key);
}

interface Pair {
  readonly subject: Subject;
  readonly before: number;
  readonly row: number;
  readonly maySkip: boolean;
  readonly mayGoBack: boolean;
}

function checkPair({ subject, before, row, maySkip, mayGoBack }: Pair): void {
  const { table, positions, findings } = subject;
  const { polls } = table;
  const from = positions.ofRow(polls, before);
  const to = positions.ofRow(polls, row);
  if (from === NONE || to === NONE) return;
  const isInternal = polls.op.at(before) === polls.op.at(row);
  const isBack = to <= from;
  const leftOut = isBack ? NONE : firstLeftOut(subject, { message: polls.message.at(row), from, to });
  if (!isBack && leftOut === NONE) return;
  const type = `${isInternal ? 'int-' : ''}${isBack ? 'nonmonotonic-poll' : 'poll-skip'}`;
  if (!isInternal && (isBack ? mayGoBack : maySkip)) findings.allow(type);
  else findings.add(type, () => explainPair(subject, { rows: polls, before, row, leftOut }));
}

/** The first position between two positions of a key that holds a committed message, or `NONE`. */
function firstLeftOut(subject: Subject, span: { message: number; from: number; to: number }): number {
  const { table, positions } = subject;
  const log = positions.logs[table.messages.keyOf.at(span.message)]!;
  if (log.committedBefore[span.to] === log.committedBefore[span.from + 1]) return NONE;
  let rank = span.from + 1;
  while (!positions.isCommitted(log.message[rank]!)) rank++;
  return rank;
}

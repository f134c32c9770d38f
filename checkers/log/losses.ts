/**
 * Finds committed messages that no successful operation polled. A message that precedes other polled messages
 * is lost (`lost-write`). One that follows them all, or whose position is unknown, is `unseen` if a consumer
 * assigned to its key got an empty poll after all sends had finished and the last fault had healed: the
 * consumer had caught up, and the message was missing.
 *
 * Consumers are assumed to start from the earliest message. An indeterminate poll may have consumed a message
 * and advanced its consumer group. If the history has such a poll, only a consumer that read the key from the
 * beginning can prove a loss.
 */
import { NONE } from '../../src/index.ts';
import { type Drain, scansOf } from './scans.ts';
import type { Subject } from './subject.ts';

/** Returns the number of committed messages whose loss can be neither proved nor ruled out. */
export function checkLosses(subject: Subject): number {
  const { table, positions, findings } = subject;
  const scans = scansOf(subject);
  let unsure = 0;
  for (let message = 0; message < table.messages.count; message++) {
    if (positions.wasPolled[message] === 1 || !positions.isCommitted(message)) continue;
    const key = table.messages.keyOf.at(message);
    const { boundRow, scanRow, drain, wholeDrain } = scans.ofKey(key);
    const last = positions.last[message]!;
    const isBefore = (row: number) =>
      row !== NONE && last !== NONE && last < positions.ofRow(table.polls, row);
    const passedBy = scans.hasUnknownPoll ? scanRow : boundRow;
    const drained = scans.hasUnknownPoll ? wholeDrain : drain;
    if (isBefore(passedBy)) findings.add('lost-write', () => explainLost(subject, message, passedBy));
    else if (isBefore(boundRow) || drained === undefined) unsure++;
    else if (table.outcome(table.writerOf(message)) !== 'ok') unsure++;
    else findings.add('unseen', () => explainUnseen(subject, message, drained));
  }
  return unsure;
}

function explainLost(subject: Subject, message: number, row: number) {
  const { table, explainer, finder, positions } = subject;
  const { polls } = table;
  const reader = polls.op.at(row);
  const proofs = finder.proofOf(message, positions.last[message]!);
  const observedBy = proofs.map((op) => explainer.operation(op)).join(' and ');
  return explainer.evidence({
    message,
    ops: [...proofs, reader],
    claim:
      `${explainer.op(table.writerOf(message))} sent message ${explainer.value(message)}, which no consumer received, although ` +
      `${explainer.operation(reader)} polled the later message ${explainer.at(polls, row)}`,
    mismatch: explainer.undelivered(message),
    steps: [
      `${explainer.value(message)} was committed, and is at position ${positions.last[message]}, according to ${observedBy}.`,
      `Message ${explainer.value(polls.message.at(row))} is at position ${positions.ofRow(polls, row)}, and was polled.`,
      'Consumers poll in order, yet no successful poll shows this message.',
    ],
    detail: { value: table.messages.valueOf(message), position: positions.last[message] },
  });
}

function explainUnseen(subject: Subject, message: number, drain: Drain) {
  const { table, explainer } = subject;
  const writer = table.writerOf(message);
  const drained = explainer.operation(drain.op);
  return explainer.evidence({
    message,
    ops: [writer, drain.assignedBy, drain.op],
    claim:
      `${explainer.op(writer)} sent message ${explainer.value(message)}, which no consumer received, ` +
      `although ${drained} polled to the end`,
    mismatch: explainer.undelivered(message),
    steps: [
      `${explainer.value(message)} was acknowledged to ${explainer.operation(writer)}.`,
      `After the last send, ${drained} polled, with the key assigned by ` +
        `${explainer.operation(drain.assignedBy)}, and received nothing more.`,
      'No successful poll shows the message.',
    ],
    detail: { value: table.messages.valueOf(message) },
  });
}

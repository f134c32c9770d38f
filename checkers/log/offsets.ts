/** Checks that offsets and messages correspond one to one. */

import { NONE } from '../../src/index.ts';
import { inWords } from '../lib/mismatch.ts';
import type { MessageRows } from './log-table.ts';
import type { Subject } from './subject.ts';

interface Observation {
  readonly rows: MessageRows;
  readonly row: number;
}

/** Finds `inconsistent-offsets` and `duplicate`. */
export function checkOffsets(subject: Subject): void {
  const { table, positions } = subject;
  /** (key code, position) pairs already reported. */
  const inconsistent = new Set<string>();
  positions.eachObservation((rows, row) => {
    const message = rows.message.at(row);
    const key = table.messages.keyOf.at(message);
    const rank = positions.ofRow(rows, row);
    const other = positions.logs[key]!.message[rank]!;
    if (other === message || inconsistent.has(`${key} ${rank}`)) return;
    inconsistent.add(`${key} ${rank}`);
    subject.findings.add('inconsistent-offsets', () => explainInconsistent(subject, { rows, row }, other));
  });
  for (let message = 0; message < positions.first.length; message++) {
    if (positions.first[message] === positions.last[message]) continue;
    subject.findings.add('duplicate', () => explainDuplicate(subject, message));
  }
}

function explainInconsistent(subject: Subject, observation: Observation, other: number) {
  const { explainer, positions, finder } = subject;
  const { rows, row } = observation;
  const rank = positions.ofRow(rows, row);
  const before = observationOf(subject, other, rank)!;
  const message = rows.message.at(row);
  const ops = [before, observation].map((each) => each.rows.op.at(each.row));
  // Only a poll can prove that an indeterminate send took effect.
  const proofs = [before, observation].flatMap((each) =>
    each.rows === subject.table.sends ? finder.proofOfCommit(each.rows.message.at(each.row)) : [],
  );
  const [did, also] = [before, observation].map((each) => describeAction(subject, each));
  const offset = subject.table.largeOffsets.shown(rows.offset.at(row));
  return explainer.evidence({
    message,
    ops: [...ops, ...proofs],
    claim:
      `${explainer.op(ops[1]!)} has ${explainer.value(message)} at offset ${offset}, where ` +
      `${explainer.operation(ops[0]!)} has ${explainer.value(other)}`,
    mismatch: inWords(
      `the message at offset ${offset}`,
      'the same message for every operation',
      `${explainer.value(other)} in ${explainer.operation(ops[0]!)}, but ` +
        `${explainer.value(message)} in ${explainer.operation(ops[1]!)}`,
    ),
    steps: [`At offset ${offset}, ${did}.`, `At the same offset, ${also}.`],
    detail: { offset, values: [other, message].map((each) => subject.table.messages.valueOf(each)) },
  });
}

function explainDuplicate(subject: Subject, message: number) {
  const { explainer, positions, table } = subject;
  const key = table.messages.keyOf.at(message);
  const ranks = [positions.first[message]!, positions.last[message]!];
  const observations = ranks.map((rank) => observationOf(subject, message, rank)!);
  const offsets = ranks.map((rank) => table.largeOffsets.shown(positions.logs[key]!.offsets[rank]!));
  const proof = observations.some(({ rows }) => rows === table.sends)
    ? subject.finder.proofOfCommit(message)
    : [];
  return explainer.evidence({
    message,
    ops: [...observations.map(({ rows, row }) => rows.op.at(row)), ...proof],
    claim: `message ${explainer.value(message)} was sent once, but appears at offsets ${offsets.join(' and ')}`,
    mismatch: inWords(
      `the offsets of message ${explainer.value(message)}`,
      'one offset',
      `offsets ${offsets.join(' and ')}`,
    ),
    steps: observations.map((each, i) => `At offset ${offsets[i]}, ${describeAction(subject, each)}.`),
    detail: { value: table.messages.valueOf(message), offsets },
  });
}

/** `operation 4 polled 7` */
function describeAction({ table, explainer }: Subject, { rows, row }: Observation): string {
  const did = rows === table.polls ? 'polled' : 'sent';
  return `${explainer.operation(rows.op.at(row))} ${did} ${explainer.value(rows.message.at(row))}`;
}

/** The first row that shows the message at this position. */
function observationOf({ positions }: Subject, message: number, rank: number): Observation | undefined {
  let found: Observation | undefined;
  positions.eachObservation((rows, row) => {
    if (found !== undefined || rows.message.at(row) !== message || rows.offset.at(row) === NONE) return;
    if (positions.ofRow(rows, row) === rank) found = { rows, row };
  });
  return found;
}

/** Words each fact as a clause. */

import { type FaultKind, isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import { firstHitOf } from '../../../core/faults/protocol-step.ts';
import type { History } from '../../../core/history/history.ts';
import { recipientOf } from '../../../core/history/recipient.ts';
import { anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import { invariantParts } from '../../../core/verdict/invariant-message.ts';
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import type { NodeSpan } from '../../../views/node-spans.ts';
import { needsWrongClocks } from '../../explain.ts';
import type { ConclusionInput, Election, Fact, FaultSummary, OperationFact } from '../facts.ts';
import { endMsOf, startMsOf } from '../scope.ts';
import { faultCounts, faultText } from './faults.ts';
import { logClause } from './log-line.ts';
import { clipped, duration, moment, nodeCountText, operationText, quotation } from './phrases.ts';

/** A fact that follows another this closely is dated relative to it. */
const SOON_MS = 100;
/** The simulator puts a nanosecond between an event and the fault that it triggers. */
const SAME_MOMENT_MS = 0.001;
const CRASHES: readonly FaultKind[] = [
  'kill',
  'power',
  'crash-point',
  'restart',
  'lost-disk',
  'pod-delete',
  'pod-evict',
];
const JSON_CHARS_MAX = 80;
const VIOLATION_CHARS_MAX = 260;
const JSON_OBJECT = /\{"\S{20,}\}/g;

export function clauseOf(fact: Fact, previous: Fact | undefined, input: ConclusionInput): string {
  const { history, nodes } = input;
  const when = whenText(fact, isUnrelated(fact, previous, input) ? undefined : previous);
  switch (fact.kind) {
    case 'fault':
      return faultText(fact, when, nodes);
    case 'faults':
      return summaryText(fact);
    case 'no-fault':
      return fact.isWholeRun ? noFaultClause(input) : 'the failure came before the first fault';
    case 'election':
      return electionText(fact, when);
    case 'step-down':
      return stepDownText(fact.term);
    case 'operation':
      return completionText(fact, when, input);
    case 'overlap':
      return `${fact.ops.map((op) => servedText(history, op)).join(' and ')} overlapped ${when}`;
    case 'violation':
      return (
        (fact.isBeforeFaults ? 'before any fault, ' : '') +
        clipped(messageText(fact.violation), VIOLATION_CHARS_MAX)
      );
    case 'log':
      return logClause(fact.line, when);
  }
}

/** A smaller cluster may fail by itself, for example without a quorum, where the original needs a fault. */
export function noFaultClause({ shrunkNodeCount, explanation }: ConclusionInput): string {
  const condition = shrunkNodeCount === undefined ? '' : `with ${nodeCountText(shrunkNodeCount)}, `;
  const exception = explanation && needsWrongClocks(explanation) ? ', but it depends on wrong clocks' : '';
  return `${condition}the failure needs no fault${exception}`;
}

/** The message of an anomaly. That of an invariant is reordered, so that it starts with what happened. */
export function messageText(anomaly: Anomaly): string {
  const parts = invariantParts(anomaly);
  if (parts === undefined) return String(anomaly.message);
  const { text, time, nodes, isEventual } = parts;
  const what = text.replace(JSON_OBJECT, abridged);
  const where = what.includes(nodes.at(-1) ?? '') ? '' : ` on ${nodes.join(', ')}`;
  const when = isEventual ? `the workload ended at ${time}, but` : `at ${time},`;
  return `${when} ${what} (violating ${anomaly.type}${where})`;
}

/** A message or a command is known by its kind. */
function abridged(json: string): string {
  return /"kind":("[^"]*")/.exec(json)?.[1] ?? (json.length > JSON_CHARS_MAX ? '{…}' : json);
}

/** "Later" suggests that a fault undid an operation, which only a crash of its node can have done. */
function isUnrelated(fact: Fact, previous: Fact | undefined, { history, anomaly }: ConclusionInput): boolean {
  if (fact.kind !== 'fault' || previous?.kind !== 'operation') return false;
  const isOnNode =
    fact.record.effectCount > 0 && fact.victims.includes(recipientOf(history, previous.op) ?? '');
  return (
    !isOnNode || !isFaultOfKind(fact.record, ...CRASHES) || anomalyTraits(anomaly).severity === 'duplication'
  );
}

function whenText(fact: Fact, previous: Fact | undefined): string {
  if (fact.kind === 'fault' && fact.isTimeBound) return `by ${moment(fact.atMs)}`;
  // After a fault that has a duration, "later" could refer to its start or to its end.
  const isInstant = previous?.kind === 'operation' || (previous?.kind === 'election' && !previous.isObserved);
  const gapMs = isInstant ? fact.atMs - previous.atMs : Infinity;
  if (gapMs >= SOON_MS) return `at ${moment(fact.atMs)}`;
  return gapMs < SAME_MOMENT_MS ? 'at that moment' : `${duration(gapMs)} later`;
}

function electionText({ node, rival, isObserved, atMs }: Election, when: string): string {
  if (!isObserved)
    return `${node} was elected leader ${when}${rival ? ` while ${rival} stayed leader too` : ''}`;
  return `${node} had become leader by ${moment(atMs)}${rival ? ` while ${rival} still claimed to lead` : ''}`;
}

/** A poll only bounds the time of a change, and a node that does not respond may still lead. */
export function stepDownText({ node, lastSeenMs, untilMs, isDemoted }: NodeSpan): string {
  if (!isDemoted) return `${node} was no longer seen as leader at ${moment(untilMs)}`;
  if (lastSeenMs === undefined) return `${node} had stopped leading by ${moment(untilMs)}`;
  return `${node} stopped leading between ${moment(lastSeenMs)} and ${moment(untilMs)}`;
}

function summaryText({ records }: FaultSummary): string {
  // A step fault is armed first, and acts when its request comes.
  const times = records.map((record) => firstHitOf(record)?.atMs ?? record.atMs);
  const period = `between ${moment(Math.min(...times))} and ${moment(Math.max(...times))}`;
  return `this run needs ${faultCounts(records, Infinity)}, injected ${period}, to fail`;
}

function completionText(
  { op, retry, error, isRetried, missed }: OperationFact,
  when: string,
  { history, faults }: ConclusionInput,
): string {
  const outcome = history.outcomeOf(op);
  if (outcome === 'ok') {
    const gap = missed
      ? `, but the "${missed.title}" message from ${missed.lanes[0]} had not reached ${missed.lanes[1]}`
      : '';
    const what = `${isRetried ? 'the retried ' : ''}${operationText(history, op)}`;
    // A comma keeps a key and a duration apart: "on key 0, 21 ms later".
    const comma = history.keyAt(op) !== undefined && /^\d/.test(when) ? ',' : '';
    const node = recipientOf(history, op) ?? 'the system';
    // The history has the time of a response's arrival, and its sender may have crashed before that.
    const hasCrashed = faults.some(
      (fault) =>
        isFaultOfKind(fault, ...CRASHES) &&
        fault.nodes.includes(node) &&
        fault.atMs >= startMsOf(history, op) &&
        fault.atMs < endMsOf(history, op),
    );
    const act = hasCrashed
      ? `the client received ${node}'s earlier acknowledgement of`
      : `${node} acknowledged`;
    return `${act} ${what}${comma} ${when}${gap}`;
  }
  const isTimeout = history.errorAt(history.pairOf(op)) === 'timeout';
  const end = outcome === 'fail' ? 'failed' : isTimeout ? 'timed out' : 'ended with an unknown outcome';
  const reason = error === undefined ? '' : ` (its error was ${quotation(error)})`;
  return `${servedText(history, op)} ${end} ${when}${reason}${retry === undefined ? '' : ' and was sent again'}`;
}

function servedText(history: History, op: number): string {
  const node = recipientOf(history, op);
  return `${operationText(history, op)}${node === undefined ? '' : ` at ${node}`}`;
}

/** What the operations of a witness add to a conclusion. */

import { type History, NONE } from '../../core/history/history.ts';
import { recipientOf } from '../../core/history/recipient.ts';
import { isLiveness } from '../../core/verdict/anomalies.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import type { Step } from '../../views/steps.ts';
import {
  type ConclusionInput,
  fieldsOf,
  type LastResponse,
  type OperationFact,
  type Overlap,
} from './facts.ts';
import { endMsOf, type Scope, startMsOf } from './scope.ts';
import { indeterminateError } from './symptoms.ts';

/** In a larger witness, no single operation stands out. */
const WITNESS_OPS_MAX = 5;
const RETRY_MS_MIN = 50;

/** A write with neither an argument nor a key, such as a request for an id, changes nothing that is read. */
function isUpdate(history: History, op: number): boolean {
  return (history.valueAt(op) ?? history.keyAt(op) ?? null) !== null && history.accessAt(op) === 'write';
}

export function requestOf(history: History, op: number): string {
  return JSON.stringify([history.fAt(op), history.keyAt(op), history.valueAt(op)]);
}

/** The witness of a wrong total has all of its terms, and their order does not say which one went wrong. */
function blamedUpdates(history: History, anomaly: Anomaly, { ops }: Scope): number[] {
  const updates = ops.filter((op) => isUpdate(history, op));
  const { misapplied, missedOp } = anomaly;
  if (missedOp !== undefined) return updates.filter((op) => op === missedOp);
  if (misapplied?.certainty === 'one-of') return [];
  if (misapplied !== undefined)
    return updates.filter((op) => misapplied.writes.some((each) => each.op === op));
  const { symptom } = anomalyTraits(anomaly);
  return (symptom === 'too-high' || symptom === 'too-low') && updates.length > 1 ? [] : updates;
}

/** The update that the failure is about: one that was repeated, or else the last that was acknowledged. */
export function decisiveUpdate(
  { history, anomaly }: ConclusionInput,
  scope: Scope,
): OperationFact | undefined {
  if (isLiveness(anomaly) || scope.ops.length > WITNESS_OPS_MAX) return undefined;
  const updates = blamedUpdates(history, anomaly, scope).filter(
    (op) => history.pairOf(op) !== NONE && endMsOf(history, op) < scope.untilMs,
  );
  const factOf = (op: number): OperationFact => {
    return { kind: 'operation', atMs: endMsOf(history, op), op, error: indeterminateError(history, op) };
  };
  // Clients write the same value to a key by chance, so an equal operation on a key need not be a retry.
  const unknown = updates.filter((op) => history.outcomeOf(op) === 'info' && history.keyAt(op) === undefined);
  for (const op of unknown) {
    const request = requestOf(history, op);
    const retry = scope.ops.find((each) => each > history.pairOf(op) && requestOf(history, each) === request);
    if (retry !== undefined) return { ...factOf(op), retry };
  }
  const op = updates.findLast((each) => history.outcomeOf(each) === 'ok') ?? updates.at(-1);
  return op === undefined ? undefined : factOf(op);
}

/** Two operations of the witness, not both reads, that were in flight together. */
export function overlapIn({ history, anomaly }: ConclusionInput, { ops }: Scope): Overlap | undefined {
  if (isLiveness(anomaly) || ops.length > WITNESS_OPS_MAX) return undefined;
  for (const first of ops) {
    const second = ops.find(
      (op) => op > first && op < history.pairOf(first) && (isUpdate(history, first) || isUpdate(history, op)),
    );
    if (second !== undefined)
      return { kind: 'overlap', atMs: startMsOf(history, second), ops: [first, second] };
  }
  return undefined;
}

export function lastResponse(input: ConclusionInput, scope: Scope): LastResponse | undefined {
  const { history, anomaly, messages = [] } = input;
  const op = scope.ops.findLast((each) => history.outcomeOf(each) !== 'info');
  if (op === undefined || isLiveness(anomaly) || endMsOf(history, op) !== scope.untilMs) return undefined;
  const node = recipientOf(history, op);
  if (node === undefined || history.outcomeOf(op) !== 'ok') return undefined;
  const [fromNs, untilNs] = [history.timeNsAt(op), history.timeNsAt(history.pairOf(op))];
  const hasContact = messages.some(
    ({ from, sentNs, arrivesNs }) =>
      from === node && arrivesNs !== null && sentNs >= fromNs && sentNs <= untilNs,
  );
  const { shape, last, unable } = fieldsOf(anomaly.detail);
  const isOldValue =
    shape === 'returned' && last === op && unable === undefined && history.accessAt(op) === 'read';
  return { op, node, isLocal: messages.length > 0 && !hasContact, isOldValue };
}

/** Adds what the steps show about the messages of an acknowledged update. */
export function withMessages(
  update: OperationFact,
  response: LastResponse | undefined,
  { history, steps, nodes }: ConclusionInput,
): OperationFact {
  if (steps === undefined || steps.omitted > 0 || history.outcomeOf(update.op) !== 'ok') return update;
  const messages = steps.steps.filter(
    ({ kind, operation, title, atMs }) =>
      kind === 'message' && operation === update.op && title !== '' && atMs <= update.atMs,
  );
  const requests = messages.filter(({ lanes }) => !nodes.includes(lanes[0]!));
  const attempts = requests.filter(
    ({ title, body }) => title === requests[0]!.title && body === requests[0]!.body,
  );
  const toReader = messages.filter(({ lanes }) => lanes[1] === response?.node);
  const isMissed = ({ receivedMs, repeats }: Step): boolean =>
    repeats === undefined && (receivedMs === null || (receivedMs ?? 0) > endMsOf(history, response!.op));
  const missed = toReader.every(isMissed)
    ? toReader.find(({ lanes }) => nodes.includes(lanes[0]!))
    : undefined;
  // A client that follows a redirect sends its request again at once, which is routine.
  const isRetried = attempts.length > 1 && attempts.at(-1)!.atMs - attempts[0]!.atMs >= RETRY_MS_MIN;
  return { ...update, missed, isRetried };
}

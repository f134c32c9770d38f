/**
 * The requests that failed while Kubernetes replaced pods behind the clients' Service. The Service exists to
 * hide that from clients, so it does not matter which pod a request reached, or whether any did.
 */
import { type FaultRecord, type History, isUnsent, NONE, responseKind } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from './client-ops.ts';
import { overlapsFault, spanOf } from './fault-overlap.ts';

/** A rollout, or a deletion or an eviction that left the Service another ready pod. */
export interface Replacement {
  readonly fault: FaultRecord;
  /** The requests that overlapped it, and no other fault. */
  requests: number;
  readonly dropped: ClientOp[];
}

/** `graceMs`: how long after its heal a fault of another kind still explains a failed request. */
export function replacementsIn(
  history: History,
  faults: readonly FaultRecord[],
  graceMs: number,
): Replacement[] {
  const all = faults.filter(isReplacement).map((fault): Replacement => ({ fault, requests: 0, dropped: [] }));
  if (all.length === 0) return all;
  const effective = faults.filter(
    ({ effectCount, evidence }) => effectCount > 0 || !('leftRunning' in evidence),
  );
  const lasting = untilLastHeal(faults);
  eachClientOp(history, (op) => {
    const error = op.completion === NONE ? 'run-ended' : history.errorAt(op.completion);
    if (error === 'run-ended') return;
    const span = spanOf(history, op);
    const [fault, other] = effective.filter((each) =>
      overlapsFault(lasting.get(each)!, span, isReplacement(each) ? 0 : graceMs),
    );
    const replacement = other === undefined ? all.find((each) => each.fault === fault) : undefined;
    if (replacement === undefined) return;
    replacement.requests++;
    // Any other definite failure is a response.
    if ((op.outcome === 'info' && !isAnswered(error)) || error === 'connection-refused')
      replacement.dropped.push({ ...op });
  });
  return all;
}

/** A response such as 202 or 429 may leave the outcome unknown, but its request was not lost. */
export function isAnswered(error: string | undefined): boolean {
  return responseKind('info', error) === 'served' || isUnsent(error);
}

/**
 * Each fault, extended to the next moment without any active fault. Only the last heal waits until the pods
 * are ready, so a database that was deleted during a rollout may be down for all the rest of it.
 */
function untilLastHeal(faults: readonly FaultRecord[]): Map<FaultRecord, FaultRecord> {
  const inOrder = [...faults].sort((a, b) => a.atMs - b.atMs);
  const extended = (fault: FaultRecord): FaultRecord => {
    let untilMs = fault.untilMs ?? Infinity;
    for (const other of inOrder)
      if (other.atMs <= untilMs) untilMs = Math.max(untilMs, other.untilMs ?? Infinity);
    return { ...fault, untilMs };
  };
  return new Map(faults.map((fault) => [fault, extended(fault)]));
}

function isReplacement({ evidence, effectCount }: FaultRecord): boolean {
  return effectCount > 0 && typeof evidence.service === 'string';
}

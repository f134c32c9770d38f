/**
 * A thread keeps the operation whose data it read last. Redis has one thread, so the timeout of a blocking
 * pop passes a client's read on to an idle worker, whose heartbeats then seem to be steps of that read.
 */
import type { Draft } from './draft.ts';
import type { Message } from './messages.ts';

/** A node may work on an operation between these two actions. */
interface Visit {
  readonly node: string;
  readonly from: number;
  readonly until: number;
}

/** Removes an operation that has only read from Redis from the steps that its requests cannot have caused. */
export function withoutInheritedReads(
  steps: readonly Draft[],
  messages: readonly Message[],
  nodes: readonly string[],
): Draft[] {
  const visits = new Map<number, Visit[]>();
  const isCaused = (operation: number, node: string, order: number): boolean =>
    !nodes.includes(node) ||
    (visits.get(operation) ?? []).some(
      (each) => each.node === node && each.from <= order && order <= each.until,
    );
  const [readers, others] = [new Set<number>(), new Set<number>()];
  for (const { operation, role, from, to, order, call, response, isHandshake } of messages) {
    if (operation === undefined || role === 'response' || others.has(operation)) continue;
    if (!isCaused(operation, from, order)) continue;
    const isRedis = call?.protocol === 'redis';
    // Any other command may hand data to a worker that waits for it.
    if (isRedis && !isHandshake) (call.facts.kind === 'read' ? readers : others).add(operation);
    if (!visits.has(operation)) visits.set(operation, []);
    visits
      .get(operation)!
      .push({ node: to, from: order, until: isRedis && response ? response.order : Infinity });
  }
  return steps.map((step) => {
    const { kind, operation, lanes, order } = step;
    if (operation === undefined || !readers.has(operation) || others.has(operation)) return step;
    const isOfProgram = kind === 'message' || kind === 'receipt' || kind === 'file' || kind === 'log';
    return isOfProgram && !isCaused(operation, lanes[0]!, order) ? { ...step, operation: undefined } : step;
  });
}

/** Queue metrics: enqueue and dequeue counts, and each value's end-to-end latency. */
import { type History, NONE } from '../../src/index.ts';
import { type QuantilesMs, quantilesMs } from '../lib/quantiles.ts';
import { countsOf, type QueuePart } from '../lib/queues/queue-part.ts';

export interface Tally {
  readonly queues: number;
  /** Enqueues that may have taken effect, and those that did. */
  readonly attempted: number;
  readonly acknowledged: number;
  readonly taken: number;
  /** Values dequeued although no enqueue of them was acknowledged. */
  readonly recovered: number;
  /** From the enqueue's invocation to the completion of the take; null if nothing was dequeued. */
  readonly latencyMs: QuantilesMs | null;
}

export function tallyOf(history: History, parts: readonly QueuePart[]): Tally {
  let [attempted, acknowledged, taken, recovered] = [0, 0, 0, 0];
  const latenciesNs: number[] = [];
  for (const part of parts) {
    const codes = acknowledgedCodes(history, part);
    attempted += part.enqueues.length;
    acknowledged += codes.length;
    taken += part.takes.length;
    recovered += recoveredIn(part, codes);
    addLatencies(history, part, latenciesNs);
  }
  return {
    queues: parts.length,
    attempted,
    acknowledged,
    taken,
    recovered,
    latencyMs: quantilesMs(latenciesNs),
  };
}

function acknowledgedCodes(history: History, { enqueues, enqueued }: QueuePart): number[] {
  return enqueued.filter((_, i) => history.outcomeOf(enqueues[i]!) === 'ok');
}

function recoveredIn(part: QueuePart, acknowledged: readonly number[]): number {
  const requested = countsOf(part.enqueued, part);
  const known = countsOf(acknowledged, part);
  const came = countsOf(part.taken, part);
  let recovered = 0;
  for (let code = 0; code < came.length; code++) {
    recovered += Math.max(0, Math.min(came[code]!, requested[code]!) - known[code]!);
  }
  return recovered;
}

/** Only values enqueued once count, because repeated values cannot be matched to their enqueues. */
function addLatencies(history: History, part: QueuePart, latenciesNs: number[]): void {
  const requested = countsOf(part.enqueued, part);
  const enqueueOf = new Int32Array(part.elements.size).fill(NONE);
  part.enqueued.forEach((code, i) => {
    if (requested[code] === 1) enqueueOf[code] = part.enqueues[i]!;
  });
  part.taken.forEach((code, i) => {
    const enqueue = enqueueOf[code]!;
    if (enqueue === NONE) return;
    const latencyNs = history.timeNsAt(history.pairOf(part.takes[i]!)) - history.timeNsAt(enqueue);
    if (latencyNs >= 0) latenciesNs.push(latencyNs);
  });
}

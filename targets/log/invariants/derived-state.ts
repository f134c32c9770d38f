/** Recomputes from a replica's batches what its log keeps incrementally, snapshots and recovers. */
import type { BatchHead } from '../batch.ts';
import type { Replica } from '../replication/replica.ts';
import type { AbortedTransaction } from '../storage/aborted-transactions.ts';
import type { PartitionLog } from '../storage/partition-log.ts';
import { type Batch, endOf, indexAt } from './history.ts';

/** A producer has at most so many batches in flight, and may retry each. */
export const IN_FLIGHT_MAX = 5;
/** An idle producer is remembered at least this long. */
const PRODUCER_IDLE_MS = 86_400_000;
const SAMPLES = 8;

/** `all` are exactly the batches of the replica, and those before its start. */
export function derivedStateProblem(
  { log, isCompacted }: Replica,
  all: readonly Batch[],
  latestMs: number,
): string | undefined {
  const batches = all.slice(indexAt(all, log.start));
  const problem = epochProblem(log, batches);
  // A replica that copies a compacted log never sees some of the batches.
  if (problem !== undefined || isCompacted) return problem;
  if (log.offsetAt(latestMs + 1) !== log.end) return 'finds a batch for a time after the latest';
  // Whether a replica knows the transactions before its start depends on whether it ever had them.
  if (log.start > 0) return sequenceProblem(log, batches, latestMs) ?? timeProblem(log, batches);
  return (
    transactionProblem(log, batches) ?? sequenceProblem(log, batches, latestMs) ?? timeProblem(log, batches)
  );
}

function epochProblem(log: PartitionLog, batches: readonly Batch[]): string | undefined {
  for (let i = 0; i < batches.length; i++) {
    const { epoch } = batches[i]!.head;
    if (batches[i + 1]?.head.epoch === epoch) continue;
    const found = log.endOfEpoch(epoch);
    if (found.epoch !== epoch || found.end !== endOf(batches[i]))
      return `ends epoch ${epoch} at ${found.end} instead of ${endOf(batches[i])}`;
  }
  return undefined;
}

function transactionProblem({ producers, end }: PartitionLog, batches: readonly Batch[]): string | undefined {
  const open = new Map<number, number>();
  const aborted: AbortedTransaction[] = [];
  for (const { head } of batches) {
    if (head.kind === 'data') continue;
    const producer = head.producer.id;
    const first = open.get(producer);
    if (head.kind === 'transactional') open.set(producer, first ?? head.baseOffset);
    else open.delete(producer);
    if (head.kind === 'abort' && first !== undefined)
      aborted.push({ producer, first, last: head.baseOffset });
  }
  const stable = Math.min(end, ...open.values());
  if (producers.lastStable(end) !== stable || producers.open().length !== open.size)
    return `does not have ${open.size} open transactions and the last stable offset ${stable}`;
  const ranges = sample(aborted).flatMap(({ first, last }) => [first, last, last + 1]);
  for (const [from, to] of [[0, end] as const, ...ranges.map((at) => [at, at + 1] as const)]) {
    const expected = aborted.filter(({ first, last }) => first < to && last >= from);
    if (textOf(producers.abortedIn(from, to)) !== textOf(expected))
      return `has the wrong aborted transactions in [${from}, ${to})`;
  }
  return undefined;
}

function textOf(aborted: readonly AbortedTransaction[]): string {
  return aborted.map(({ producer, first, last }) => `${producer} ${first} ${last}`).join();
}

function sequenceProblem(
  { producers }: PartitionLog,
  batches: readonly Batch[],
  latestMs: number,
): string | undefined {
  if (batches.some(({ head }) => head.timeMs < latestMs - PRODUCER_IDLE_MS)) return undefined;
  const seen = new Map<number, { readonly epoch: number; count: number }>();
  const answers = (head: BatchHead, verdict: string) => producers.validate(head).verdict === verdict;
  for (const { head } of batches.toReversed()) {
    const { producer, sequence, span, kind, baseOffset } = head;
    if (producer.id === 0) continue;
    const latest = seen.get(producer.id) ?? { epoch: producer.epoch, count: 0 };
    seen.set(producer.id, latest);
    if (kind === 'commit' || kind === 'abort' || ++latest.count > IN_FLIGHT_MAX) continue;
    if (producer.epoch < latest.epoch) {
      if (!answers(head, 'fenced')) return `does not fence the producer of the batch at ${baseOffset}`;
      continue;
    }
    const retry = producers.validate(head);
    if (retry.verdict !== 'duplicate' || retry.offset !== baseOffset)
      return `does not recognize a retry of the batch at ${baseOffset}`;
    if (latest.count > 1) continue;
    const next = sequence + span;
    if (
      !answers({ ...head, sequence: next }, 'new') ||
      !answers({ ...head, sequence: next + 1 }, 'out-of-order')
    )
      return `does not expect sequence number ${next} after the batch at ${baseOffset}`;
  }
  return undefined;
}

function timeProblem(log: PartitionLog, batches: readonly Batch[]): string | undefined {
  for (const { head } of sample(batches))
    if (log.offsetAt(head.timeMs) > head.baseOffset)
      return `skips the batch at ${head.baseOffset} in a search for its timestamp`;
  return undefined;
}

function sample<T>(all: readonly T[]): T[] {
  const step = Math.ceil(all.length / SAMPLES);
  return all.filter((_, i) => i % step === 0);
}

/** Retention drops only committed records that are beyond a limit, and eventually all of those. */
import { SETTLING_TIMEOUT_MS_MAX } from '../../shared/drained.ts';
import { around, type Check } from '../../shared/invariants/calls.ts';
import type { Replica } from '../replication/replica.ts';
import { indexAt, type PartitionHistory } from './history.ts';

export function watchRetention(replica: Replica, history: PartitionHistory, check: Check): void {
  const { log, env, settings } = replica;
  const { retentionBytes, retentionMs } = settings;
  around(log, 'retain', (retain, limits) => {
    const { start } = log;
    retain(limits);
    if (log.start === start) return;
    history.droppedTo = Math.max(history.droppedTo, log.start);
    check(log.start <= replica.committed, `drops uncommitted records before ${log.start}`);
    const { head } = history.committed[indexAt(history.committed, log.start - 1)] ?? {};
    const isOld = retentionMs > 0 && head !== undefined && env.now() - head.timeMs > retentionMs;
    const isLarge = retentionBytes > 0 && log.bytes >= retentionBytes;
    check(isOld || isLarge, `drops records before ${log.start} that are within the limits`);
    check(log.producers.abortedBy(0, log.start).length === 0, 'remembers transactions that it has dropped');
    check(log.endOfEpoch(1).end >= log.start, 'remembers an epoch that it has dropped');
  });
}

/** For an idle replica. */
export function retentionProblem({ log, env, settings, isCompacted }: Replica): string | undefined {
  const { retentionBytes, retentionMs } = settings;
  const [first] = log.segments;
  if (isCompacted || first === undefined || log.start === log.end) return undefined;
  if (retentionBytes > 0 && log.bytes - first.dataBytes >= retentionBytes)
    return `retains ${log.bytes} bytes`;
  // A producer's clock may have been ahead.
  const expiresSoon = first.index.latestMs + retentionMs < env.now() + SETTLING_TIMEOUT_MS_MAX / 10;
  return retentionMs > 0 && expiresSoon ? `retains the expired records at ${log.start}` : undefined;
}

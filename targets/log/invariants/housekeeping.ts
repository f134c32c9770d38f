/** Liveness: leadership returns to the preferred replicas, and retention and compaction catch up. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { SETTLING_TIMEOUT_MS_MAX } from '../../shared/drained.ts';
import type { LogNode } from '../node.ts';
import type { Replica } from '../replication/replica.ts';

export function housekeeping(cluster: ObservedCluster<LogNode>): InvariantMonitor<LogNode> {
  /** Replicas become idle at different times, so each has to pass once. */
  const cleaned = new Set<Replica>();
  return {
    eventually() {
      const isAllUp = cluster.nodes.every(({ program }) => program !== null);
      for (const { id, program } of cluster.nodes)
        for (const replica of program?.replicas ?? []) {
          const { partition, leader, replicas } = replica.state;
          const fail = (invariant: string, problem: string) =>
            cluster.fail({ invariant, message: `on ${id}, partition ${partition} ${problem}`, nodes: [id] });
          if (isAllUp && leader !== replicas[0])
            fail('leader-balance', 'is not led by its preferred replica, although all brokers are up');
          if (cleaned.has(replica)) continue;
          const problem = replica.isCompacted ? compactionProblem(replica) : retentionProblem(replica);
          if (problem === undefined) cleaned.add(replica);
          else fail('log-cleanup', problem);
        }
    },
  };
}

function retentionProblem({ log, env, settings }: Replica): string | undefined {
  const { retentionBytes, retentionMs } = settings;
  const [first] = log.segments;
  if (first === undefined || log.start === log.end) return undefined;
  if (retentionBytes > 0 && log.bytes - first.dataBytes >= retentionBytes)
    return `retains ${log.bytes} bytes, although its retention limit is ${retentionBytes} bytes`;
  // A producer's clock may have been ahead.
  const expiresSoon = first.index.latestMs + retentionMs < env.now() + SETTLING_TIMEOUT_MS_MAX / 10;
  return retentionMs > 0 && expiresSoon
    ? `retains the segment at offset ${log.start}, although its retention time of ${retentionMs} ms is over`
    : undefined;
}

/** At most half of the full segments' bytes stay uncompacted. */
function compactionProblem({ log }: Replica): string | undefined {
  const stable = log.producers.lastStable(log.end);
  let [clean, dirty] = [0, 0];
  for (const { end, cleanTo, dataBytes } of [...log.segments].slice(0, -1)) {
    if (cleanTo > 0) clean += dataBytes;
    else if (end <= stable) dirty += dataBytes;
  }
  return dirty > clean
    ? `has ${dirty} uncompacted and ${clean} compacted bytes, but at most half should stay uncompacted`
    : undefined;
}

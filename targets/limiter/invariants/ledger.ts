/** The ledger's clock never runs ahead, which would refill quotas early, and runs while it is needed. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { LimiterNode } from '../node.ts';

/** Simulated clocks run at most 1% fast, but a fault can change their rate. */
const CLOCK_RATIO_MAX = 1.1;

export function ledgerClock(cluster: ObservedCluster<LimiterNode>): InvariantMonitor<LimiterNode> {
  const fail = (id: string, what: string) =>
    cluster.fail({
      invariant: 'ledger-clock',
      message: `the quota ledger's clock on ${id} ${what}`,
      nodes: [id],
    });
  /** The latest time of any ledger when the workload ended. */
  let endMs: number | undefined;
  return {
    afterTurn({ id, program: { ledger } }) {
      if (cluster.isFaultFree && ledger.nowMs > cluster.timeMs * CLOCK_RATIO_MAX)
        fail(
          id,
          `shows ${Math.round(ledger.nowMs)} ms after only ${Math.round(cluster.timeMs)} ms, so quotas would refill early`,
        );
    },
    eventually() {
      // A node that is down is a finding of its own, and the others may wait for it.
      if (cluster.nodes.some(({ program }) => program === null)) return;
      endMs ??= Math.max(...cluster.nodes.map(({ program }) => program!.ledger.nowMs));
      for (const { id, program } of cluster.nodes)
        if (!program!.ledger.isIdle && program!.ledger.nowMs <= endMs)
          fail(id, `has stopped at ${Math.round(program!.ledger.nowMs)} ms, although the ledger is not idle`);
    },
  };
}

/** Liveness: once healed, every partition has a leader and a full ISR, and commits everything in its log. */
import type { InvariantMonitor, NodeId, ObservedCluster } from '../../../src/index.ts';
import { SETTLING_TIMEOUT_MS_MAX } from '../../shared/drained.ts';
import type { PartitionState } from '../metadata/state.ts';
import type { LogNode } from '../node.ts';
import type { Replica } from '../replication/replica.ts';

export class PartitionConvergence<P> implements InvariantMonitor<P> {
  readonly #cluster: ObservedCluster<P>;
  readonly #brokerOf: (program: P) => LogNode;
  /** By partition and epoch, the leader's log end offset at the first poll. It may never stop growing. */
  readonly #goals = new Map<string, number>();

  constructor(cluster: ObservedCluster<P>, brokerOf: (program: P) => LogNode) {
    this.#cluster = cluster;
    this.#brokerOf = brokerOf;
  }

  eventually(): void {
    const brokers = this.#cluster.nodes.flatMap(({ program }) =>
      program === null ? [] : this.#brokerOf(program),
    );
    const controller = brokers.find(({ metadataGroup }) => metadataGroup.isLeader);
    // A node that is down is a finding of its own.
    if (brokers.length < this.#cluster.nodes.length) return;
    if (controller === undefined) {
      this.#cluster.fail({ invariant: 'partition-convergence', message: 'no controller has been elected' });
      return;
    }
    for (const state of controller.metadata.topics.flatMap(({ partitions }) => partitions)) {
      const problem = this.#problemOf(state, (broker) => brokers[broker - 1]?.replica(state.partition));
      if (problem === undefined) continue;
      const nodes = state.replicas.map((broker) => this.#idOf(broker));
      this.#cluster.fail({
        invariant: 'partition-convergence',
        message: `partition ${state.partition} ${problem}`,
        nodes,
      });
    }
  }

  #problemOf(state: PartitionState, replicaOn: (broker: number) => Replica | undefined): string | undefined {
    const leader = replicaOn(state.leader);
    if (leader?.leader == null || leader.state.epoch !== state.epoch) return 'has no leader';
    const key = `${state.partition} ${state.epoch}`;
    const goal = this.#goals.get(key) ?? leader.log.end;
    this.#goals.set(key, goal);
    for (const broker of state.replicas) {
      const { log, committed = 0 } = replicaOn(broker) ?? {};
      const id = this.#idOf(broker);
      if (log === undefined || !state.isr.includes(broker))
        return `has not taken its replica on ${id} back into the ISR`;
      if (committed < goal)
        return `has the high watermark ${committed} on ${id}, but the leader's log reaches offset ${goal}`;
      const stable = log.producers.lastStable(log.end);
      if (stable < goal && Number(this.#cluster.settings.transactionMs) <= SETTLING_TIMEOUT_MS_MAX)
        return `has a transaction open at offset ${stable} on ${id}, which should have timed out`;
    }
    return undefined;
  }

  #idOf(broker: number): NodeId {
    return this.#cluster.nodes[broker - 1]!.id;
  }
}

/** The invariants of the embedded log, and the progress of the jobs. */
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import { logInvariants } from '../log/index.ts';
import { SETTLING_TIMEOUT_MS_MAX } from '../shared/drained.ts';
import type { Message } from './messages.ts';
import type { StreamNode } from './node.ts';
import { settingsOf } from './settings.ts';

type Cluster = ObservedCluster<StreamNode>;
type Monitor = InvariantMonitor<StreamNode, Message>;

export function invariants(cluster: Cluster): Monitor[] {
  const log = logInvariants<StreamNode, Message>(cluster, {
    brokerOf: (node) => node.broker,
    messageOf: (sent) => (sent.kind === 'log' ? sent.message : undefined),
  });
  return [...log, rebalanced(cluster)];
}

/** Each job ends up with one manager, which has spread it over all nodes. */
function rebalanced(cluster: Cluster): Monitor {
  const fail = (message: string) => cluster.fail({ invariant: 'job-rebalanced', message });
  return {
    eventually() {
      const nodes = cluster.nodes.flatMap(({ program }) => program ?? []);
      const { keyGroups, rebalanceMs } = settingsOf(cluster);
      const expected = Math.min(nodes.length, keyGroups);
      const runners = nodes.flatMap(({ runners }) => runners);
      for (const job of new Set(runners.map((runner) => runner.jobName))) {
        const managers = runners.flatMap(({ jobName, manager }) => (jobName === job ? (manager ?? []) : []));
        const workers = managers[0]?.status.workers;
        if (managers.length !== 1) fail(`the job ${job} has ${managers.length} managers`);
        else if (workers !== expected && rebalanceMs > 0 && rebalanceMs <= SETTLING_TIMEOUT_MS_MAX)
          fail(`the job ${job} runs on ${workers} of ${expected} workers`);
      }
    },
  };
}

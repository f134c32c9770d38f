/**
 * The invariants of the embedded log, and these:
 *
 * - `job-results`: each stage emits what a naive reference model does, and each checkpoint outputs that.
 * - `consistent-cut`: every event reaches the next stage once, between the same two barriers. Offsets and
 *   watermarks match the records read.
 * - `checkpoint-round-trip`: an attempt starts with the state, timers, watermarks and offsets of the last
 *   checkpoint.
 * - `savepoints`: a savepoint is committed and never overwritten, and a job that starts from it has all keys.
 * - `delivery`: a sink gets exactly the committed output of each partition, in order.
 * - `job-rebalanced`: eventually each job has one manager, and as many nodes as it has key groups for.
 */

import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { logInvariants } from '../../log/index.ts';
import { SETTLING_TIMEOUT_MS_MAX } from '../../shared/drained.ts';
import { bankBalances } from '../../shared/invariants/bank.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import { counted } from '../../shared/invariants/wording.ts';
import type { Message } from '../messages.ts';
import type { StreamNode } from '../node.ts';
import { settingsOf } from '../settings.ts';
import { exportRules } from './exports.ts';
import { JobModel } from './job-model.ts';
import { RunnerMonitor } from './runner-monitor.ts';

type Cluster = ObservedCluster<StreamNode>;
type Monitor = InvariantMonitor<StreamNode, Message>;

export function invariants(cluster: Cluster): Monitor[] {
  const log = logInvariants<StreamNode, Message>(cluster, {
    brokerOf: (node) => node.broker,
    messageOf: (sent) => (sent.kind === 'log' ? sent.message : undefined),
  });
  const models = new Map<string, JobModel>();
  return [
    ...log,
    jobs(cluster, models),
    exportRules(cluster, models),
    clientRules(cluster),
    ...bankBalances(cluster),
    rebalanced(cluster),
  ];
}

/** Attaches an observer to every runner. A node starts none in its first turn, before it has read its log. */
function jobs(cluster: Cluster, models: Map<string, JobModel>): Monitor {
  const newObserver: StreamNode['newObserver'] = (runner, options) => {
    const model = models.get(runner.jobName) ?? new JobModel(cluster, options.job, models);
    models.set(runner.jobName, model);
    return new RunnerMonitor(model, runner);
  };
  return {
    afterTurn({ program }) {
      program.newObserver = newObserver;
    },
  };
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
        if (managers.length !== 1)
          fail(`job ${job} has ${managers.length} job managers, but should have exactly one`);
        else if (workers !== expected && rebalanceMs > 0 && rebalanceMs <= SETTLING_TIMEOUT_MS_MAX)
          fail(
            `job ${job} runs on ${counted(workers!, 'worker')}, but should have been rebalanced to ${expected}`,
          );
      }
    },
  };
}

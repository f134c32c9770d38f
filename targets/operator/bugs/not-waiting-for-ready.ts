/** A rolling update that continues as soon as the previous pod is created, without waiting for readiness. */
import type { Bug } from '../../../src/index.ts';
import { Planner } from '../controller/planner.ts';
import type { NextStep, Observed } from '../controller/steps.ts';
import { versionFor } from '../controller/versions.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class SkipsReadiness extends Planner {
  protected override readyMin(): number {
    return 0;
  }

  protected override upgrade({ cluster, members }: Observed): NextStep {
    const old = members.find(
      ({ version, isTerminating }) => version !== versionFor(cluster) && !isTerminating,
    );
    return old === undefined ? null : { kind: 'evict', object: old.pod };
  }
}

const bug: Bug<Message> = {
  name: 'not-waiting-for-ready',
  summary: 'A rolling upgrade restarts the next member before the last one is ready, and loses the majority.',
  incident:
    'Altinity, https://github.com/Altinity/clickhouse-operator/issues/1598 (2024): the next Keeper was ' +
    'restarted before the previous one was running.',
  caughtBy: 'rollout',
  seeds: 20,
  program: (env) => new OperatorNode(env, { planner: new SkipsReadiness() }),
};

export default bug;

/** Computes the status without checking which version the members run. */
import type { Bug } from '../../../src/index.ts';
import { Planner } from '../controller/planner.ts';
import type { NextStep, Observed } from '../controller/steps.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class IgnoresVersions extends Planner {
  protected override updateStatus(seen: Observed): NextStep {
    const { version } = seen.cluster.spec!;
    return super.updateStatus({
      ...seen,
      members: seen.members.map((each) => ({ ...each, version })),
    });
  }
}

const bug: Bug<Message> = {
  name: 'ready-too-early',
  summary: 'An upgrade is reported as complete once all pods are ready, even those of the old version.',
  incident:
    'Milvus, https://github.com/zilliztech/milvus-operator/issues/187 (2024): "updated" was true while ' +
    'pods still ran the old version.',
  caughtBy: 'rollout',
  seeds: 50,
  program: (env) => new OperatorNode(env, { planner: new IgnoresVersions() }),
};

export default bug;

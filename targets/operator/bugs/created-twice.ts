/** Pods get random names, and the operator does not wait for its own creates to reach the informer cache. */
import type { Bug, Env } from '../../../src/index.ts';
import type { NewObject } from '../api/objects.ts';
import type { ApiResponse, Change } from '../api/requests.ts';
import { Operator } from '../controller/operator.ts';
import { Planner } from '../controller/planner.ts';
import type { Observed } from '../controller/steps.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

const NAMES = 1e9;

class RandomPodNames extends Planner {
  readonly #env: Env<Message>;

  constructor(env: Env<Message>) {
    super();
    this.#env = env;
  }

  protected override pod(seen: Observed, member: string): NewObject {
    const pod = super.pod(seen, member);
    const suffix = this.#env.random.int(NAMES).toString(36);
    return { ...pod, metadata: { ...pod.metadata, name: `${member}-${suffix}` } };
  }
}

class IgnoresOwnCreates extends Operator {
  protected override learn(change: Change, result: ApiResponse): void {
    if (change.kind !== 'create' || result.kind === 'rejection') super.learn(change, result);
  }
}

const bug: Bug<Message> = {
  name: 'created-twice',
  summary: 'A new pod is not yet in the informer cache, so a duplicate is created.',
  incident:
    'KubeRay, https://github.com/ray-project/kuberay/issues/715 (2022): too many pods were created, ' +
    'because the informer cache did not yet contain the latest ones.',
  caughtBy: 'rollout',
  seeds: 100,
  program: (env) =>
    new OperatorNode(env, {
      planner: new RandomPodNames(env),
      operator: (options) => new IgnoresOwnCreates(options),
    }),
};

export default bug;

/** After missing events, the informer resumes the watch without refreshing its cache. */
import type { Bug } from '../../../src/index.ts';
import { Informer } from '../api/informer.ts';
import type { KubeObject } from '../api/objects.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class SkipsRelist extends Informer {
  #hasBegun = false;

  /** Later lists are discarded; only their revision is used, to restart the watch. */
  protected override fill(objects: readonly KubeObject[], revision: number): void {
    if (!this.#hasBegun) super.fill(objects, revision);
    this.#hasBegun = true;
  }
}

const bug: Bug<Message> = {
  name: 'watch-gap',
  formerName: 'changes-missed',
  summary: 'An interrupted watch resumes at the latest version, so the events in between are missed.',
  incident:
    'OpenShift, https://github.com/openshift/origin/pull/26862 (2022): a failed watch resumed from the ' +
    'latest resource version, which left a gap.',
  caughtBy: 'rollout',
  seeds: 50,
  soak: { nemesis: 'watch' },
  program: (env) => new OperatorNode(env, { informer: (options) => new SkipsRelist(options) }),
};

export default bug;

/** A key group that moves to another worker is not restored there. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class StateLeftBehind extends Worker {
  /** Restores only the groups that it would own if every node were a worker. */
  protected override ownGroups(): readonly number[] {
    const { link, self: me } = this.options;
    const nodes = link.env.nodes.length;
    return super.ownGroups().filter((group) => group % nodes === me - 1);
  }
}

const bug: Bug<Message> = {
  name: 'rescale-loses-state',
  formerName: 'state-left-behind',
  summary: 'After scaling down, workers start their newly assigned keys with empty state.',
  incident:
    'Kafka Streams, https://github.com/apache/kafka/pull/12540 (2022): tasks lost state when they moved to another instance.',
  caughtBy: 'counter',
  seeds: 50,
  soak: { workload: 'counter', nemesis: 'kill,pause' },
  program: (env) => new StreamNode(env, { worker: (options) => new StateLeftBehind(options) }),
};

export default bug;

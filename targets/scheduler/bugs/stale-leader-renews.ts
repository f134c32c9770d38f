/** A coordinator that was deposed during a partition renews leases without confirming its leadership. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';

class UnconfirmedCoordinator extends Coordinator {
  protected override confirm(proceed: () => void): void {
    proceed();
  }
}

const bug: Bug<Message> = {
  name: 'stale-leader-renews',
  formerName: 'deposed-and-unaware',
  summary:
    'A deposed coordinator keeps renewing the leases of its workers, whose jobs the new one has ' +
    'reassigned.',
  incident:
    'Flynn, https://github.com/flynn/flynn/issues/1182 (2015): a scheduler kept running after it lost ' +
    'leadership, and jobs ran twice.',
  caughtBy: 'jobs',
  seeds: 100,
  soak: { workload: 'jobs', nemesis: 'partition' },
  program: (env) =>
    new SchedulerNode(env, { coordinator: (...parts) => new UnconfirmedCoordinator(...parts) }),
};

export default bug;

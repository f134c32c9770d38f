/** Retry backoff timers exist only in one coordinator's memory and are not restored on failover. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';

class ForgetfulCoordinator extends Coordinator {
  protected override takeOver(): void {}
}

const bug: Bug<Message> = {
  name: 'retry-timers-lost',
  formerName: 'retries-forgotten',
  summary: 'A job that is waiting for a retry during a coordinator failover is never retried.',
  incident:
    'Kue, https://github.com/Automattic/kue/issues/510 (2015): after a restart, delayed jobs stayed in ' +
    'the store and never ran.',
  caughtBy: 'jobs',
  seeds: 100,
  soak: { workload: 'jobs', nemesis: 'kill,partition' },
  program: (env) => new SchedulerNode(env, { coordinator: (...parts) => new ForgetfulCoordinator(...parts) }),
};

export default bug;

/** Schedules use the coordinator's wall clock alone. */
import type { Bug, Env } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import type { Rules } from '../rules/machine.ts';

class OwnClockCoordinator extends Coordinator {
  readonly #clock: Env<Message>;

  constructor(env: Env<Message>, rules: Rules) {
    super(env, rules);
    this.#clock = env;
  }

  protected override nowMs(): number {
    return this.#clock.now();
  }
}

const bug: Bug<Message> = {
  name: 'trusts-leader-clock',
  formerName: 'time-of-one-clock',
  summary: "Schedules follow the coordinator's clock alone, so jobs run early if it is ahead.",
  incident:
    'node-cron, https://github.com/kelektiv/node-cron/issues/180 (2015): a job ran seconds early, and ' +
    'then again.',
  caughtBy: 'schedules',
  seeds: 100,
  soak: { workload: 'schedules', nemesis: 'clock', 'nemesis-targets': 'bump,leader' },
  program: (env) => new SchedulerNode(env, { coordinator: (...parts) => new OwnClockCoordinator(...parts) }),
};

export default bug;

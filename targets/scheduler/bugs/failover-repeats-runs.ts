/** Each new coordinator restarts every schedule from its start time, ignoring past runs. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Schedules } from '../rules/schedules.ts';
import type { Schedule, ScheduleSpec } from '../state/records.ts';

class ForgetfulSchedules extends Schedules {
  protected override beginOf({ fromS }: ScheduleSpec): number {
    return fromS;
  }

  /** Run ids differ too, so the duplicates cannot be recognized by id. */
  protected override runId(schedule: Schedule): string {
    return `${super.runId(schedule)}.${this.tables.sequence}`;
  }
}

class ReplanningCoordinator extends Coordinator {
  protected override takeOver(): void {
    super.takeOver();
    for (const schedule of this.machine.tables.schedules.values()) this.decide({ kind: 'plan', schedule });
  }
}

const bug: Bug<Message> = {
  name: 'failover-repeats-runs',
  formerName: 'planned-anew',
  summary: 'Scheduled runs are repeated after a coordinator failover.',
  incident:
    'Chronos, https://github.com/mesos/chronos/issues/371 (2015): a re-elected scheduler reloaded its ' +
    'jobs, and they ran twice.',
  caughtBy: 'schedules',
  seeds: 50,
  soak: { workload: 'schedules', nemesis: 'kill,partition' },
  program: (env) =>
    new SchedulerNode(env, {
      schedules: (...parts) => new ForgetfulSchedules(...parts),
      coordinator: (...parts) => new ReplanningCoordinator(...parts),
    }),
};

export default bug;

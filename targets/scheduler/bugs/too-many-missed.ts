/** A schedule that is over 100 seconds late (100 runs, at one a second) is disabled for good. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Schedules } from '../rules/schedules.ts';
import type { Schedule } from '../state/records.ts';

const MISSED_S = 100;
const NEVER_S = 4e9;

class GivesUpSchedules extends Schedules {
  protected override run(schedule: Schedule, nowS: number): void {
    if (nowS - schedule.dueS <= MISSED_S) super.run(schedule, nowS);
    else this.tables.putSchedule({ ...schedule, dueS: NEVER_S });
  }
}

const bug: Bug<Message> = {
  name: 'too-many-missed',
  summary:
    'After a brief forward clock jump, a schedule that appears to have missed many runs never runs again.',
  incident:
    'Kubernetes, https://github.com/kubernetes/kubernetes/issues/42649 (2017): "Too many missed start times to list", and the job never ran again.',
  caughtBy: 'schedules',
  seeds: 100,
  soak: { workload: 'schedules', nemesis: 'clock' },
  program: (env) => new SchedulerNode(env, { schedules: (...parts) => new GivesUpSchedules(...parts) }),
};

export default bug;

/** Matches on local time alone, even in the hour that repeats when daylight saving time ends. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Schedules, type Times } from '../rules/schedules.ts';

class WallClockSchedules extends Schedules {
  protected override nextAfter({ line, zone }: Times, afterS: number): number | null {
    return super.nextAfter({ line: { ...line, isFixed: false }, zone }, afterS);
  }
}

const bug: Bug<Message> = {
  name: 'dst-runs-twice',
  formerName: 'hour-runs-twice',
  summary: 'A daily job runs twice when daylight saving time ends, and may be skipped when it starts.',
  incident:
    'Kubernetes, https://github.com/kubernetes/kubernetes/issues/121594 (2023): a CronJob ran twice when ' +
    'daylight saving time ended.',
  caughtBy: 'schedules',
  seeds: 20,
  soak: { workload: 'schedules' },
  program: (env) => new SchedulerNode(env, { schedules: (...parts) => new WallClockSchedules(...parts) }),
};

export default bug;

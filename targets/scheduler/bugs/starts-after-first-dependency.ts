/** A job with several dependencies starts when the first one succeeds. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Jobs } from '../rules/jobs.ts';

class AnyDependencyJobs extends Jobs {
  protected override isFree(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'starts-after-first-dependency',
  formerName: 'waits-for-one',
  summary: 'A job with several dependencies starts as soon as one of them has succeeded.',
  incident:
    'Taskflow, https://github.com/taskflow/taskflow/issues/508 (2023): a task started when only one of ' +
    'its four dependencies had finished.',
  caughtBy: 'jobs',
  seeds: 20,
  soak: { workload: 'jobs' },
  program: (env) => new SchedulerNode(env, { jobs: (tables) => new AnyDependencyJobs(tables) }),
};

export default bug;

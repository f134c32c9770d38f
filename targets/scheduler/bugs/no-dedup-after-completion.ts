/** A job id is deduplicated only until the job finishes. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Jobs } from '../rules/jobs.ts';
import type { Job } from '../state/records.ts';

class ForgetfulJobs extends Jobs {
  protected override known(id: string): Job | undefined {
    return this.tables.jobs.get(id);
  }
}

const bug: Bug<Message> = {
  name: 'no-dedup-after-completion',
  formerName: 'id-forgotten',
  summary: 'A job that is resubmitted after it has finished runs again.',
  incident:
    'Bull, https://github.com/OptimalBits/bull/issues/2236 (2021): a job id was no longer deduplicated ' +
    'once the job had been removed on completion.',
  caughtBy: 'exactly-once',
  seeds: 20,
  soak: { workload: 'effects' },
  program: (env) => new SchedulerNode(env, { jobs: (tables) => new ForgetfulJobs(tables) }),
};

export default bug;

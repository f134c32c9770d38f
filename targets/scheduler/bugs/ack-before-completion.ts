/** A job is acknowledged as soon as a worker takes it, so it is not requeued if the worker is lost. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Jobs } from '../rules/jobs.ts';
import type { Lease } from '../state/records.ts';

class EarlyAckJobs extends Jobs {
  override lose(lease: Lease): void {
    this.release(lease, 'lost', 0);
    const job = this.tables.jobs.get(lease.job);
    if (job?.token === lease.token) this.end(job, 'done');
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-completion',
  formerName: 'taken-means-done',
  summary: 'A job counts as done once a worker takes it, so a worker crash loses it.',
  incident:
    'By default, Celery acknowledges a task before it runs: ' +
    'https://docs.celeryq.dev/en/v5.6.3/userguide/tasks.html',
  caughtBy: 'jobs',
  seeds: 50,
  soak: { workload: 'jobs', nemesis: 'kill' },
  program: (env) => new SchedulerNode(env, { jobs: (tables) => new EarlyAckJobs(tables) }),
};

export default bug;

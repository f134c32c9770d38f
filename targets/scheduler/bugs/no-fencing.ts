/** Fencing tokens are not checked: a completion report is accepted even if its lease has expired. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import type { Report } from '../rules/commands.ts';
import { Jobs } from '../rules/jobs.ts';
import { Worker } from '../worker/worker.ts';

/** Finishes its running jobs even after losing its lease. */
class UnfencedWorker extends Worker {
  protected override holdsLease(): boolean {
    return this.running > 0 || super.holdsLease();
  }
}

class UnfencedCoordinator extends Coordinator {
  protected override isAwaited(): boolean {
    return true;
  }
}

class UnfencedJobs extends Jobs {
  override report(report: Report): void {
    const lost = [...this.tables.entries.values()].find(({ token }) => token === report.token);
    if (lost?.ending !== 'lost' || report.ending !== 'done') super.report(report);
    else this.tables.putEntry({ ...lost, number: this.tables.next(), ending: 'done' });
  }
}

const bug: Bug<Message> = {
  name: 'no-fencing',
  formerName: 'late-effect-counts',
  summary: 'A worker that lost its lease during a pause still completes the job, so it takes effect twice.',
  incident:
    'BullMQ, https://github.com/taskforcesh/bullmq/issues/439 (2021): a job whose worker failed to renew ' +
    'its lock was processed again.',
  caughtBy: 'exactly-once',
  seeds: 100,
  soak: { workload: 'effects', nemesis: 'pause,partition' },
  program: (env) =>
    new SchedulerNode(env, {
      jobs: (tables) => new UnfencedJobs(tables),
      coordinator: (...parts) => new UnfencedCoordinator(...parts),
      worker: (...parts) => new UnfencedWorker(...parts),
    }),
};

export default bug;

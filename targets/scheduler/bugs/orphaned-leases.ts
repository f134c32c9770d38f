/** A coordinator expires only the leases that it has renewed in its own term. */
import type { Bug } from '../../../src/index.ts';
import { Coordinator } from '../coordinator/coordinator.ts';
import { Lessor, type LessorOptions } from '../coordinator/lessor.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import type { WorkerRecord } from '../state/records.ts';

class OwnTermLessor extends Lessor {
  override overdue(workers: Iterable<WorkerRecord>): Generator<WorkerRecord> {
    return super.overdue([...workers].filter((worker) => this.hasRenewed(worker)));
  }
}

class OwnTermCoordinator extends Coordinator {
  protected override newLessor(options: LessorOptions): Lessor {
    return new OwnTermLessor(options);
  }
}

const bug: Bug<Message> = {
  name: 'orphaned-leases',
  summary: 'If a worker crashes together with the coordinator, its jobs are never reassigned.',
  incident:
    'Airflow, AIRFLOW-224 (https://github.com/apache/airflow/pull/1581, 2016): tasks were orphaned when the scheduler was killed.',
  caughtBy: 'jobs',
  seeds: 100,
  soak: { workload: 'jobs', nemesis: 'kill' },
  program: (env) => new SchedulerNode(env, { coordinator: (...parts) => new OwnTermCoordinator(...parts) }),
};

export default bug;

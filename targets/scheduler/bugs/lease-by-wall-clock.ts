/** A worker times its lease with the wall clock. */
import type { Bug, Env } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { SchedulerNode } from '../node.ts';
import { Worker, type WorkerOptions } from '../worker/worker.ts';

class WallClockWorker extends Worker {
  readonly #env: Env<Message>;

  constructor(env: Env<Message>, options: WorkerOptions) {
    super(env, options);
    this.#env = env;
  }

  protected override clockMs(): number {
    return this.#env.now();
  }
}

const bug: Bug<Message> = {
  name: 'lease-by-wall-clock',
  summary: 'Leases use the wall clock, so a worker whose clock jumps back keeps jobs that were reassigned.',
  incident:
    'etcd, https://github.com/etcd-io/etcd/issues/12291 (2020): leases expired by the wall clock, and ' +
    'lasted longer when it was set back.',
  caughtBy: 'jobs',
  seeds: 200,
  soak: { workload: 'jobs', nemesis: 'clock,partition' },
  program: (env) => new SchedulerNode(env, { worker: (...parts) => new WallClockWorker(...parts) }),
};

export default bug;

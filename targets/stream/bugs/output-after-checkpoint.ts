/** Output is held in memory until the next checkpoint, and is not part of the state. */
import type { Bug } from '../../../src/index.ts';
import type { StreamEvent } from '../api/job.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class OutputAfterCheckpoint extends Worker {
  #waiting: readonly StreamEvent[] = [];

  protected override writeOutput(events: readonly StreamEvent[], checkpoint: number): void {
    const due = this.#waiting;
    this.#waiting = events;
    super.writeOutput(due, checkpoint - 1);
  }
}

const bug: Bug<Message> = {
  name: 'output-after-checkpoint',
  summary: 'Output is written after its checkpoint commits, so a worker crash in between loses it.',
  incident:
    'InLong, https://github.com/apache/inlong/issues/8366 (2023): a checkpoint succeeded, but the sink ' +
    'missed the completion notification, and its data was lost.',
  caughtBy: 'exactly-once',
  seeds: 50,
  soak: { workload: 'effects', nemesis: 'kill' },
  program: (env) => new StreamNode(env, { worker: (options) => new OutputAfterCheckpoint(options) }),
};

export default bug;

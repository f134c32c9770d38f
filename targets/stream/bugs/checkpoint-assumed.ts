/** The manager treats a checkpoint as complete once it is written, before it commits. */
import type { Bug } from '../../../src/index.ts';
import { Manager } from '../manager/manager.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import type { CheckpointRecord } from '../runtime/topics.ts';

class CheckpointAssumed extends Manager {
  #written: CheckpointRecord | null = null;

  protected override onWritten(next: CheckpointRecord): void {
    this.#written = next;
  }

  protected override latestOf(written: readonly CheckpointRecord[]): CheckpointRecord | undefined {
    return this.#written ?? super.latestOf(written);
  }
}

const bug: Bug<Message> = {
  name: 'checkpoint-assumed',
  summary: 'A job continues after a checkpoint whose transaction was aborted, so the events in it are lost.',
  incident:
    'Flink with Kafka, FLIP-319 (2023): if Kafka aborts a transaction after its checkpoint has ' +
    'completed, its data is lost.',
  caughtBy: 'counter',
  seeds: 100,
  soak: { workload: 'counter', set: 'transactionMs=500' },
  program: (env) => new StreamNode(env, { manager: (options) => new CheckpointAssumed(options) }),
};

export default bug;

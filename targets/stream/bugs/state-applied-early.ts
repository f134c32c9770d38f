/** The disk backend applies a checkpoint to its local stores once it is written, before it commits. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class StateAppliedEarly extends Worker {
  protected override onWritten(checkpoint: number): void {
    this.onCommitted(checkpoint);
  }
}

const bug: Bug<Message> = {
  name: 'state-applied-early',
  summary:
    'A worker recovers from local files that hold an aborted checkpoint, so its events are counted twice.',
  incident:
    'Kafka Streams, https://github.com/apache/kafka/pull/15137 (KIP-892, 2024): uncommitted writes reached ' +
    'RocksDB, so its files had to be wiped after an error to keep exactly-once semantics.',
  caughtBy: 'counter',
  seeds: 50,
  soak: { workload: 'counter', nemesis: 'kill', set: 'stateBackend=disk' },
  program: (env) => new StreamNode(env, { worker: (options) => new StateAppliedEarly(options) }),
};

export default bug;

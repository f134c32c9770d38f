/** A checkpoint records the current source offsets instead of those at the barrier. */
import type { Bug } from '../../../src/index.ts';
import type { Message, SourceOffset } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class OffsetsAhead extends Worker {
  protected override offsetsFor(_atBarrier: readonly SourceOffset[], now: readonly SourceOffset[]) {
    return now;
  }
}

const bug: Bug<Message> = {
  name: 'offsets-ahead',
  summary: "A checkpoint's offsets are ahead of its state, so a failure loses the events in between.",
  incident:
    'Kafka Streams, KAFKA-16017 (https://github.com/apache/kafka/pull/15177, 2024): the checkpointed ' +
    'offsets were ahead of the restored state.',
  caughtBy: 'counter',
  seeds: 100,
  soak: { workload: 'counter', nemesis: 'kill' },
  program: (env) => new StreamNode(env, { worker: (options) => new OffsetsAhead(options) }),
};

export default bug;

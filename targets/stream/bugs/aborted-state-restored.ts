/** A restarting worker reads its changelog with read-uncommitted isolation. */
import type { Bug } from '../../../src/index.ts';
import type { Isolation } from '../../log/system.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Worker } from '../runtime/worker.ts';

class AbortedStateRestored extends Worker {
  protected override isolation(): Isolation {
    return 'uncommitted';
  }
}

const bug: Bug<Message> = {
  name: 'aborted-state-restored',
  summary: 'Recovery restores the state of an aborted checkpoint, so its events are counted twice.',
  incident:
    'Kafka Streams, https://github.com/apache/kafka/pull/22548 (KAFKA-20685, 2026): after a crash, a ' +
    'state store could contain the writes of an aborted transaction.',
  caughtBy: 'counter',
  seeds: 100,
  soak: { workload: 'counter', nemesis: 'kill' },
  program: (env) => new StreamNode(env, { worker: (options) => new AbortedStateRestored(options) }),
};

export default bug;

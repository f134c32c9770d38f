/** Output is produced outside the checkpoint's transaction. */
import type { Bug } from '../../../src/index.ts';
import { encodeBatch, NO_PRODUCER } from '../../log/system.ts';
import type { StreamEvent } from '../api/job.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { outputValue, recordOf } from '../runtime/topics.ts';
import { Worker } from '../runtime/worker.ts';

class OutputAtOnce extends Worker {
  protected override writeOutput(events: readonly StreamEvent[], checkpoint: number): void {
    const { link } = this.options;
    const origin = { kind: 'data', producer: NO_PRODUCER, sequence: 0, timeMs: link.env.now() } as const;
    for (const event of events) {
      const partition = this.outputOf(event);
      const batch = encodeBatch(origin, [recordOf(event.key, outputValue(event, checkpoint))]);
      link.request(link.leaderOf(partition), { kind: 'produce', partition, acks: 'all', batch }, () => {});
    }
  }
}

const bug: Bug<Message> = {
  name: 'output-before-checkpoint',
  formerName: 'output-at-once',
  summary: 'Output is written before its checkpoint commits, so a worker crash duplicates it.',
  incident:
    'Flink, DeliveryGuarantee.AT_LEAST_ONCE of its Kafka sink: https://nightlies.apache.org/flink/flink-docs-release-1.19/docs/connectors/datastream/kafka/',
  caughtBy: 'exactly-once',
  seeds: 100,
  soak: { workload: 'effects', nemesis: 'kill,partition' },
  program: (env) => new StreamNode(env, { worker: (options) => new OutputAtOnce(options) }),
};

export default bug;

/** A barrier does not block its channel until it has arrived on the others. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { StreamNode } from '../node.ts';
import { Gate } from '../runtime/gate.ts';
import { Worker } from '../runtime/worker.ts';

class OpenGate extends Gate {
  protected override isClosed(): boolean {
    return false;
  }
}

class BarrierOvertaken extends Worker {
  protected override newGate(...options: ConstructorParameters<typeof Gate>): Gate {
    return new OpenGate(...options);
  }
}

const bug: Bug<Message> = {
  name: 'unaligned-barriers',
  formerName: 'barrier-overtaken',
  summary:
    'Barriers are not aligned, so later events enter the checkpoint and are processed again after a ' +
    'failure.',
  incident:
    'Flink with CheckpointingMode.AT_LEAST_ONCE, which does not align barriers: https://nightlies.apache.org/flink/flink-docs-release-1.19/docs/concepts/stateful-stream-processing/',
  caughtBy: 'counter',
  seeds: 100,
  soak: { workload: 'counter', nemesis: 'kill', set: 'checkpointMs=20,pollMs=50', rate: 1000 },
  program: (env) => new StreamNode(env, { worker: (options) => new BarrierOvertaken(options) }),
};

export default bug;

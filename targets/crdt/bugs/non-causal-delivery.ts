/** Applies an update before its causal dependencies. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import type { Batch } from '../replica/batch.ts';
import { Broadcast } from '../replica/broadcast.ts';

class IgnoresDependencies extends Broadcast {
  protected override isDeliverable({ origin, from }: Batch): boolean {
    return from <= this.state.seen[origin]!;
  }
}

const bug: Bug<Message> = {
  name: 'non-causal-delivery',
  formerName: 'causes-not-awaited',
  summary: 'Updates are delivered in order per replica, but without waiting for their causal dependencies.',
  incident:
    'Akka, https://github.com/akka/akka-core/issues/22188 (2017): set deltas were merged out of causal ' +
    'order, and the gaps acted as removals.',
  caughtBy: 'causal',
  seeds: 100,
  soak: { workload: 'causal', nemesis: 'partition,packet' },
  program: (env) => new CrdtNode(env, { Broadcast: IgnoresDependencies }),
};

export default bug;

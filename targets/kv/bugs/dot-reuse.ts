/** A restarted node resets its sequence numbers. */
import type { Bug } from '../../../src/index.ts';
import { Replica } from '../eventual/replica.ts';
import { Streams } from '../eventual/streams.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class ReusedSequenceNumbers extends Streams {
  override onRecovered(): void {
    this.core.latestSeq = 0;
    super.onRecovered();
  }
}

const bug: Bug<Message> = {
  name: 'dot-reuse',
  formerName: 'numbers-given-again',
  summary: 'A restarted node reuses sequence numbers, so its peers discard new writes as already seen.',
  incident:
    'Riak, https://github.com/basho/riak_kv/issues/679 (2013): a node that had lost its history reused dots, and new writes vanished.',
  caughtBy: 'siblings',
  seeds: 50,
  soak: { workload: 'siblings' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { Streams: ReusedSequenceNumbers })),
};

export default bug;

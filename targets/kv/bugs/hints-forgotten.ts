/** A peer is marked as in sync without running anti-entropy. */
import type { Bug } from '../../../src/index.ts';
import { AntiEntropy } from '../eventual/anti-entropy.ts';
import { Replica } from '../eventual/replica.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class HintsForgotten extends AntiEntropy {
  override start(peer: number): void {
    this.streams.outbound[peer]!.isInSync = true;
  }
}

const bug: Bug<Message> = {
  name: 'hints-forgotten',
  summary: 'A restarted node forgets which writes its peers lack, and skips anti-entropy.',
  incident:
    'ScyllaDB, https://github.com/scylladb/scylladb/issues/4122 (2019): hinted handoff discarded hints that had not been delivered.',
  caughtBy: 'siblings',
  seeds: 100,
  soak: { workload: 'siblings' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { AntiEntropy: HintsForgotten })),
};

export default bug;

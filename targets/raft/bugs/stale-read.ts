/** The leader serves reads without confirming its leadership. */
import type { Bug } from '../../../src/index.ts';
import { Reads } from '../consensus/reads.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class StaleRead extends Reads {
  protected override isLeadershipConfirmed(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'stale-read',
  summary: 'A leader serves reads without a ReadIndex round, even after another leader has been elected.',
  incident:
    'Jepsen, "Call me maybe: etcd and Consul" (2014): leaders served reads locally, and both returned stale values during a partition.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ Reads: StaleRead }),
};

export default bug;

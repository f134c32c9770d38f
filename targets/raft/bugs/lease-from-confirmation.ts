/** The leader lease starts when a quorum confirms a heartbeat round, not when the round was sent. */
import type { Bug } from '../../../src/index.ts';
import { Reads } from '../consensus/reads.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class LeaseFromConfirmation extends Reads {
  protected override leaseStartMs(): number {
    return this.leaseClockMs();
  }
}

const bug: Bug<Message> = {
  name: 'lease-from-confirmation',
  summary: 'The leader lease is counted from the replies to a heartbeat, so slow replies extend it.',
  incident: 'Raft thesis, section 6.4.1: the lease extends from the time at which the heartbeat was sent.',
  caughtBy: 'invariants',
  seeds: 100,
  program: withComponents({ Reads: LeaseFromConfirmation }),
};

export default bug;

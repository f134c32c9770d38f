/** The leader lease uses the wall clock, so a backward jump extends it. */
import type { Bug } from '../../../src/index.ts';
import { Reads } from '../consensus/reads.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class LeaseByWallClock extends Reads {
  protected override leaseClockMs(): number {
    return this.core.env.now();
  }
}

const bug: Bug<Message> = {
  name: 'lease-by-wall-clock',
  summary:
    'The leader lease uses the wall clock, so the leader keeps serving reads when the clock jumps ' + 'back.',
  incident:
    'Kleppmann, "How to do distributed locking" (2016): Redis let leases expire by the wall clock, which may jump.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'reads=lease', nemesis: 'partition,clock', 'nemesis-targets': 'leader' },
  program: withComponents({ Reads: LeaseByWallClock }),
};

export default bug;

/** The leader lease outlasts the period in which followers withhold their votes. */
import type { Bug } from '../../../src/index.ts';
import { Reads } from '../consensus/reads.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class LeaseTooLong extends Reads {
  protected override leaseMs(): number {
    return this.core.config.electionMaxMs;
  }
}

const bug: Bug<Message> = {
  name: 'lease-too-long',
  summary:
    'The leader lease lasts for the maximum election timeout, but followers withhold votes only for ' +
    'the minimum.',
  incident:
    'Ongaro, dissertation (2014), section 6.4.1: a lease must end before another leader can be elected, however ' +
    'clocks drift.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'reads=lease', nemesis: 'partition', 'nemesis-targets': 'leader' },
  program: withComponents({ Reads: LeaseTooLong }),
};

export default bug;

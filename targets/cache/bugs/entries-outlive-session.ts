/** Entries from an expired session become valid again, although they may have missed invalidations. */
import type { Bug } from '../../../src/index.ts';
import { NO_LEASE, Stores } from '../caching/stores.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class ReusesLease extends Stores {
  protected override newLease(before: number): number {
    return before === NO_LEASE ? super.newLease(before) : before;
  }
}

const bug: Bug<Message> = {
  name: 'entries-outlive-session',
  formerName: 'copies-outlive-session',
  summary: 'A cache whose session expired in a partition keeps serving its old entries in the new session.',
  incident: "Hazelcast issue #11671 (2017): a client's near cache was stale after it reconnected.",
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { nemesis: 'partition,pause' },
  program: (env) => programOf(env, { Stores: ReusesLease }),
};

export default bug;

/** A rejected append is resent unchanged. */
import type { Bug } from '../../../src/index.ts';
import type { Progress } from '../consensus/progress.ts';
import { Replication } from '../consensus/replication.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class NeverBacksUp extends Replication {
  protected override onRejected(follower: Progress): void {
    follower.probeFrom(follower.next);
  }
}

const bug: Bug<Message> = {
  name: 'next-index-stuck',
  formerName: 'never-backs-up',
  summary:
    'The leader does not decrement nextIndex after a rejection, so a follower that missed an append ' +
    'never catches up.',
  incident:
    'Raft paper (extended version), section 5.3: after a rejection the leader decrements nextIndex and retries.',
  caughtBy: 'availability',
  seeds: 50,
  program: withComponents({ Replication: NeverBacksUp }),
};

export default bug;

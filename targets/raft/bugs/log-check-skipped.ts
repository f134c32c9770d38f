/** The election restriction is missing: the first candidate gets the vote, however stale its log. */
import type { Bug } from '../../../src/index.ts';
import { Elections } from '../consensus/election.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class LogCheckSkipped extends Elections {
  protected override isUpToDate(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'log-check-skipped',
  summary: 'Nodes vote for candidates with stale logs, so committed entries are overwritten.',
  incident:
    'Raft paper (extended version), section 5.4.1: the election restriction, without which a leader may lack committed entries.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ Elections: LogCheckSkipped }),
};

export default bug;

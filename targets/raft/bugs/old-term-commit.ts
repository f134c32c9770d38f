/** A new leader appends no no-op, and commits entries from earlier terms by counting replicas. */
import type { Bug } from '../../../src/index.ts';
import { Replication } from '../consensus/replication.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class OldTermCommit extends Replication {
  protected override appendTermStart(): void {
    this.termStartIndex = this.core.log.lastIndex;
    this.tracker.isHeartbeatDue = true;
  }

  protected override isCommittable(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'old-term-commit',
  summary: 'A new leader appends no no-op, and commits entries from earlier terms once a majority has them.',
  incident:
    'Raft paper (extended version), section 5.4.2 and figure 8: such an entry can still be overwritten.',
  caughtBy: 'linearizable',
  seeds: 50,
  soak: { nemesis: 'partition', 'nemesis-targets': 'succession', nodes: 3, rate: 10, 'time-limit': 30 },
  program: withComponents({ Replication: OldTermCommit }),
};

export default bug;

/** A follower adopts the leader's commit index even though the consistency check has just failed. */
import type { Bug, NodeId } from '../../../src/index.ts';
import { Follower } from '../consensus/follower.ts';
import type { Append } from '../consensus/messages.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class CommitWithoutMatch extends Follower {
  protected override onMismatch(from: NodeId, append: Append): void {
    this.applier.advanceCommit(Math.min(append.commitIndex, this.core.log.lastIndex));
    super.onMismatch(from, append);
  }
}

const bug: Bug<Message> = {
  name: 'commit-without-match',
  summary: "A follower advances to the leader's commit index without checking that its log matches.",
  incident:
    'Raft paper (extended version), figure 2: commitIndex follows leaderCommit only up to the last entry that the append has confirmed.',
  caughtBy: 'linearizable',
  seeds: 50,
  soak: { nemesis: 'partition,kill', 'nemesis-targets': 'leader', 'nemesis-interval': 0.7, rate: 30 },
  program: withComponents({ Follower: CommitWithoutMatch }),
};

export default bug;

/** The vote is not written to disk, so that a node that restarts may vote again in the same term. */
import type { Bug } from '../../../src/index.ts';
import { CarelessGroup, withGroup } from '../careless-group.ts';
import type { HardState } from '../consensus/wal.ts';
import type { Message } from '../messages.ts';

class VoteForgotten extends CarelessGroup {
  override hardState(): HardState {
    return { ...super.hardState(), vote: '' };
  }

  protected override mayHavePromised(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'vote-forgotten',
  summary: 'A node forgets at a restart for whom it voted, and may vote twice in one term.',
  incident:
    'Raft paper (extended version), figure 2: votedFor is persistent state, "updated on stable storage before responding to RPCs".',
  caughtBy: 'linearizable',
  seeds: 200,
  // The voter must restart before the winner's first entry reaches it, and the third must have missed it all.
  soak: {
    nemesis: 'partition,kill',
    'nemesis-targets': 'succession,one',
    'nemesis-interval': 0.3,
    nodes: 3,
    rate: 10,
    'time-limit': 60,
    recovery: 3,
  },
  program: withGroup(VoteForgotten),
};

export default bug;

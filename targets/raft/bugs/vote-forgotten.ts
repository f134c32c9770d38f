/** The vote is not persisted, so a restarted node can vote again in the same term. */
import type { Bug } from '../../../src/index.ts';
import { RaftCore } from '../consensus/core.ts';
import type { HardState } from '../consensus/wal.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class VoteForgotten extends RaftCore {
  override hardState(): HardState {
    return { ...super.hardState(), vote: '' };
  }

  protected override mayHaveGrantedLease(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'vote-forgotten',
  summary: 'The vote is not persisted, so a restarted node can vote twice in one term.',
  incident:
    'Raft paper (extended version), figure 2: votedFor is persistent state, "updated on stable storage before responding to RPCs".',
  caughtBy: 'linearizable',
  seeds: 200,
  // The voter must restart before the winner's first append arrives, and the third node must miss the
  // election.
  soak: {
    nemesis: 'partition,kill',
    'nemesis-targets': 'succession,one',
    'nemesis-interval': 0.3,
    nodes: 3,
    rate: 10,
    'time-limit': 60,
    recovery: 3,
  },
  program: withComponents({ RaftCore: VoteForgotten }),
};

export default bug;

/** Only the log is durable: a restarted node uses the term of its last entry. */
import type { Bug } from '../../../src/index.ts';
import { RaftCore } from '../consensus/core.ts';
import type { HardState } from '../consensus/wal.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class TermForgotten extends RaftCore {
  override hardState(): HardState {
    return { ...super.hardState(), term: this.log.lastTerm, vote: '' };
  }

  protected override mayHaveGrantedLease(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'term-forgotten',
  summary:
    'The term and vote are not persisted, so a restarted node reverts to the term of its last log entry.',
  incident:
    'Raft paper (extended version), figure 2: currentTerm is persistent state, next to votedFor and the log.',
  caughtBy: 'linearizable',
  seeds: 50,
  soak: {
    nemesis: 'partition,kill',
    'nemesis-targets': 'leader',
    'nemesis-interval': 0.4,
    nodes: 3,
    rate: 3,
    'time-limit': 60,
    recovery: 3,
  },
  program: withComponents({ RaftCore: TermForgotten }),
};

export default bug;

/** A follower keeps its match index when the term changes. */
import type { Bug } from '../../../src/index.ts';
import { Follower } from '../consensus/follower.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class StaleMatchIndex extends Follower {
  override onNewTerm(): void {
    const { matchedIndex } = this;
    super.onNewTerm();
    this.matchedIndex = matchedIndex;
  }
}

const bug: Bug<Message> = {
  name: 'stale-match-index',
  summary: "A follower acknowledges to a new leader the entries that matched the previous leader's log.",
  incident: 'Raft paper, section 5.3: only the consistency check proves that two logs match up to an index.',
  caughtBy: 'invariants',
  seeds: 100,
  program: withComponents({ Follower: StaleMatchIndex }),
};

export default bug;

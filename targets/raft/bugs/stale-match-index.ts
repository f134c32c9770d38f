/** A follower keeps its match index when the term changes. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { UncheckedGroup, withGroup } from '../unchecked-group.ts';

class StaleMatchIndex extends UncheckedGroup {
  protected override onNewTerm(): void {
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
  program: withGroup(StaleMatchIndex),
};

export default bug;

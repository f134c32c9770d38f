/** The one-vote-per-term rule is missing: every candidate with an up-to-date log gets a vote. */
import type { Bug } from '../../../src/index.ts';
import { Elections } from '../consensus/election.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class VotesTwice extends Elections {
  protected override isFreeToVote(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'votes-twice',
  summary: 'A node votes for every up-to-date candidate in a term, so the term can have two leaders.',
  incident:
    'Raft paper (extended version), section 5.2: at most one vote in a given term, first come, first served; else Election Safety is lost.',
  caughtBy: 'linearizable',
  seeds: 100,
  soak: { nemesis: 'partition,kill', 'nemesis-interval': 0.4, nodes: 9, rate: 30 },
  program: withComponents({ Elections: VotesTwice }),
};

export default bug;
